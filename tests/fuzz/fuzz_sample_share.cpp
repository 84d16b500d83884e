#include <numeric>

#include "engine/data/batches/sample_share.h"
#include "engine/data/samples_codec.h"
#include "tests/fuzz/targets.h"
#include "tests/support/samples/one_of_each.h"

namespace fuzz_sample_share {

using namespace rondo;
using namespace rondo::fuzz;

/// The samples of a share that was unpacked fit at their indices, and the same share can be taken from there.
static void check(Input input) {
    constexpr std::int64_t kMaxValues = 1'000'000;
    const auto share = unpackShare(input);
    if (!share || share->total > kMaxValues / share->samples.shape.features()) return;
    const Samples all = share->atTheirIndices();
    require(all.size() == share->total);
    require(shareOf(all, share->split, share->owners).preamble() == share->preamble());
}

static std::vector<std::string> seeds() {
    std::vector<std::string> all;
    for (const Samples& samples : test::smallSamples()) {
        std::vector<std::int64_t> rest(static_cast<std::size_t>(samples.size() - 1));
        std::iota(rest.begin(), rest.end(), 1);
        for (const std::vector<std::int64_t>& owners : {std::vector<std::int64_t>{}, {1}, {0, 1}}) {
            const SampleShare share = shareOf(samples, ClientSplit({rest, {0}}), owners);
            all.push_back(seedOf(share.preamble()) + seedOf(packed(share.samples)));
        }
    }
    return all;
}

RONDO_FUZZ_TARGET

}  // namespace fuzz_sample_share
