#include "engine/studies/answer.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <limits>

#include "engine/algorithms/pipeline/pipeline_theory.h"
#include "engine/base/plain_number.h"
#include "engine/base/quantity.h"
#include "engine/data/sources/data_files.h"
#include "engine/estimate/predict.h"
#include "engine/results/learning_checks.h"
#include "engine/settings/setting_words.h"
#include "engine/studies/fair_check.h"

namespace rondo {

namespace {

using RunFlaw = RunOutcome::Flaw;

std::string targetText(const RunOutcome& run) {
    return scoreText(run.mainScore(), run.spec.stop.accuracy.value_or(0));
}

/// How a sentence states a metric: "the run completes" 4 "steps".
class MetricClause {
  public:
    MetricClause(Metric metric, const RunOutcome& outcome) : metric_(metric) {
        const std::string step = traitsOf(outcome.spec).hasClients() ? "round" : "step";
        const std::string reaching = "reaching " + targetText(outcome) + " takes";
        const std::vector<MetricClause> special{
            {Metric::BackdoorAccuracy, "the backdoor works on", " of the images"},
            {Metric::Epsilon, "ε is"},
            {Metric::ReconstructionError, "the reconstruction error is"},
            {Metric::ConsensusDistance, "the consensus distance is"},
            {Metric::Seconds, "the run takes"},
            {Metric::SecondsToTarget, reaching},
            {Metric::StepsToTarget, reaching, ' ' + step + 's'},
            {Metric::StepSeconds, "a " + step + " takes"},
            {Metric::ComputeSeconds, "the compute of a " + step + " takes"},
            {Metric::CommunicationSeconds, "the communication of a " + step + " takes"},
            {Metric::SlowestStep, "the slowest " + step + " takes"},
            {Metric::FinalStep, "each of the last " + step + "s takes"},
            {Metric::RequestsPerSecond, "throughput is", " requests/s"},
            {Metric::SamplesPerSecond, "throughput is", " samples/s"},
            {Metric::LatencyP95, "the p95 latency is"},
            {Metric::Bubble, "the bubble is"},
            {Metric::Activations, "a stage stores the activations of up to", " micro-batches"},
            {Metric::Steps, "the run completes", ' ' + step + 's'},
            {Metric::StepTraffic, "a " + step + " sends"},
            {Metric::Messages, "the run sends", " messages"},
            {Metric::AloneAccuracy, "training alone reaches"},
            {Metric::FederatedAccuracy, "federated training reaches"},
            {Metric::PooledAccuracy, "training on the pooled data reaches"},
            {Metric::ClientsThatGain, "the fraction of clients that gain is"},
            {Metric::PersonalisedAccuracy, "personalised models reach"},
            {Metric::CountedUpdates, "the server aggregates", " updates"},
            {Metric::FirstStageWork, "the first stage computes for"},
            {Metric::ClientEnergy, "a client uses"}};
        const auto found = std::ranges::find(special, metric, &MetricClause::metric_);
        *this = found == special.end() ? MetricClause(metric, infoOf(metric).lowerLabel() + " is") : *found;
        if (metric == outcome.mainScore() && !outcome.accuracyBasis.empty())
            lead_ = infoOf(metric).lowerLabel() + ' ' + outcome.accuracyBasis + " is";
    }
    MetricClause(Metric metric, std::string lead, std::string noun = {})
        : metric_(metric), lead_(std::move(lead)), noun_(std::move(noun)) {}

    std::string with(double value) const { return with(measureText(metric_, value)); }
    std::string with(const std::string& value) const {
        const bool singular = value == "1" && infoOf(metric_).unit == MetricUnit::Count && !noun_.empty();
        const std::size_t ending = noun_.ends_with("ches") ? 2 : 1;
        return lead_ + ' ' + value + noun_.substr(0, noun_.size() - (singular ? ending : 0));
    }

