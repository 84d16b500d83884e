#include "engine/studies/run_order.h"

#include <algorithm>
#include <utility>

#include "engine/model/learning_rates.h"
#include "engine/results/example_question.h"

namespace rondo {

namespace {

/// isSameRun() copies the settings, so this rules out most pairs before.
bool areOneRun(const RunSpec& a, const RunSpec& b) {
    return a.seed == b.seed && configuredRate(a) == configuredRate(b) && isSameRun(a, b);
}

}  // namespace

RunPurpose purposeFor(std::span<const Metric> measure) {
    return std::ranges::contains(measure, Metric::ReconstructionError) ? RunPurpose::Inversion
                                                                       : RunPurpose::Result;
}

void KnownRuns::add(RunPurpose purpose, RunOutcome outcome) {
    if (of(outcome.spec, purpose)) return;
    (purpose == RunPurpose::Tuning ? validated_ : tested_).push_back(std::move(outcome));
}

const RunOutcome* KnownRuns::of(const RunSpec& spec, RunPurpose purpose) const {
    const std::vector<RunOutcome>& all = purpose == RunPurpose::Tuning ? validated_ : tested_;
    const auto found =
        std::ranges::find_if(all, [&](const RunOutcome& one) { return areOneRun(one.spec, spec); });
    return found == all.end() ? nullptr : &*found;
}

void addOnce(std::vector<RunOrder>& orders, RunOrder order) {
    const auto isIt = [&](const RunOrder& other) {
        return other.purpose == order.purpose && areOneRun(other.spec, order.spec);
    };
    if (std::ranges::none_of(orders, isIt)) orders.push_back(std::move(order));
}

}  // namespace rondo
