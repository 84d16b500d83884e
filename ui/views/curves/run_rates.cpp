#include "ui/views/curves/run_rates.h"

#include <algorithm>
#include <cmath>
#include <iterator>

#include "engine/algorithms/planned_steps.h"
#include "ui/views/curves/kept_runs.h"
#include "ui/views/curves/run_family.h"

namespace rondo::ui {

struct RunRates::Source {
    Lineage lineage;
    std::int64_t epochsEnd = 0;  ///< the step at which the run's `stop.epochs` end it
    bool epochsChanged = false;
};

std::optional<RunRates> RunRates::of(const RunStore& store) {
    const bool resized = std::ranges::any_of(
        store.worlds(), [&](const WorldChanged& world) { return world.workers != store.spec().workers; });
    return of(Source{lineageOf(store), store.started()->plannedSteps, resized});
}

std::optional<RunRates> RunRates::of(const KeptRun& run) {
    const auto epochs = static_cast<double>(run.spec.stop.epochs.value_or(0));
    const std::int64_t end = std::llround(std::ceil(epochs * run.stepsPerEpoch - 1e-6));
    return of(Source{run.lineage(), end, run.metrics[Metric::Steps].value_or(0) > static_cast<double>(end)});
}

std::optional<RunRates> RunRates::of(const Source& source) {
    const RunSpec& own = source.lineage.spec;
    RunRates rates;
    std::int64_t first = 0;
    const auto addLeg = [&](RunSpec spec) {
        const bool endsWithEpochs = annealsUntilEnd(spec) && spec.stop.epochs;
        if (endsWithEpochs && (source.epochsChanged || spec.stop != own.stop || spec.batch != own.batch ||
                               spec.workers != own.workers))
            return false;
        if (endsWithEpochs)
            spec.stop.steps = std::min(source.epochsEnd, spec.stop.steps.value_or(source.epochsEnd));
        spec.stop.epochs.reset();
        const auto steps = plannedSteps(spec, {}, [](std::int64_t) { return std::optional<std::int64_t>(); });
        rates.legs_.emplace_back(first, LearningRates(spec, steps.value_or(0)));
        rates.hasSchedule_ |= hasRateSchedule(spec);
        return true;
    };
    for (const Fork& fork : source.lineage.forks) {
        if (!addLeg(fork.parent)) return {};
        first = fork.step;
    }
    return addLeg(own) ? std::optional(std::move(rates)) : std::nullopt;
}

double RunRates::at(std::int64_t step) const {
    const auto next = std::ranges::upper_bound(legs_.begin() + 1, legs_.end(), step, {},
                                               [](const auto& leg) { return leg.first; });
    return std::prev(next)->second.at(step);
}

}  // namespace rondo::ui