  private:
    Metric metric_;
    std::string lead_, noun_;
};

std::string answerSentence(std::string text) {
    return capitalised(std::move(text)) + '.';
}

std::string flawClause(RunFlaw flaw, const RunOutcome& outcome) {
    switch (flaw) {
        case RunFlaw::Deadlocked:
            return "the run deadlocks";
        case RunFlaw::Failed:
            return "the run fails";
        case RunFlaw::Stopped:
            return "the run was stopped early";
        case RunFlaw::Diverged:
            return "training diverges";
        case RunFlaw::DoesNotFit:
            return "the model does not fit";
        case RunFlaw::LearntNothing:
            if (outcome.mainScore() == Metric::TestR2)
                return "the model is no better than predicting the mean";
            return isFromFiles(outcome.spec.data) ? "the model is no better than guessing one class"
                                                  : "the model learns nothing";
        case RunFlaw::MissedTarget:
            return targetText(outcome) + " is never reached";
        case RunFlaw::None:
            break;
    }
    return {};
}

/// ": a factor of 2.6", where a ratio says more than the two values.
std::string factorText(Metric metric, double a, double b) {
    constexpr double kMinFactor = 1.2;
    const MetricUnit unit = infoOf(metric).unit;
    const bool isAmount = unit == MetricUnit::Seconds || unit == MetricUnit::Milliseconds ||
                          unit == MetricUnit::Bytes || metric == Metric::SamplesPerSecond;
    const double factor = std::max(a, b) / std::min(a, b);
    if (!isAmount || !std::isfinite(factor) || factor < kMinFactor) return {};
    const std::string ratio = formatRatio(factor);
    return ": a factor of " + ratio.substr(0, ratio.find("×"));
}

/// Two runs that both have the metric.
struct MetricPair {
    Metric metric;
    const NamedOutcome &first, &second;
    const double a = first.outcome[metric].value_or(0), b = second.outcome[metric].value_or(0);
    const std::string clause = MetricClause(metric, first.outcome).with(a), other = measureText(metric, b);
    const bool isEqual = measureText(metric, a) == other, isApart = !isEqual && differsNotably(metric, a, b);

    std::string naming(bool withFactor) const {
        const std::string lead = clause + ' ' + withPhrase(first.phrase), against = withPhrase(second.phrase);
        if (isEqual) return lead + ", the same as " + against;
        if (!isApart) return lead + ", about the same as " + against + " (" + other + ")";
        return lead + ", and " + other + ' ' + against + (withFactor ? factorText(metric, a, b) : "");
    }
    /// For a sentence that names only the first run.
    std::string change() const { return clause + (isEqual ? " as before" : " instead of " + other); }
};

std::vector<std::string> wordingsOfOne(std::span<const Metric> measure, const NamedOutcome& run) {
    std::vector<std::string> wordings;
    std::string text = withPhrase(run.phrase) + ", ";
    for (const Metric metric : measure) {
        text += MetricClause(metric, run.outcome).with(run.outcome[metric].value_or(0));
        wordings.insert(wordings.begin(), answerSentence(text));
        text += ", and ";
    }
    return wordings;
}

std::vector<std::string> wordingsOfTwo(std::span<const Metric> measure, const NamedOutcome& first,
                                       const NamedOutcome& second) {
    const MetricPair lead{measure.front(), first, second};
    std::vector<std::string> wordings;
    for (const bool withFactor : {true, false})
        wordings.push_back(answerSentence(lead.naming(withFactor)) +
                           (measure.size() > 1
                                ? ' ' + answerSentence(MetricPair{measure[1], first, second}.naming(false))
                                : ""));
    if (measure.size() > 1)
        wordings.push_back(answerSentence(withPhrase(first.phrase) + ", " + lead.change() + ", and " +
                                          MetricPair{measure[1], first, second}.change()));
    wordings.push_back(answerSentence(lead.naming(false)));
    return wordings;
}

/// One metric of several runs that all have it.
struct MetricList {
    Metric metric;
    std::span<const NamedOutcome> runs;

