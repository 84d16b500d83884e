#include <cstdio>

#include "app/bench/bench.h"
#include "app/bench/hundred_clients.h"
#include "engine/base/platform/cores.h"
#include "engine/training/tensors/machine.h"

namespace rondo::cli::masks_bench {

const int kTrials = isBrief() ? 1 : 5;

static boost::json::object run() {
    useOneTorchThread();
    RunSpec masked = hundredClients(5);
    masked.privacy = SecureAggregationSpec{};
    std::vector<double> plain, shares;
    for (int i = 0; i < kTrials; ++i) {
        std::fprintf(stderr, "Trial %d of %d …\n", i + 1, kTrials);
        plain.push_back(secondsOfARound(hundredClients(5)));
        shares.push_back(secondsOfARound(masked) / plain.back() - 1);
    }
    return {{"cores", platform::usableCores()},
            {"clients", 100},
            {"seconds_per_round", median(plain)},
            {"masks_to_round", median(shares)}};
}

static std::string describe(const boost::json::value& r) {
    return formatText(
        "A round of 100 clients × 50 local steps (2NN) takes {:.3f} s. Secure aggregation adds "
        "{:.0f}%.\nMedians of {} alternating trials.",
        numberAt(r, "seconds_per_round"), 100 * numberAt(r, "masks_to_round"), kTrials);
}

const Measurement measurement{run, describe};

}  // namespace rondo::cli::masks_bench
