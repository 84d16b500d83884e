#include "engine/results/findings.h"

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <variant>

#include "engine/algorithms/robustness/robust_aggregation.h"
#include "engine/base/plain_number.h"
#include "engine/base/quantity.h"
#include "engine/base/text.h"
#include "engine/data/data_files.h"
#include "engine/results/memory_remedies.h"
#include "engine/results/speed_remedies.h"
#include "engine/settings/setting_differences.h"

namespace rondo {

namespace {

bool isAttacked(const RunSpec& spec) {
    return !std::holds_alternative<NoAttack>(spec.attack) && spec.liars.share > 0;
}

bool sumsGradients(const RunSpec& spec) {
    const auto* allReduce = std::get_if<AllReduceAlgorithm>(&spec.algorithm);
    return allReduce && !allReduce->average && spec.workers > 1;
}

std::vector<RunRemedy> defencesAgainst(const RunSpec& spec) {
    // No rule withstands a majority of attackers, and ALIE is designed to pass these rules.
    if (!std::holds_alternative<NoDefence>(spec.defence) || spec.liars.share >= 0.5 ||
        std::holds_alternative<AlieAttack>(spec.attack))
        return {};
    const std::string fraction = "defence.fraction=" + plainNumber(spec.liars.share);
    const RunRemedy multiKrum{"Use Multi-Krum", {"defence.kind=multi_krum", fraction}};
    // A backdoor shifts each coordinate only slightly, so it takes a rule that rejects whole updates.
    if (std::holds_alternative<BackdoorAttack>(spec.attack)) return {multiKrum};
    return {{"Use the median", {"defence.kind=median"}},
            {"Use the trimmed mean", {"defence.kind=trimmed_mean", fraction}},
            multiKrum};
}

/// Reverts the settings that are known to keep a model from learning.
std::vector<RunRemedy> learningCandidates(const RunSpec& spec) {
    if (isAttacked(spec)) return defencesAgainst(spec);
    if (rejectsUpdates(spec.defence)) return {{"Use plain averaging", {"defence.kind=none"}}};
    if (sumsGradients(spec)) return {{"Average the gradients", {"algorithm.average=true"}}};
    if (const auto* server = std::get_if<ParameterServerAlgorithm>(&spec.algorithm);
        server && server->mode == ServerMode::Async && server->divideBy == DivideBy::Nothing)
        return {{"Divide the learning rate by the staleness", {"algorithm.divide_by=staleness"}}};
    if (const auto* lenet = std::get_if<LenetModel>(&spec.model);
        lenet && lenet->norm == Norm::Batch && !std::holds_alternative<IidSplit>(spec.split))
        return {{"Use group normalisation", {"model.norm=group"}}};
    return {};
}

std::vector<RunRemedy> learningRemedies(const ResolvedRun& run, bool diverged) {
    const RunSpec& spec = run.spec();
    std::vector<RunRemedy> candidates = learningCandidates(spec);
    if (diverged && !isAttacked(spec)) {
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

std::int64_t classesOf(const Report& report) {
    if (!report.data.classes.empty()) return std::ssize(report.data.classes);
    return isFromFiles(report.spec.data) ? 0 : inspectData(report.spec.data).shape.classes;
}

/// A round of local training counts as ten steps.
std::int64_t trainingLength(const Report& report) {
    return report.steps * (traitsOf(report.spec).trainsLocally() ? 10 : 1);
}

}  // namespace

std::string noLearningText(const Report& report) {
    constexpr std::int64_t kMinSteps = 20;
    const RunSpec& spec = report.spec;
    if (!traitsOf(spec).trains || spec.weights.modelled || isOutside(spec) || !report.testAccuracy ||
        report.status == RunState::Failed || trainingLength(report) < kMinSteps)
        return {};
    const std::int64_t classes = classesOf(report);
    if (classes < 2) return {};
    const auto& majority = report.data.majority;
    const double baseline = majority ? majority->accuracy : 1 / static_cast<double>(classes);
    if (*report.testAccuracy > baseline + marginOver(baseline)) return {};
    const std::string length =
        isTooShortToLearn(report)
            ? " in " + counted(report.steps, traitsOf(spec).hasClients() ? "round" : "step")
            : "";
    const std::string accuracy = formatPercent(*report.testAccuracy) + " test accuracy";
    const std::string cause = sumsGradients(spec) ? " The gradients are summed instead of averaged." : "";
    if (!majority) return "The model learnt nothing" + length + ": " + accuracy + " is chance level." + cause;
    // It may still rank the classes well, so only its accuracy is judged.
    return std::string("The model ") + (*report.testAccuracy > baseline ? "barely beats" : "does not beat") +
           " the majority baseline" + length + ". It has " + accuracy + ", and " + majorityText(report.data) +
           "." + cause;
}

bool isTooShortToLearn(const Report& report) {
    constexpr std::int64_t kShortRun = 100;
    return trainingLength(report) < kShortRun && !isAttacked(report.spec) &&
           learningCandidates(report.spec).empty();
}

Finding predictedFinding(const RunSpec& spec, const Prediction& prediction) {
    if (prediction.memory && !prediction.memory->fits) return Finding::Memory;
    const bool learns = traitsOf(spec).trains && !spec.weights.modelled;
    return learns && (isAttacked(spec) || sumsGradients(spec)) ? Finding::Learning : Finding::Speed;
}

MinorDelay namedCause(const Bottleneck& bottleneck, const Prediction& prediction) {
    if (bottleneck.kind == BottleneckKind::None && prediction.delay && prediction.delay->minor)
        return *prediction.delay->minor;
    return {bottleneck.kind, bottleneck.rank};
}

std::vector<RunRemedy> remediesFor(const ResolvedRun& run, Finding finding, const MinorDelay& cause,
                                   const std::stop_token& stop) {
    switch (finding) {
        case Finding::Speed:
            return speedRemedies(run, cause, stop);
        case Finding::Memory:
            return remediesThatFit(run);
        case Finding::Learning:
        case Finding::Divergence:
            return learningRemedies(run, finding == Finding::Divergence);
        case Finding::None:
            break;
    }
    return {};
}

}  // namespace rondo