    MetricRange range(std::size_t run) const {
        return runs[run].outcome.rangeOf(metric).value_or(MetricRange{});
    }
    MetricClause clause() const { return {metric, runs.front().outcome}; }

    std::string naming() const {
        std::vector<std::string> parts;
        bool isConstant = runs.size() > 2;
        for (std::size_t run = 0; run < runs.size(); ++run) {
            const std::string value = measureText(metric, range(run));
            isConstant &= value == measureText(metric, range(0));
            parts.push_back((run == 0 ? clause().with(value) : value) + ' ' + withPhrase(runs[run].phrase));
        }
        return isConstant ? clause().with(measureText(metric, range(0))) + " in every case"
                          : joinedWithAnd(parts);
    }
    std::string overall() const {
        MetricRange all = range(0);
        for (std::size_t run = 1; run < runs.size(); ++run)
            all = {std::min(all.min, range(run).min), std::max(all.max, range(run).max)};
        return clause().with(measureText(metric, all)) + " across the alternatives";
    }
    /// Equal results that no seed changes are not chance.
    bool overlaps() const {
        for (std::size_t i = 0; i < runs.size(); ++i)
            for (std::size_t j = 0; j < i; ++j)
                if (const MetricRange a = range(i), b = range(j);
                    a.min <= b.max && b.min <= a.max && (a.min < a.max || b.min < b.max))
                    return true;
        return false;
    }
};

std::vector<std::string> wordingsOfMany(std::span<const Metric> measure, std::span<const NamedOutcome> runs) {
    const std::size_t seeds = seedsOfAll(runs);
    const std::string lead = seeds > 1 ? "over " + std::to_string(seeds) + " seeds, " : "";
    const auto sentence = [&](const MetricList& list, const std::string& clause) {
        return answerSentence(clause) + overlapSentence({&list.metric, 1}, runs);
    };
    const MetricList first{measure.front(), runs}, second{measure.back(), runs};
    std::vector wordings{sentence(first, lead + first.naming()), sentence(first, lead + first.overall())};
    if (measure.size() > 1)
        wordings.insert(wordings.begin(), wordings.front() + ' ' + sentence(second, second.naming()));
    return wordings;
}

/// It begins with a space, or is empty.
std::string overloadSentence(std::span<const NamedOutcome> runs) {
    std::vector<std::string> names;
    for (const NamedOutcome& run : runs)
        if (run.outcome.ending.overloaded) names.push_back(withPhrase(run.phrase));
    if (names.empty()) return {};
    const std::string when = names.size() == runs.size() ? "" : ' ' + joinedWithAnd(names);
    return " This PC could not keep up" + when + ", so the times are not those of the cluster.";
}

std::string joinSentences(std::span<const NamedOutcome> runs) {
    std::string text;
    for (const NamedOutcome& run : runs)
        if (run.outcome.ending.joined > 0 && run.phrase.find("joined") == std::string::npos)
            text += ' ' + answerSentence(counted(run.outcome.ending.joined, "worker") + " joined the run " +
                                         withPhrase(run.phrase));
    return text;
}

/// Theory gives the time of a step, but not the number of steps to an accuracy.
MetricValues theoryBeside(const MetricValues& measured, const Report& report) {
    if (report.predicted.empty() || report.branch) return {};
    Prediction prediction;
    readPrediction(report.predicted, prediction);
    MetricValues theory = MetricValues::predictedBy(prediction);
    theory[Metric::Seconds] = predictedSeconds(prediction, report);
    if (const auto step = theory[Metric::StepSeconds], steps = measured[Metric::StepsToTarget]; step && steps)
        theory[Metric::SecondsToTarget] = *step * *steps;
    try {
        if (const auto form = measured[Metric::Bubble] ? bubbleTheory(resolveRun(report.spec)) : std::nullopt)
            theory[Metric::Bubble] = form->value;
    } catch (const BadInput&) {
        return theory;  // the run's data files have changed since
    }
    return theory;
}

}  // namespace

RunOutcome RunOutcome::of(const Report& report) {
    const MetricValues measured = MetricValues::measuredIn(report);
    RunOutcome outcome{report.spec, measured, RunEnding::of(report), {}, theoryBeside(measured, report)};
    outcome.jackknife = report.jackknife;
    constexpr std::size_t kMaxEntries = 100;
    const std::size_t all = report.history.size(), kept = std::min(all, kMaxEntries);
    for (std::size_t i = 1; i <= kept; ++i) outcome.history.push_back(report.history[i * all / kept - 1]);
    return outcome;
}

std::optional<double> RunOutcome::operator[](Metric metric) const {
    if (ending.state == RunState::Failed) return std::nullopt;
    if (metric == Metric::Epsilon) return metrics[metric].value_or(std::numeric_limits<double>::infinity());
    return metrics[metric] && std::isfinite(*metrics[metric]) ? metrics[metric] : std::nullopt;
}

std::vector<const RunOutcome*> RunOutcome::seeds() const {
    std::vector all{this};
    for (const RunOutcome& repeat : repeats) all.push_back(&repeat);
    return all;
}

std::optional<MetricRange> RunOutcome::rangeOf(Metric metric) const {
    std::vector<double> values;
    bool missedTarget = false;
    for (const RunOutcome* run : seeds()) {
        if (const auto value = (*run)[metric])
            values.push_back(*value);
        else
            missedTarget = metric == Metric::SecondsToTarget || metric == Metric::StepsToTarget;
    }
    if (values.empty()) return std::nullopt;
    return MetricRange{std::ranges::min(values),
                       missedTarget ? std::numeric_limits<double>::infinity() : std::ranges::max(values)};
}

RunOutcome::Flaw RunOutcome::flawFor(std::span<const Metric> measure) const {
    const auto has = [&](Metric metric) { return std::ranges::count(measure, metric) > 0; };
    if (ending.state == RunState::Failed) return ending.deadlocked ? Flaw::Deadlocked : Flaw::Failed;
    if (ending.diverged) return Flaw::Diverged;
    if (ending.exceedsMemory) return Flaw::DoesNotFit;
    if (ending.learntNothing && (has(mainScore()) || has(judgedScore()))) return Flaw::LearntNothing;
    // The time of a step is known however few there were.
    if (ending.state != RunState::Finished && !has(Metric::StepSeconds)) return Flaw::Stopped;
    const bool hasTarget = spec.stop.accuracy && (has(Metric::SecondsToTarget) || has(Metric::StepsToTarget));
    return hasTarget && !metrics[Metric::StepsToTarget] ? Flaw::MissedTarget : Flaw::None;
}

RunSpec repeatOf(RunSpec spec, int repeat) {
    constexpr std::int64_t kLargeSeed =
        1'000'000'000;  // counting down from here keeps a seed within its limit
    spec.seed += spec.seed < kLargeSeed ? repeat : -repeat;
    return spec;
}

std::string labelOf(RunOutcome::Flaw flaw) {
    constexpr std::array kLabels{"",         "deadlock",     "failed",       "stopped",
                                 "diverged", "does not fit", "chance level", "not reached"};
    return kLabels.at(static_cast<std::size_t>(flaw));
}

std::string withPhrase(const std::string& phrase) {
    return phrase.starts_with("no ") ? "without " + phrase.substr(3) : "with " + phrase;
}

std::size_t seedsOfAll(std::span<const NamedOutcome> runs) {
    std::size_t repeats = runs.empty() ? 0 : runs.front().outcome.repeats.size();
    for (const NamedOutcome& run : runs) repeats = std::min(repeats, run.outcome.repeats.size());
    return 1 + repeats;
}

std::string flawSentences(std::span<const Metric> measure, std::span<const NamedOutcome> runs) {
    using enum RunOutcome::Flaw;
    std::string text;
    for (const RunFlaw flaw :
         {Deadlocked, Failed, Stopped, Diverged, DoesNotFit, LearntNothing, MissedTarget}) {
        std::vector<std::string> names;
        std::string clause;
        bool isInAll = true;
        for (const NamedOutcome& run : runs) {
            const auto seeds = run.outcome.seeds();
            const auto count =
                std::ranges::count(seeds, flaw, [&](const RunOutcome* one) { return one->flawFor(measure); });
            isInAll &= count == std::ssize(seeds);
            if (count == 0) continue;
            clause = flawClause(flaw, run.outcome);
            names.push_back(withPhrase(run.phrase));
            if (count < std::ssize(seeds))
                names.back() +=
                    " for " + std::to_string(count) + " of " + std::to_string(seeds.size()) + " seeds";
        }
        if (names.empty()) continue;
        // "Does not fit in every case" would mean that it fits in some.
        const bool isNegated = flaw == DoesNotFit || flaw == MissedTarget;
        if (!isInAll)
            clause += ' ' + joinedWithAnd(names);
        else if (runs.size() > 1)
            clause += runs.size() == 2 ? " in either case" : isNegated ? " in any case" : " in every case";
        text += ' ' + answerSentence(clause);
    }
    return text + overloadSentence(runs) + joinSentences(runs);
}

std::string overlapSentence(std::span<const Metric> measure, std::span<const NamedOutcome> runs) {
    // A fair check pairs the seeds, which can decide what their ranges cannot.
    const std::optional<Metric> raced = areTuned(runs) ? learningMetricIn(measure) : std::nullopt;
    const auto metric = std::ranges::find_if(measure, [&](Metric one) {
        return one != raced && MetricList{one, runs}.overlaps();
    });
    if (metric == measure.end()) return {};
    const std::string ranges = measure.size() > 1 ? "ranges of " + infoOf(*metric).lowerLabel() : "ranges";
    return runs.size() == 2 ? " The " + ranges + " overlap, so any difference may be chance."
                            : " Where " + ranges + " overlap, a difference may be chance.";
}

std::vector<std::string> answerWordings(std::vector<Metric> measure, std::vector<NamedOutcome> runs) {
    // The question may have been written for other data.
    const auto scored = std::ranges::find_if(runs, [](const NamedOutcome& run) {
        return run.outcome.metrics[run.outcome.mainScore()].has_value();
    });
    if (scored != runs.end())
        for (Metric& metric : measure) metric = counterpartOf(metric, scored->outcome.judgedScore());
    measure.erase(std::unique(measure.begin(), measure.end()), measure.end());
    const std::string flaws = flawSentences(measure, runs), overload = overloadSentence(runs);
    const std::string winner = fairWinnerSentence(measure, runs);
    std::erase_if(runs, [&](const NamedOutcome& run) {
        return measure.empty() || !run.outcome.rangeOf(measure.front());
    });
    if (runs.empty()) return flaws.empty() ? std::vector<std::string>() : std::vector{flaws.substr(1)};
    std::erase_if(measure, [&](Metric metric) {
        return std::ranges::any_of(runs,
                                   [&](const NamedOutcome& run) { return !run.outcome.rangeOf(metric); });
    });
    const bool isRepeated =
        std::ranges::any_of(runs, [](const NamedOutcome& run) { return !run.outcome.repeats.empty(); });
    const std::vector<std::string> plain = isRepeated || runs.size() > 2 ? wordingsOfMany(measure, runs)
                                           : runs.size() == 2 ? wordingsOfTwo(measure, runs[0], runs[1])
                                                              : wordingsOfOne(measure, runs[0]);
    std::vector<std::string> wordings;
    wordings.reserve(plain.size() + 1);
    const std::string lead = winner.empty() ? "" : winner + ' ';
    for (const std::string& wording : plain) wordings.push_back(std::string(lead).append(wording + flaws));
    if (overload.empty())
        wordings.push_back(winner.empty() ? plain.back() : winner);
    else
        wordings.push_back(overload.substr(1));
    wordings.erase(std::unique(wordings.begin(), wordings.end()), wordings.end());
    return wordings;
}

}  // namespace rondo
