#include "engine/data/repeated_samples.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <string_view>

#include "engine/data/column_guess.h"

namespace rondo {

namespace {

constexpr std::int64_t kMinSamples = 10;

std::size_t hashOf(const Samples& samples, std::int64_t index) {
    const auto bytes = samples.pixels.empty() ? std::as_bytes(std::span(samples.values))
                                              : std::as_bytes(std::span(samples.pixels));
    const std::size_t size = bytes.size() / static_cast<std::size_t>(samples.size());
    return std::hash<std::string_view>()(
        {reinterpret_cast<const char*>(bytes.data()) + static_cast<std::size_t>(index) * size, size});
}

/// How often the samples of clients repeat, within each client and between them.
class ClientRepeats {
  public:
    explicit ClientRepeats(const Dataset& data)
        : sizes_(data.schema.clients().size()), withTwin_(sizes_.size()) {
        add(data.train, data.train.writers);
        add(data.test, data.testClients);
        std::ranges::sort(samples_);
        for (auto first = samples_.begin(); first != samples_.end();) {
            const auto last = std::find_if(first, samples_.end(),
                                           [&](const Sample& one) { return one.first != first->first; });
            count({first, last});
            first = last;
        }
    }

    /// For each client, the smaller clients of which it has most samples, and far more than by chance.
    std::map<std::size_t, std::vector<std::size_t>> copies() const {
        std::map<std::size_t, std::vector<std::size_t>> found;
        for (const auto& [pair, shared] : shared_) {
            const auto [holder, client] = pair;
            // A new sample would be among the holder's about as often as its own samples have a twin.
            const double chance = withTwin_[holder] / sizes_[holder];
            if (sizes_[client] >= kMinSamples && shared / sizes_[client] > 0.5 + chance)
                found[holder].push_back(client);
        }
        return found;
    }

  private:
    using Sample = std::pair<std::size_t, std::size_t>;  ///< its hash and its client

    void add(const Samples& samples, const std::vector<std::int32_t>& clients) {
        for (std::size_t i = 0; i < clients.size(); ++i)
            if (const auto client = static_cast<std::size_t>(clients[i]); client < sizes_.size()) {
                samples_.emplace_back(hashOf(samples, static_cast<std::int64_t>(i)), client);
                ++sizes_[client];
            }
    }
    void count(std::span<const Sample> equal) {
        const std::size_t holder =
            std::ranges::max(equal, {}, [this](const Sample& one) { return sizes_[one.second]; }).second;
        for (const Sample& sample : equal) {
            if (std::ranges::equal_range(equal, sample).size() > 1) ++withTwin_[sample.second];
            if (sample.second != holder) ++shared_[{holder, sample.second}];
        }
    }

    std::vector<double> sizes_, withTwin_;  ///< by client
    std::vector<Sample> samples_;
    std::map<std::pair<std::size_t, std::size_t>, double> shared_;
};

}  // namespace

void warnOfTestOverlap(Dataset& data) {
    if (data.train.size() < kMinSamples || data.test.size() < kMinSamples || data.train.shape.isSequence())
        return;
    std::vector<std::size_t> hashes;
    hashes.reserve(static_cast<std::size_t>(data.train.size()));
    for (std::int64_t i = 0; i < data.train.size(); ++i) hashes.push_back(hashOf(data.train, i));
    std::ranges::sort(hashes);
    std::int64_t inTrain = 0, inTest = 0;
    for (std::size_t i = 0; i < hashes.size(); ++i)
        inTrain +=
            (i > 0 && hashes[i - 1] == hashes[i]) || (i + 1 < hashes.size() && hashes[i + 1] == hashes[i])
                ? 1
                : 0;
    for (std::int64_t i = 0; i < data.test.size(); ++i)
        inTest += std::ranges::binary_search(hashes, hashOf(data.test, i)) ? 1 : 0;
    const auto fraction = [](std::int64_t part, const Samples& all) {
        return static_cast<double>(part) / static_cast<double>(all.size());
    };
    // The second term allows for chance in a small test set.
    if (fraction(inTest, data.test) >
        fraction(inTrain, data.train) + 0.2 + 1 / std::sqrt(static_cast<double>(data.test.size())))
        data.schema.warnings.push_back(
            std::to_string(inTest) + " of the " + std::to_string(data.test.size()) +
            " test samples are also training samples, so the test accuracy is too optimistic" +
            (data.schema.fromTestRows ? ". ε does not cover them, because test samples are treated as public"
                                      : ""));
}

void warnOfCopiedClients(Dataset& data) {
    const std::vector<std::string>& names = data.schema.clients();
    if (names.size() < 2) return;
    const auto copies = ClientRepeats(data).copies();
    if (copies.empty()) return;
    const auto& [holder, clients] =
        *std::ranges::max_element(copies, {}, [](const auto& one) { return one.second.size(); });
    std::vector<std::string> others;
    for (const std::size_t client : clients) others.push_back(names[client]);
    data.schema.warnings.push_back(
        "The client " + listOfNames({names[holder]}) + " has copies of the samples of " +
        listOfNames(others) +
        ". They count twice, and copies of test samples make the test accuracy too optimistic. " +
        (others.size() > 1 ? "If it is the file that the others were cut from, move it out of the data"
                           : "Remove one of the two"));
}

}  // namespace rondo
