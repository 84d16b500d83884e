#include "engine/results/explanation.h"

#include <algorithm>
#include <array>

#include "engine/base/phrases.h"
#include "engine/base/quantity.h"
#include "engine/base/text.h"
#include "engine/results/learning_checks.h"
#include "engine/results/learning_curves.h"

namespace rondo {

namespace {

using Findings = std::vector<Explanation::Finding>;

double meanOverSeeds(const RunOutcome& outcome, Metric metric) {
    const std::vector<const RunOutcome*> seeds = outcome.seeds();
    double sum = 0;
    for (const RunOutcome* seed : seeds) sum += (*seed)[metric].value_or(0);
    return sum / static_cast<double>(seeds.size());
}

/// A result of boundedScoreOf().
std::string boundedText(Metric score, double value) {
    return score == Metric::TestR2 && value <= 0 ? "0 or less" : measureText(score, value);
}

std::string namesIn(const Findings& findings) {
    std::vector<std::string> names(findings.size());
    std::ranges::transform(findings, names.begin(), &Explanation::Finding::name);
    return joinedWithAnd(names);
}

std::string causeSentence(const Explanation& all, const Explanation::Finding& cause) {
    const bool isFirst = &cause == &all.causes.front();
    const std::string points =
        pointsText(cause.cost, all.mainScore()) + (isFirst ? " of " + scoreNoun(all.mainScore()) : "") + '.';
    if (cause.kind == "learning_rate")
        return std::string("The learning rate is too ") + (all.rateExponent < 0 ? "high" : "low") +
               ", which costs " + points;
    return capitalised(cause.name) + (cause.isPlural ? " cost " : " costs ") + points;
}

std::string trendSentence(Explanation::Trend trend) {
    constexpr std::array kSentences{
        "", "The test loss was still falling, so a longer run should learn more.",
        "The model overfits: its test loss is far above its training loss, and no longer falls.",
        "The test loss has levelled off, so the model or the data may be the limit."};
    return kSentences.at(static_cast<std::size_t>(trend));
}

std::string asText(std::vector<std::string> sentences) {
    std::erase(sentences, "");
    std::string text;
    for (const std::string& sentence : sentences) text += (text.empty() ? "" : " ") + sentence;
    return text;
}

boost::json::array findingsJson(const Findings& findings) {
    boost::json::array list;
    for (const Explanation::Finding& one : findings)
        list.push_back(boost::json::object{{"kind", one.kind}, {"name", one.name}, {"cost", one.cost}});
    return list;
}

}  // namespace

double boundedScoreOf(const RunOutcome& run) {
    return std::max(0.0, run[run.mainScore()].value_or(0));
}

double meanScoreOf(const RunOutcome& outcome) {
    double sum = 0;
    for (const RunOutcome* seed : outcome.seeds()) sum += boundedScoreOf(*seed);
    return sum / static_cast<double>(outcome.seeds().size());
}

std::string Explanation::headline() const {
    std::vector<std::string> sentences;
    sentences.reserve(causes.size() + 2);
    for (const Finding& cause : causes) sentences.push_back(causeSentence(*this, cause));
    if (causes.empty() && jointCost > 0)
        sentences.push_back("No single suspect explains this result, but changing them together gains " +
                            pointsText(jointCost, mainScore()) + '.');
    else if (causes.empty())
        sentences.emplace_back("No tested suspect explains this result.");
    const bool isPlural = harmless.size() > 1 || (!harmless.empty() && harmless.front().isPlural);
    if (!harmless.empty())
        sentences.push_back(capitalised(namesIn(harmless)) + (isPlural ? " cost" : " costs") +
                            " nothing measurable.");
    return (isProvisional ? "Provisional, from one seed: " : "") + asText(sentences);
}

std::string Explanation::details() const {
    std::vector<std::string> sentences;
    if (realScore && !isReproduced())
        sentences.push_back("The simulation does not reproduce this run: it reaches " +
                            boundedText(mainScore(), meanScoreOf(variants.front().outcome)) +
                            ", and the real run " + boundedText(mainScore(), *realScore) +
                            ". These findings may not apply to it.");
    else if (realScore)
        sentences.push_back("All variants are simulated. The simulation reproduces the real run's " +
                            boundedText(mainScore(), *realScore) + '.');
    if (causes.size() > 1) sentences.emplace_back("The costs overlap, so they do not add up.");
    sentences.push_back(staleness);
    if (!uncertain.empty())
        sentences.push_back("The seeds disagree on the cost of " + namesIn(uncertain) + '.');
    if (!untested.empty())
        sentences.push_back("These settings cannot run without " + joinedWithAnd(untested) +
                            ", so that was not tested.");
    if (causes.empty()) sentences.push_back(trendSentence(trend));
    return asText(sentences);
}

bool Explanation::isReproduced() const {
    constexpr double kTolerance = 0.05;
    const MetricRange range = variants.front().outcome.rangeOf(mainScore()).value_or(MetricRange{});
    return !realScore ||
           (*realScore >= range.min - kTolerance && *realScore <= std::max(0.0, range.max) + kTolerance);
}

std::optional<double> Explanation::target() const {
    constexpr double kMaxShortfall = 0.08;
    double best = 0;
    for (const Variant& variant : variants) best = std::max(best, meanScoreOf(variant.outcome));
    std::vector<const RunOutcome*> good;
    for (const Variant& variant : variants)
        if (meanScoreOf(variant.outcome) + kMaxShortfall >= best) good.push_back(&variant.outcome);
    return commonTarget(good);
}

std::vector<std::vector<std::string>> Explanation::table() const {
    const auto level = target();
    std::vector<std::vector<std::string>> lines{
        {"Trained again with " + counted(seeds, "seed"), infoOf(mainScore()).label, "Simulated time"}};
    if (level) lines.front().push_back("Time to " + targetTitle(mainScore(), *level));
    for (const auto& [label, outcome, remedy] : variants) {
        const auto range = outcome.rangeOf(mainScore());
        const char* const flaw = outcome.ending.diverged ? "diverged" : "failed";
        std::string accuracy = range ? boundedText(mainScore(), meanScoreOf(outcome)) : flaw;
        if (range && range->max > 0 && measureText(mainScore(), *range) != accuracy)
            accuracy += " (" + measureText(mainScore(), *range) + ')';
        lines.push_back(
            {label, accuracy, measureText(Metric::Seconds, meanOverSeeds(outcome, Metric::Seconds))});
        if (!level) continue;
        const auto seconds = neededToReach(outcome, *level, CurveAxis::Seconds);
        lines.back().push_back(seconds ? measureText(Metric::Seconds, *seconds) : "not reached");
    }
    return lines;
}

boost::json::object toJson(const Explanation& explanation) {
    boost::json::array variants;
    for (const auto& [label, outcome, remedy] : explanation.variants) {
        boost::json::array accuracies;
        for (const RunOutcome* seed : outcome.seeds())
            accuracies.push_back(jsonNumber((*seed)[explanation.mainScore()]));
        boost::json::object variant{
            {"label", label},
            {explanation.mainScore() == Metric::TestR2 ? "test_r2s" : "test_accuracies",
             std::move(accuracies)},
            {"seconds", meanOverSeeds(outcome, Metric::Seconds)}};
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
    if (explanation.realScore) json["reproduced"] = explanation.isReproduced();
    return json;
}

}  // namespace rondo
