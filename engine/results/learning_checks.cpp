#include "engine/results/learning_checks.h"

#include <algorithm>
#include <cmath>

#include "engine/base/phrases.h"
#include "engine/base/plain_number.h"
#include "engine/base/quantity.h"
#include "engine/base/text.h"
#include "engine/data/sources/data_files.h"
#include "engine/results/answer.h"
#include "engine/results/lost_updates.h"

namespace rondo {

namespace {

std::int64_t classesOf(const Report& report) {
    if (!report.data.classes.empty()) return std::ssize(report.data.classes);
    return isFromFiles(report.spec.data) ? 0 : inspectData(report.spec.data).shape.classes;
}

/// A round of local training counts as ten steps.
std::int64_t trainingLength(const Report& report) {
    return report.steps * (traitsOf(report.spec).trainsLocally() ? 10 : 1);
}

double finalScore(const Report& report) {
    return infoOf(mainScoreOf(report)).measured(report).value_or(NAN);
}

bool isJudged(const Report& report) {
    constexpr std::int64_t kMinSteps = 20;
    const RunSpec& spec = report.spec;
    return traitsOf(spec).trains && !spec.weights.modelled && !isOutside(spec) &&
           std::isfinite(finalScore(report)) && report.status != RunState::Failed &&
           trainingLength(report) >= kMinSteps && (report.data.target || classesOf(report) > 1);
}

/// The fall in accuracy that the chance of a small test set does not explain.
double notableFall(const Report& report) {
    constexpr double kMinFall = 0.1, kDeviations = 4;
    double samples = report.data.target ? static_cast<double>(report.data.test) : 0;
    for (const ClassCounts& counts : report.classes) samples += static_cast<double>(counts.testSamples);
    return samples > 0 ? std::max(kMinFall, kDeviations * 0.5 / std::sqrt(samples)) : kMinFall;
}

/// The suspects that the report leaves, without those that most runs have.
std::vector<Suspect> notableSuspects(const RunSpec& spec, const std::optional<DataSkew>& skew) {
    std::vector<Suspect> suspects = suspectsOf(spec);
    std::erase_if(suspects, [&](const Suspect& suspect) {
        return suspect.isOrdinary || (suspect.kind == kDataSuspect && looksIid(spec, skew));
    });
    return suspects;
}

}  // namespace

double scoreOfGuessing(const Report& report) {
    if (report.data.target) return 0;
    return report.data.majority ? report.data.majority->accuracy
                                : 1 / static_cast<double>(std::max<std::int64_t>(2, classesOf(report)));
}

bool looksIid(const RunSpec& spec, const std::optional<DataSkew>& skew) {
    // Under differential privacy nothing is measured, but Rondo's own splits are skewed by design.
    if (!skew) return std::holds_alternative<ColumnSplit>(spec.split);
    return !skew->hasLabelSkew() && !skew->hasFeatureSkew();
}

std::vector<std::string> noLearningSentences(const Report& report) {
    const RunSpec& spec = report.spec;
    if (!isJudged(report)) return {};
    const auto& majority = report.data.majority;
    const double baseline = scoreOfGuessing(report);
    constexpr double kMinR2 = 0.01;
    if (finalScore(report) > (report.data.target ? kMinR2 : baseline + marginOver(baseline))) return {};
    const std::string length =
        isTooShortToLearn(report)
            ? " in " + counted(report.steps, traitsOf(spec).hasClients() ? "round" : "step")
            : "";
    const std::string accuracy = testScoreText(mainScoreOf(report), finalScore(report));
    if (report.data.target)
        return {"The model learnt nothing useful" + length + ": it has " + accuracy +
                ", and always predicting the mean gives 0."};
    if (!majority) return {"The model learnt nothing" + length + ": " + accuracy + " is chance level."};
    // It may still rank the classes well, so only its accuracy is judged.
    return {std::string("The model ") + (*report.testAccuracy > baseline ? "barely beats" : "does not beat") +
                " the majority baseline" + length + '.',
            "It has " + accuracy + ", and " + majorityText(report.data) + '.'};
}

bool isTooShortToLearn(const Report& report) {
    constexpr std::int64_t kShortRun = 100;
    return trainingLength(report) < kShortRun && !isAttacked(report.spec) && !lostEveryUpdate(report) &&
           likelyRemedies(report.spec).empty();
}

bool hasFallenSince(const Report& report, std::int64_t step) {
    std::optional<double> before, last;
    for (const HistoryEntry& entry : report.history) {
        if (!entry.score()) continue;
        last = entry.score();
        if (entry.step <= step) before = last;
    }
    return before && last && *before - *last >= notableFall(report);
}

std::optional<PoorLearning> poorLearningOf(const Report& report) {
    if (!report.testLoss || !isJudged(report)) return std::nullopt;
    const Metric score = mainScoreOf(report);
    const double accuracy = finalScore(report), loss = *report.testLoss, notable = notableFall(report);
    double best = 0, lossAtBest = 0, previous = 0, previousLoss = 0, largestFall = 0;
    int falls = 0;
    for (const HistoryEntry& entry : report.history) {
        if (!entry.score() || !entry.testLoss) continue;
        const double fall = previous - std::max(0.0, *entry.score());
        falls += fall >= notable && *entry.testLoss > previousLoss ? 1 : 0;
        largestFall = std::max(largestFall, fall);
        previous = std::max(0.0, *entry.score());
        previousLoss = *entry.testLoss;
        if (previous > best) lossAtBest = previousLoss;
        best = std::max(best, previous);
    }
    if (falls > 1)
        return PoorLearning{"Training is unstable",
                            "Training is unstable: the test loss swings widely, and the " + scoreNoun(score) +
                                " fell by up to " + pointsText(largestFall, score) + " at a time."};
    if (best - std::max(0.0, accuracy) >= notable && loss > lossAtBest)
        return PoorLearning{"The loss rose again", "The test loss rose again, and the " + scoreNoun(score) +
                                                       " fell from " + measureText(score, best) + " to " +
                                                       measureText(score, accuracy) + '.'};
    // A fraction of a guess's loss, and of the way from guessing to a perfect score. A hard task looks the
    // same, so the run also needs a suspect.
    constexpr double kLittleLoss = 0.7, kLittleAccuracy = 0.4;
    constexpr std::int64_t kLongRun = 100;
    const double guess = scoreOfGuessing(report),
                 lossOfGuess = std::log(static_cast<double>(classesOf(report)));
    const bool isLittle = (report.data.target || loss > kLittleLoss * lossOfGuess) &&
                          accuracy < std::lerp(guess, 1.0, kLittleAccuracy);
    if (!isLittle || trainingLength(report) < kLongRun || report.status != RunState::Finished ||
        notableSuspects(report.spec, report.signs.skew).empty())
        return std::nullopt;
    return PoorLearning{"The model learnt little",
                        "The model learnt little: it has " + testScoreText(score, accuracy) +
                            ", and guessing has " + measureText(score, guess) + '.'};
}

bool failsToGeneralise(const Report& report) {
    // A low loss is a fraction of a guess's, which is only known for a standardised label or balanced
    // classes. The whole second half of the run counts, because a late collapse also leaves the test loss
    // high.
    constexpr double kLowLoss = 0.25, kLossRatio = 4;
    constexpr int kMinEvaluations = 3;
    const DataSchema& data = report.data;
    const bool knowsGuess = data.target ? data.standardised : !data.majority;
    // The clients' local loss says nothing about the shared model.
    if (!knowsGuess || !isJudged(report) || traitsOf(report.spec).trainsLocally()) return false;
    const double lossOfGuess = data.target ? 1 : std::log(static_cast<double>(classesOf(report)));
    int evaluations = 0;
    for (const HistoryEntry& entry : report.history) {
        if (2 * entry.step < report.steps || !entry.trainLoss || !entry.testLoss) continue;
        if (*entry.trainLoss > kLowLoss * lossOfGuess || *entry.testLoss < kLossRatio * *entry.trainLoss)
            return false;
        ++evaluations;
    }
    return evaluations >= kMinEvaluations && notableSuspects(report.spec, report.signs.skew).empty();
}

std::string pointsText(double difference, Metric mainScore) {
    if (mainScore == Metric::TestR2) return plainNumber(std::round(100 * std::abs(difference)) / 100);
    return counted(std::llround(100 * std::abs(difference)), "point");
}

std::string stalenessSentence(const Report& report) {
    const std::string one = traitsOf(report.spec).trainsLocally() ? "A client's update" : "A gradient";
    if (const auto mean = report.staleness ? meanStaleness(*report.staleness) : std::nullopt;
        mean && *mean > 0)
        return one + " was " + roundedNumber(*mean, 2) +
               (roundedNumber(*mean, 2) == "1" ? " update" : " updates") + " old on average.";
    const std::int64_t delay = report.stages && !report.stages->weightDelay.empty()
                                   ? std::ranges::max(report.stages->weightDelay)
                                   : 0;
    return delay > 0 ? one + " was up to " + counted(delay, "update") + " old." : "";
}

std::string suspectsSentence(const RunSpec& spec, const std::optional<DataSkew>& skew, bool hidesAttack) {
    std::vector<std::string> names;
    for (const Suspect& suspect : notableSuspects(spec, skew))
        if (!hidesAttack || suspect.kind != kAttackSuspect) names.push_back(suspect.name);
    if (names.empty()) return "The first suspect is the learning rate.";
    names.emplace_back("the learning rate");
    return "The suspects are " + joinedWithAnd(names) + '.';
}

}  // namespace rondo
