#include "engine/results/verdict_remedies.h"

#include <algorithm>

#include "engine/model/learning_rates.h"
#include "engine/results/learning_checks.h"
#include "engine/results/memory_remedies.h"
#include "engine/results/outside_report.h"
#include "engine/results/speed_remedies.h"

namespace rondo {

namespace {

std::vector<RunRemedy> learningRemedies(const RunSpec& spec, VerdictKind kind) {
    if (!isAboutLearning(kind)) return {};
    std::vector<LearningChange> changes = likelyRemedies(spec);
    if (kind == VerdictKind::Divergence && !isAttacked(spec) && !isOutside(spec))
        changes.push_back({{}, "Divide the learning rate by 10", [](RunSpec& run) {
                               constexpr int kDigits = 12;
                               run = withRate(run, configuredRate(run) / 10, kDigits);
                           }});
    std::vector<RunRemedy> remedies;
    for (const LearningChange& change : changes)
        if (const auto changed = withChanges(spec, {change}))
            remedies.push_back(
                {.title = change.title, .set = assignmentsBetween(spec, *changed), .spec = *changed});
    return remedies;
}

std::vector<RunRemedy> remediesThatFit(const ResolvedRun& run) {
    using Price = RunRemedy::Price;
    const RunSpec& spec = run.spec();
    std::vector<RunRemedy> remedies;
    for (const MemoryRemedy& remedy : memoryRemedies(run)) {
        if (!remedy.fits) continue;
        const RunSpec& changed = remedy.spec;
        const bool moreHardware = changed.cluster != spec.cluster || changed.workers != spec.workers ||
                                  meshOf(changed).data != meshOf(spec).data ||
                                  meshOf(changed).tensor != meshOf(spec).tensor ||
                                  traitsOf(changed).servers > traitsOf(spec).servers;
        const Price otherPrice = changed.batch == spec.batch ? Price::None : Price::ChangesTraining;
        remedies.push_back({.title = remedy.title,
                            .set = assignmentsBetween(spec, changed),
                            .price = moreHardware ? Price::NeedsHardware : otherPrice,
                            .gain = "fits in memory",
                            .spec = changed});
    }
    return remedies;
}

}  // namespace

MinorDelay namedCause(const Bottleneck& bottleneck, const Prediction& prediction) {
    if (bottleneck.kind == BottleneckKind::None && prediction.delay && prediction.delay->minor)
        return *prediction.delay->minor;
    return {bottleneck.kind, bottleneck.rank};
}

std::vector<RunRemedy> remediesFor(const ResolvedRun& run, VerdictKind kind, const MinorDelay& cause,
                                   const std::stop_token& stop) {
    if (isAboutSpeed(kind)) return speedRemedies(run, cause, stop);
    return kind == VerdictKind::Memory ? remediesThatFit(run) : learningRemedies(run.spec(), kind);
}

std::vector<std::string> knownRemedies(const Report& report, VerdictKind kind) {
    std::vector<std::string> texts;
    if (const auto& outside = report.outside) {
        if (outside->problem && !outside->problem->advice.empty()) return {outside->problem->advice};
        for (const WhatIfEstimate& estimate : outside->remedies) texts.push_back(estimate.title);
        return texts;
    }
    if (isAboutSpeed(kind)) return report.measuredClass.remedies;
    if (kind == VerdictKind::Memory) return report.memory->remedies;
    for (const RunRemedy& remedy : learningRemedies(report.spec, kind)) texts.push_back(remedy.text());
    return texts;
}

}  // namespace rondo
