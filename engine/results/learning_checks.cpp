#include "engine/results/learning_checks.h"

#include <algorithm>
#include <cmath>

#include "engine/base/phrases.h"
#include "engine/base/plain_number.h"
#include "engine/base/quantity.h"
#include "engine/base/text.h"
#include "engine/data/sources/data_files.h"
#include "engine/results/lost_updates.h"
#include "engine/results/metric_words.h"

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
    return infoOf(judgedScoreOf(report)).measured(report).value_or(NAN);
}

bool isJudged(const Report& report) {
    constexpr std::int64_t kMinSteps = 20;
    const RunSpec& spec = report.spec;
    return traitsOf(spec).trains && !spec.weights.modelled && !isOutside(spec) &&
           std::isfinite(finalScore(report)) && report.status != RunState::Failed &&
           trainingLength(report) >= kMinSteps && (report.data.target || classesOf(report) > 1);
}

std::int64_t rareTestSamples(const Report& report) {
    const double majority = report.data.majority.value_or(MajorityBaseline()).accuracy;
    return std::max<std::int64_t>(1, std::llround((1 - majority) * static_cast<double>(report.data.test)));
}

/// The standard deviation of the Mann-Whitney statistic for random scores.
double deviationOfGuessedAuc(const Report& report) {
    const auto rare = static_cast<double>(rareTestSamples(report));
    const double all = std::max(rare + 1, static_cast<double>(report.data.test));
    return std::sqrt((all + 1) / (12 * rare * (all - rare)));
}

std::optional<double> judgedScoreAt(const Report& report, const HistoryEntry& entry) {
    return judgedScoreOf(report) == Metric::Auc ? entry.auc : entry.score();
}

/// The score that a model has to exceed to have learnt something.
double minScoreOfLearning(const Report& report) {
    constexpr double kMinR2 = 0.01, kMinAucMargin = 0.03, kMaxAucMargin = 0.15;
    const double guess = scoreOfGuessing(report);
    if (judgedScoreOf(report) == Metric::Auc)
        return guess + std::clamp(2 * deviationOfGuessedAuc(report), kMinAucMargin, kMaxAucMargin);
    return report.data.target ? kMinR2 : guess + marginOver(guess);
}

/// The fall in accuracy that the chance of a small test set does not explain.
double notableFall(const Report& report) {
    constexpr double kMinFall = 0.1, kDeviations = 4;
    if (judgedScoreOf(report) == Metric::Auc)
        return std::max(kMinFall, kDeviations * deviationOfGuessedAuc(report));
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
    if (judgedScoreOf(report) == Metric::Auc) return 0.5;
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
    if (finalScore(report) > minScoreOfLearning(report)) return {};
    const std::string length =
        isTooShortToLearn(report)
            ? " in " + counted(report.steps, traitsOf(spec).hasClients() ? "round" : "step")
            : "";
    const Metric score = mainScoreOf(report);
    const std::string accuracy = testScoreText(score, infoOf(score).measured(report).value_or(NAN));
    if (report.data.target)
        return {"The model learnt nothing useful" + length + ": it has " + accuracy +
                ", and always predicting the mean gives 0."};
    if (!majority) return {"The model learnt nothing" + length + ": " + accuracy + " is chance level."};
    std::vector<std::string> sentences{
        std::string("The model ") +
            (*report.testAccuracy > majority->accuracy ? "barely beats" : "does not beat") +
            " the majority baseline" + length + '.',
        "It has " + accuracy + ", and " + majorityText(report.data) + '.'};
    if (judgedScoreOf(report) == Metric::Auc)
        sentences.push_back("Its AUC is " + measureText(Metric::Auc, finalScore(report)) + " with " +
                            counted(rareTestSamples(report), "test sample") +
                            " of the rare class, and guessing gives 0.5.");
    return sentences;
}

bool isTooShortToLearn(const Report& report) {
    constexpr std::int64_t kShortRun = 100;
    return trainingLength(report) < kShortRun && !isAttacked(report.spec) && !lostEveryUpdate(report) &&
           likelyRemedies(report.spec).empty();
}

std::optional<PoorLearning> poorLearningOf(const Report& report) {
    if (!report.testLoss || !isJudged(report)) return std::nullopt;
    const Metric score = judgedScoreOf(report);
    const double accuracy = finalScore(report), loss = *report.testLoss, notable = notableFall(report);
    double best = 0, lossAtBest = 0, previous = 0, previousLoss = 0, largestFall = 0;
    int falls = 0;
    for (const HistoryEntry& entry : report.history) {
        const std::optional<double> reached = judgedScoreAt(report, entry);
        if (!reached || !entry.testLoss) continue;
        const double fall = previous - std::max(0.0, *reached);
        falls += fall >= notable && *entry.testLoss > previousLoss ? 1 : 0;
        largestFall = std::max(largestFall, fall);
        previous = std::max(0.0, *reached);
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
    const bool isLittle = (score != Metric::TestAccuracy || loss > kLittleLoss * lossOfGuess) &&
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
    if (mainScore != Metric::TestAccuracy) return plainNumber(std::round(100 * std::abs(difference)) / 100);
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
