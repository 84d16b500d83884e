#include "engine/results/verdict_remedies.h"

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <variant>

#include "engine/base/plain_number.h"
#include "engine/results/learning_checks.h"
#include "engine/results/memory_remedies.h"
#include "engine/results/outside_report.h"
#include "engine/results/speed_remedies.h"
#include "engine/settings/setting_differences.h"

namespace rondo {

namespace {

std::vector<RunRemedy> learningRemedies(const RunSpec& spec, VerdictKind kind) {
    if (kind != VerdictKind::Attack && kind != VerdictKind::Divergence && kind != VerdictKind::Learning)
        return {};
    std::vector<RunRemedy> candidates = learningCandidates(spec);
    if (kind == VerdictKind::Divergence && !isAttacked(spec) && !isOutside(spec)) {
        const double rate =
            std::visit([](const auto& optimizer) { return optimizer.learningRate; }, spec.optimizer);
        candidates.push_back(
            {"Divide the learning rate by 10", {"optimizer.learning_rate=" + plainNumber(rate / 10)}});
    }
    std::vector<RunRemedy> remedies;
    for (RunRemedy& remedy : candidates) {
        const auto changed = withRemedy(spec, remedy);
        if (!changed) continue;
        remedy.spec = *changed;
        remedies.push_back(std::move(remedy));
    }
    return remedies;
}

std::vector<std::string> assignmentsBetween(const RunSpec& from, const RunSpec& to) {
    std::vector<std::string> assignments;
    for (const auto& [row, before, after] : settingDifferences(from, to)) {
        if (!after) continue;
        const bool bare = after->is_string() && !after->get_string().empty();
        assignments.push_back(row.path + '=' +
                              (bare                 ? std::string(after->get_string())
                               : after->is_double() ? plainNumber(after->get_double())
                                                    : boost::json::serialize(*after)));
    }
    return assignments;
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
