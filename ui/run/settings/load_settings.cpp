#include "ui/run/settings/load_settings.h"

#include <algorithm>
#include <cmath>

#include "engine/base/result.h"
#include "engine/serving/queue_theory.h"

namespace rondo::ui {

namespace {

constexpr int kPercents[] = {10, 20, 30, 40, 50, 60, 70, 80, 90, 95, 100, 110};
constexpr std::int64_t kRequests = 20'000;  ///< enough for the slow ones in a hundred near full load

/// Three digits, as people write a rate.
double threeDigitRate(double rate) {
    const double unit = std::pow(10, std::floor(std::log10(rate)) - 2);
    return std::round(rate / unit) * unit;
}

}  // namespace

std::optional<double> mostPerSecond(const ResolvedRun& run) {
    try {
        return predictServing(run.spec(), run.model()).mostPerSecond;
    } catch (const BadInput&) {
        return {};
    }
}

std::vector<RunSpec> runsUnderLoad(const ResolvedRun& run) {
    RunSpec base = run.spec();
    base.runOn = RunOn::Virtual;
    base.faults.clear();
    if (base.requests.arrivals != Arrivals::Steady) base.requests.arrivals = Arrivals::Poisson;
    base.requests.path.clear();
    base.requests.count = std::min(kRequests, base.batching.maxQueue);
    if (auto* replicas = std::get_if<ReplicaServing>(&base.serving)) {
        replicas->elastic = {};
        replicas->mtbfSeconds = 0;
    }
    const auto most = mostPerSecond(run.with(base));
    std::vector<RunSpec> runs;
    if (!most || !std::isfinite(*most)) return runs;
    for (const int percent : kPercents) {
        runs.push_back(base);
        runs.back().name = base.name + " · load " + std::to_string(percent) + "%";
        runs.back().requests.perSecond = threeDigitRate(*most * percent / 100);
    }
    return runs;
}

}  // namespace rondo::ui
