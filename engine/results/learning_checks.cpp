#include "engine/results/learning_checks.h"

#include "engine/algorithms/robustness/robust_aggregation.h"
#include "engine/base/plain_number.h"
#include "engine/base/quantity.h"
#include "engine/base/text.h"
#include "engine/data/data_files.h"

namespace rondo {

namespace {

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

std::int64_t classesOf(const Report& report) {
    if (!report.data.classes.empty()) return std::ssize(report.data.classes);
    return isFromFiles(report.spec.data) ? 0 : inspectData(report.spec.data).shape.classes;
}

/// A round of local training counts as ten steps.
std::int64_t trainingLength(const Report& report) {
    return report.steps * (traitsOf(report.spec).trainsLocally() ? 10 : 1);
}

}  // namespace

bool isAttacked(const RunSpec& spec) {
    return !std::holds_alternative<NoAttack>(spec.attack) && spec.liars.share > 0;
}

bool sumsGradients(const RunSpec& spec) {
    const auto* allReduce = std::get_if<AllReduceAlgorithm>(&spec.algorithm);
    return allReduce && !allReduce->average && spec.workers > 1;
}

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

std::vector<std::string> noLearningSentences(const Report& report) {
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
    if (!majority) return {"The model learnt nothing" + length + ": " + accuracy + " is chance level."};
    // It may still rank the classes well, so only its accuracy is judged.
    return {std::string("The model ") + (*report.testAccuracy > baseline ? "barely beats" : "does not beat") +
                " the majority baseline" + length + '.',
            "It has " + accuracy + ", and " + majorityText(report.data) + '.'};
}

bool isTooShortToLearn(const Report& report) {
    constexpr std::int64_t kShortRun = 100;
    return trainingLength(report) < kShortRun && !isAttacked(report.spec) &&
           learningCandidates(report.spec).empty();
}

}  // namespace rondo
