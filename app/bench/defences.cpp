#include <chrono>
#include <cstdio>

#include "app/bench/bench.h"
#include "app/bench/hundred_clients.h"
#include "engine/algorithms/robustness/robust_aggregation.h"
#include "engine/base/platform/cores.h"
#include "engine/base/random.h"
#include "engine/stored/released_names.h"
#include "engine/training/tensors/machine.h"

namespace rondo::cli::defences_bench {

namespace {

constexpr std::size_t kUpdates = 100, kParameters = 199'210;  // of the 2NN
const int kTrials = isBrief() ? 1 : 5;

std::vector<std::vector<float>> drawnUpdates() {
    std::vector<std::vector<float>> updates(kUpdates, std::vector<float>(kParameters));
    Random random(1);
    for (auto& update : updates)
        for (float& value : update) value = static_cast<float>(random.uniform(-1, 1));
    return updates;
}

double secondsFor(const DefenceSpec& defence, std::span<const std::span<const float>> updates) {
    const auto begin = std::chrono::steady_clock::now();
    robustAggregate(defence, {}, updates, [](std::span<const float>) { return 0.0; });
    return secondsSince(begin);
}

}  // namespace

static boost::json::object run() {
    useOneTorchThread();
    const std::vector<std::vector<float>> drawn = drawnUpdates();
    const std::vector<std::span<const float>> updates(drawn.begin(), drawn.end());
    const DefenceSpec defences[] = {MedianDefence{},    TrimmedMeanDefence{},     KrumDefence{},
                                    MultiKrumDefence{}, GeometricMedianDefence{}, NormClippingDefence{}};
    std::vector<double> rounds;
    std::vector<std::vector<double>> shares(std::size(defences));
    for (int i = 0; i < kTrials; ++i) {
        std::fprintf(stderr, "Trial %d of %d …\n", i + 1, kTrials);
        rounds.push_back(secondsOfARound(hundredClients(1)));
        for (std::size_t d = 0; d < shares.size(); ++d)
            shares[d].push_back(secondsFor(defences[d], updates) / rounds.back());
    }
    boost::json::object toRound;
    for (std::size_t d = 0; d < shares.size(); ++d)
        toRound[withReleasedNames(boost::json::string(nameOf(defences[d])), "defence.kind").as_string()] =
            median(shares[d]);
    return {{"cores", platform::usableCores()},
            {"clients", kUpdates},
            {"seconds_per_round", median(rounds)},
            {"to_round", std::move(toRound)}};
}

static std::string describe(const boost::json::value& r) {
    std::string text = formatText(
        "A round of 100 clients × 10 local steps (2NN) takes {:.3f} s. Aggregation time relative to that:",
        numberAt(r, "seconds_per_round"));
    for (const auto& [name, fraction] : r.at("to_round").as_object())
        text += formatText("\n  {:<17}{:5.1f}%", withStandardNames(name, "defence.kind").as_string().c_str(),
                           100 * fraction.to_number<double>());
    return text + formatText("\nMedians of {} trials.", kTrials);
}

const Measurement measurement{run, describe};

}  // namespace rondo::cli::defences_bench
