#include "engine/estimate/dry_run.h"

#include <algorithm>
#include <cmath>
#include <limits>

#include "engine/algorithms/local_sgd.h"
#include "engine/algorithms/shared_budget.h"
#include "engine/base/scope_exit.h"
#include "engine/spec/link_sharing.h"

namespace rondo {

namespace {

// Costs are in simulated messages. One simulation should cost no more than the first. It may cost up to the
// second for the three steps that show a steady state, and up to the third for a single step.
constexpr std::int64_t kUsualDryCost = 100'000, kSteadyDryCost = 600'000, kMaxDryCost = 1'200'000;

constexpr std::int64_t kMaxSortedSamples = 200'000;

}  // namespace

std::int64_t workPerMessage(const RunSpec& spec) {
    constexpr std::int64_t kCheapWorkers = 64, kWorkersPerUnit = 16;
    const bool sharesServer = sharesFairly(spec.cluster) && serversOf(spec) > 0;
    return sharesServer && spec.workers > kCheapWorkers ? spec.workers / kWorkersPerUnit : 1;
}

bool endsBeforeItsSlowestWorker(const RunSpec& spec, std::optional<double> seconds) {
    const auto* server = std::get_if<ParameterServerAlgorithm>(&spec.algorithm);
    return server && server->mode == ServerMode::Async &&
           (sharesBudget(spec) || spec.stop.accuracy ||
            (spec.stop.seconds && (!seconds || *spec.stop.seconds < *seconds)));
}

DryRun::DryRun(const RunSpec& spec, const ModelPlan& model, std::optional<std::int64_t> trainSamples,
               std::span<const std::int64_t> amounts, std::optional<std::int64_t> steps,
               std::int64_t maxSteps)
    : spec_(withoutAttackAndDefence(spec)),
      model_(model),
      algorithm_(makeAlgorithm(spec_, model)),
      trainSamples_(trainSamples),
      amounts_(amounts.begin(), amounts.end()),
      steps_(std::max<std::int64_t>(1, steps.value_or(maxSteps * traitsOf(spec).stepsPerRound))),
      maxSteps_(maxSteps),
      replicas_(meshOf(spec).data),
      globalBatch_(replicas_ * spec.batch),
      kinds_(stepKinds(spec, trainSamples, steps_)),
      slices_(plannedSlices(spec)) {
    if (!amounts.empty() && trainSamples.value_or(0) <= kMaxSortedSamples) turns_.emplace(amounts);
}

std::int64_t DryRun::slice(int replica, std::int64_t index, std::int64_t samples, bool evenShards) const {
    if (amounts_.empty() || evenShards) return slices_(replica, samples);
    const auto usedBefore = [&](std::int64_t position) -> std::int64_t {
        if (turns_) return turns_->usedBy(Rank{replica}, position);
        const auto own = static_cast<double>(amounts_[static_cast<std::size_t>(replica)]);
        return std::llround(own * static_cast<double>(position) / static_cast<double>(*trainSamples_));
    };
    return usedBefore(index * globalBatch_ + samples) - usedBefore(index * globalBatch_);
}

std::optional<DryTimes> DryRun::simulate(const StepKind& kind, std::int64_t count, bool evenShards) const {
    const std::int64_t fullBatches = trainSamples_.value_or(globalBatch_) / globalBatch_;
    const auto samples = [&](int replica, std::int64_t step) {
        const std::int64_t index = kind.samples == globalBatch_ ? step % fullBatches : fullBatches;
        return slice(replica, index, kind.samples, evenShards);
    };
    return runDryRanks(spec_, model_, *simulated_, {kind.first, count, samples}, kMaxDryCost);
}

DrySteps DryRun::firstSteps(std::int64_t count, bool evenShards) const {
    const std::int64_t all = trainSamples_.value_or(globalBatch_);
    const auto samples = [this, all, evenShards](int replica, std::int64_t step) {
        const std::int64_t index = step % ((all + globalBatch_ - 1) / globalBatch_);
        return slice(replica, index, std::min(globalBatch_, all - index * globalBatch_), evenShards);
    };
    return {0, count, samples};
}

std::optional<DryTimes> DryRun::trace(std::int64_t count, EventSink& sink, std::int64_t maxCost) const {
    DrySteps steps = firstSteps(count, false);
    steps.trace = &sink;
    return runDryRanks(spec_, model_, algorithm_, steps, maxCost);
}

std::optional<DryRun::AsynchronousStep> DryRun::asynchronousStepSeconds(bool evenShards) const {
    const std::int64_t messagesPerStep = 2 * spec_.workers * std::max(1, traitsOf(spec_).servers);
    const std::int64_t count =
        std::clamp<std::int64_t>(kUsualDryCost / 10 / (messagesPerStep * workPerMessage(spec_)), 4, 64);
    NullSink sink;
    DrySteps steps = firstSteps(count, evenShards);
    steps.trace = &sink;
    const auto times = runDryRanks(spec_, model_, algorithm_, steps, kMaxDryCost);
    if (!times) return std::nullopt;

    std::vector<std::vector<double>> pushes(static_cast<std::size_t>(spec_.workers));
    for (const GradientApplied& gradient : times->applied)
        if (gradient.stamp.rank.value == spec_.workers)
            pushes[gradient.worker.index()].push_back(secondsOf(gradient.stamp.at));
    if (std::ranges::any_of(pushes, &std::vector<double>::empty)) return std::nullopt;
    double allBusyUntil = times->seconds;
    for (const std::vector<double>& own : pushes) allBusyUntil = std::min(allBusyUntil, own.back());
    double perSecond = 0, highest = 0;
    for (const std::vector<double>& own : pushes) {
        const auto made = std::ranges::upper_bound(own, allBusyUntil) - own.begin();
        const double rate = made < 2 ? 1 / own.front()
                                     : static_cast<double>(made - 1) /
                                           (own[static_cast<std::size_t>(made - 1)] - own.front());
        perSecond += rate;
        highest = std::max(highest, rate);
    }
    if (!std::isfinite(perSecond)) return std::nullopt;
    return AsynchronousStep{static_cast<double>(spec_.workers) / perSecond, 1 / highest};
}

std::optional<DryRun::Estimate> DryRun::on(const ClusterSpec& cluster, bool evenShards) {
    spec_.cluster = cluster;
    slices_ = plannedSlices(spec_);
    const std::int64_t period = traitsOf(spec_).stepsPerRound;
    return period > 1 ? withLocalSteps(period, evenShards) : extrapolate(evenShards);
}

std::optional<DryRun::Estimate> DryRun::withLocalSteps(std::int64_t period, bool evenShards) {
    const auto withPeriod = [&](std::int64_t steps) {
        const Algorithm algorithm = std::make_unique<LocalSgd>(steps);
        const ScopeExit reset([this] { simulated_ = &algorithm_; });
        simulated_ = &algorithm;
        return extrapolate(evenShards);
    };
    const auto always = withPeriod(1);
    auto estimate = always ? withPeriod(std::numeric_limits<std::int64_t>::max()) : std::nullopt;
    if (!estimate) return std::nullopt;
    const double synchronising = std::max(0.0, always->stepSeconds - estimate->stepSeconds);
    const std::int64_t rounds = steps_ / period;
    estimate->seconds += synchronising * static_cast<double>(rounds);
    estimate->stepSeconds += synchronising / static_cast<double>(period);
    return estimate;
}

std::optional<DryRun::Estimate> DryRun::extrapolate(bool evenShards) {
    std::optional<DryTimes> firstStep;
    if (!affordableSteps_) {
        firstStep = simulate(kinds_.front(), 1, evenShards);
        if (!firstStep) return std::nullopt;
        const std::int64_t cost = std::max<std::int64_t>(1, firstStep->cost);
        const std::int64_t least = 3 * cost <= kSteadyDryCost ? 3 : 1;
        affordableSteps_ = std::min(
            {std::max(least, kUsualDryCost / (cost * workPerMessage(spec_))), maxSteps_, steps_ + 1});
    }
    Estimate estimate;
    for (const StepKind& kind : kinds_) {
        const auto times = [&](std::int64_t count) {
            const bool known = firstStep && count == 1 && &kind == &kinds_.front();
            return count == 0 ? DryTimes{} : known ? firstStep : simulate(kind, count, evenShards);
        };
        // The difference between two runs leaves out the start and the end, where a pipeline fills and
        // drains.
        const std::int64_t count = std::min(*affordableSteps_, kind.end - kind.first), half = count / 2;
        const auto longer = times(count), shorter = times(half);
        if (!longer || !shorter) return std::nullopt;
        const double each = (longer->seconds - shorter->seconds) / static_cast<double>(count - half);
        if (&kind == &kinds_.front()) {
            estimate.stepSeconds = each;
            estimate.seconds = longer->seconds - each * static_cast<double>(count);
            estimate.computing.resize(longer->computing.size());
        }
        estimate.seconds += each * static_cast<double>(kind.steps);
        for (std::size_t rank = 0; rank < estimate.computing.size(); ++rank)
            estimate.computing[rank] +=
                longer->computing[rank] * static_cast<double>(kind.steps) / static_cast<double>(count);
    }
    if (steps_ <= *affordableSteps_ && steps_ > 1)
        if (const auto whole =
                runDryRanks(spec_, model_, *simulated_, firstSteps(steps_, evenShards), kMaxDryCost))
            estimate.seconds = whole->seconds;
    if (steps_ == 1 && firstStep) estimate.seconds = firstStep->seconds;
    return estimate;
}

}  // namespace rondo
