#include "engine/explanation/explanation.h"

#include <algorithm>
#include <array>

#include "engine/base/phrases.h"
#include "engine/base/quantity.h"
#include "engine/base/text.h"
#include "engine/model/learning_rates.h"
#include "engine/results/learning_checks.h"
#include "engine/studies/learning_curves.h"

namespace rondo {

namespace {

using Findings = std::vector<Explanation::Finding>;

double meanOverSeeds(const RunOutcome& outcome, Metric metric) {
    const std::vector<const RunOutcome*> seeds = outcome.seeds();
    double sum = 0;
    for (const RunOutcome* seed : seeds) sum += (*seed)[metric].value_or(0);
    return sum / static_cast<double>(seeds.size());
}

/// A result of boundedScoreOf(, score).
std::string boundedText(Metric score, double value) {
    return score == Metric::TestR2 && value <= 0 ? "0 or less" : measureText(score, value);
}

std::string listedNames(const Findings& findings) {
    std::vector<std::string> names(findings.size());
    std::ranges::transform(findings, names.begin(), &Explanation::Finding::name);
    return joinedWithAnd(names);
}

std::string gapSentence(const Explanation& all) {
    const Metric score = all.score;
    const RunOutcome &run = all.variants.front().outcome, &twin = all.twin().outcome;
    const std::string own = boundedText(score, meanScoreOf(run, score));
    if (twin.ending.learntNothing && all.gap() > -Explanation::kMinGap)
        return "One worker learns nothing from the same samples either, whatever its learning rate.";
    std::string text =
        "One worker reaches " + (score == Metric::TestAccuracy ? "" : "an " + scoreNoun(score) + " of ") +
        boundedText(score, meanScoreOf(twin, score)) + " on the same samples; this run reaches " + own;
    if (all.seeds > 1) text += " (means of " + counted(all.seeds, "seed") + ')';
    return text + (all.gap() < Explanation::kMinGap ? ", so it has no gap to close." : ".");
}

std::string obstacleSentence(const Explanation& all) {
    if (all.obstacle == Explanation::Obstacle::TwinFailed)
        return "Training on one worker failed, so there is nothing to compare this run with, and nothing is "
               "blamed.";
    const RunOutcome& again = all.variants.front().outcome;
    const std::string result = again.ending.state == RunState::Failed
                                   ? "fails"
                                   : "reaches " + boundedText(all.score, meanScoreOf(again, all.score));
    return "Rondo cannot reproduce this run, so nothing is blamed. It reached " +
           boundedText(all.score, all.reportedScore) + ", but its simulation " + result + '.';
}

std::string costText(bool isPlural, const std::string& amount) {
    return (isPlural ? " cost " : " costs ") + amount;
}

std::string causeSentences(const Explanation& all, const Explanation::Finding& cause) {
    constexpr double kRoundsToZero = 0.005;
    const bool isFirst = &cause == &all.causes.front();
    const std::string points = (isFirst || cause.overlaps ? "" : "another ") +
                               pointsText(cause.cost, all.score) +
                               (isFirst ? " of " + scoreNoun(all.score) : "");
    if (cause.kind == "learning_rate")
        return std::string("The learning rate is too ") + (cause.isTooHigh ? "high" : "low") +
               ", which costs " + points + '.';
    std::string text = capitalised(cause.name) + costText(cause.isPlural, points) + '.';
    if (!cause.method) return text;
    const auto& [name, isPlural, cost, phrase] = *cause.method;
    const bool keepsEpsilon = name == "differential privacy";
    return text + " With " + phrase + (keepsEpsilon ? " and the same ε, " : ", ") + name +
           costText(isPlural, cost < kRoundsToZero ? "nothing" : pointsText(cost, all.score)) + '.';
}

std::string remainderSentence(const Explanation& all) {
    if (!all.remainder || all.gap() < Explanation::kMinGap) return {};
    const bool hasOffer = std::ranges::any_of(
        all.variants, [](const Explanation::Variant& variant) { return variant.remedy.has_value(); });
    const std::string price = "the price of " + all.strategy + ", and not a fault.";
    if (all.causes.empty() && !hasOffer)
        return all.strategy.empty() ? "No tested setting explains this gap."
                                    : "No tested setting closes this gap, so it is " + price;
    std::string text;
    if (all.causes.empty())
        text = "No setting is clearly at fault, but tuning gains " +
               pointsText(all.gap() - *all.remainder, all.score) + '.';
    if (*all.remainder < Explanation::kMinGap) return text;
    const std::string rest = "remaining gap of " + pointsText(*all.remainder, all.score);
    if (!text.empty()) text += ' ';
    return text + (all.strategy.empty() ? "No tested setting closes the " + rest + '.'
                                        : "The " + rest + " is " + price);
}

std::string trendSentence(const Explanation& all) {
    constexpr std::array kSentences{
        "", "The run was still improving when it ended.",
        "The model overfits: its test loss is far above its training loss, and no longer falls.",
        "The test loss and the score have both levelled off."};
    return kSentences.at(static_cast<std::size_t>(all.trend));
}

std::string asText(std::vector<std::string> sentences) {
    std::erase(sentences, "");
    std::string text;
    for (const std::string& sentence : sentences) text += (text.empty() ? "" : " ") + sentence;
    return text;
}

const char* keyOfScores(Metric score) {
    if (score == Metric::Auc) return "aucs";
    return score == Metric::TestR2 ? "test_r2s" : "test_accuracies";
}

boost::json::array findingsJson(const Findings& findings) {
    boost::json::array list;
    for (const Explanation::Finding& one : findings)
        list.push_back(
            boost::json::object{{"kind", one.kind},
                                {"name", one.name},
                                {"cost", one.cost},
                                {"settings", boost::json::array(one.settings.begin(), one.settings.end())}});
    return list;
}

}  // namespace

double boundedScoreOf(const RunOutcome& run, Metric score) {
    return std::max(0.0, run[score].value_or(0));
}

double meanScoreOf(const RunOutcome& outcome, Metric score) {
    double sum = 0;
    for (const RunOutcome* seed : outcome.seeds()) sum += boundedScoreOf(*seed, score);
    return sum / static_cast<double>(outcome.seeds().size());
}

double Explanation::gap() const {
    return meanScoreOf(twin().outcome, score) - meanScoreOf(variants.front().outcome, score);
}

std::string Explanation::headline() const {
    if (obstacle != Obstacle::None) return obstacleSentence(*this);
    std::vector<std::string> sentences{gapSentence(*this)};
    for (const Finding& cause : causes) sentences.push_back(causeSentences(*this, cause));
    sentences.push_back(remainderSentence(*this));
    const bool isPlural = harmless.size() > 1 || (!harmless.empty() && harmless.front().isPlural);
    if (!harmless.empty())
        sentences.push_back(capitalised((causes.empty() ? "" : "apart from that, ") + listedNames(harmless)) +
                            costText(isPlural, "nothing measurable."));
    return (isProvisional ? "Provisional, from one seed: " : "") + asText(sentences);
}

std::string Explanation::details() const {
    if (obstacle != Obstacle::None) return {};
    std::vector<std::string> sentences;
    if (isReal && !isReproduced())
        sentences.push_back("The simulation does not reproduce this run: it reaches " +
                            boundedText(score, meanScoreOf(variants.front().outcome, score)) +
                            ", and the real run " + boundedText(score, reportedScore) +
                            ". These findings may not apply to it.");
    else if (isReal && !isProvisional)
        sentences.push_back(
            "All variants are simulated. The simulation reproduces the real run's result of " +
            boundedText(score, reportedScore) + '.');
    if (std::ranges::count(causes, true, &Finding::overlaps) > 1)
        sentences.emplace_back("The causes hide each other, so their costs do not add up.");
    sentences.insert(sentences.end(), notes.begin(), notes.end());
    if (!uncertain.empty())
        sentences.push_back("The seeds disagree on the cost of " + listedNames(uncertain) + '.');
    if (std::ranges::any_of(variants, &Variant::hasPredictedTime))
        sentences.emplace_back(
            "Times with ≈ are predicted, because those runs were trained without their network.");
    if (isProvisional) return asText(sentences);
    if (causes.empty()) sentences.push_back(trendSentence(*this));
    if (!untested.empty()) sentences.push_back("Rondo could not judge " + joinedWithAnd(untested) + '.');
    sentences.emplace_back("Another model, more data and a longer run were not tested.");
    return asText(sentences);
}

bool Explanation::isReproduced() const {
    if (obstacle == Obstacle::NotReproduced) return false;
    const MetricRange range = variants.front().outcome.rangeOf(score).value_or(MetricRange{});
    return !isReal || (reportedScore >= range.min - kReproductionTolerance &&
                       reportedScore <= std::max(0.0, range.max) + kReproductionTolerance);
}

std::optional<double> Explanation::target() const {
    constexpr double kMaxShortfall = 0.08;
    if (score == Metric::Auc) return std::nullopt;
    double best = 0;
    for (const Variant& variant : variants) best = std::max(best, meanScoreOf(variant.outcome, score));
    std::vector<const RunOutcome*> good;
    for (const Variant& variant : variants)
        if (meanScoreOf(variant.outcome, score) + kMaxShortfall >= best) good.push_back(&variant.outcome);
    return commonTarget(good);
}

std::vector<std::vector<std::string>> Explanation::table() const {
    const auto level = target();
    std::vector<std::vector<std::string>> lines{
        {"Trained again with " + counted(seeds, "seed"), infoOf(score).label, "Simulated time"}};
    if (level) lines.front().push_back("Time to " + targetTitle(score, *level));
    for (const auto& [label, outcome, remedy, hasComparableTime, hasPredictedTime] : variants) {
        const auto range = outcome.rangeOf(score);
        const char* const flaw = outcome.ending.diverged ? "diverged" : "failed";
        std::string accuracy = range ? boundedText(score, meanScoreOf(outcome, score)) : flaw;
        if (range && range->max > 0 && measureText(score, *range) != accuracy)
            accuracy += " (" + measureText(score, *range) + ')';
        lines.push_back({label, accuracy});
        if (!hasComparableTime) {
            lines.back().resize(lines.front().size(), "–");
            continue;
        }
        const std::string mark = hasPredictedTime ? "≈ " : "";
        lines.back().push_back(mark + measureText(Metric::Seconds, meanOverSeeds(outcome, Metric::Seconds)));
        if (!level) continue;
        const auto seconds = neededToReach(outcome, *level, CurveAxis::Seconds);
        lines.back().push_back(seconds ? mark + measureText(Metric::Seconds, *seconds) : "not reached");
    }
    return lines;
}

boost::json::object toJson(const Explanation& explanation) {
    boost::json::array variants;
    for (const auto& [label, outcome, remedy, hasComparableTime, hasPredictedTime] : explanation.variants) {
        boost::json::array accuracies;
        for (const RunOutcome* seed : outcome.seeds())
            accuracies.push_back(jsonNumber((*seed)[explanation.score]));
        boost::json::object variant{{"label", label},
                                    {keyOfScores(explanation.score), std::move(accuracies)},
                                    {"seconds", meanOverSeeds(outcome, Metric::Seconds)}};
        if (hasPredictedTime) variant["seconds_are_predicted"] = true;
        if (remedy) variant["set"] = boost::json::array(remedy->set.begin(), remedy->set.end());
        variants.push_back(std::move(variant));
    }
    boost::json::object json{{"text", asText({explanation.headline(), explanation.details()})},
                             {"seeds", explanation.seeds},
                             {"provisional", explanation.isProvisional},
                             {"causes", findingsJson(explanation.causes)},
                             {"harmless", findingsJson(explanation.harmless)},
                             {"uncertain", findingsJson(explanation.uncertain)},
                             {"variants", std::move(variants)}};
    json["reproduced"] = explanation.isReproduced();
    if (explanation.obstacle != Explanation::Obstacle::None) return json;
    const RunOutcome& twin = explanation.twin().outcome;
    json["gap"] = explanation.gap();
    json["twin"] = {{"score", meanScoreOf(twin, explanation.score)},
                    {"learning_rate", configuredRate(twin.spec)},
                    {"batch", twin.spec.batch}};
    return json;
}

}  // namespace rondo
