// Ablation: what its results show.
#include <algorithm>
#include <cmath>
#include <numeric>

#include "engine/base/mean_and_deviation.h"
#include "engine/base/quantity.h"
#include "engine/base/text.h"
#include "engine/explanation/ablation.h"
#include "engine/results/example_question.h"
#include "engine/settings/setting_words.h"
#include "engine/studies/learning_curves.h"
#include "engine/studies/without_network.h"

namespace rondo {

namespace {

/// How much better one variant is than another, seed by seed.
struct AccuracyGain {
    std::vector<double> bySeed;

    double mean() const { return bySeed.empty() ? 0 : MeanAndDeviation::of(bySeed).mean; }
    /// True if every seed gains, and the mean stands out from their scatter.
    bool holds() const {
        constexpr double kMinDeviations = 1.5;
        if (mean() < Explanation::kMinGap || std::ranges::min(bySeed) <= 0) return false;
        const double deviation = bySeed.size() > 1 ? MeanAndDeviation::of(bySeed).deviation : 0;
        return mean() >= kMinDeviations * deviation || std::ranges::min(bySeed) >= 2 * Explanation::kMinGap;
    }
};

/// The means of a curve's last quarter and of the quarter before it.
std::pair<double, double> lastQuarters(const std::vector<LearningPoint>& curve) {
    const std::size_t part = std::max<std::size_t>(1, curve.size() / 4);
    const auto meanBefore = [&](std::size_t end) {
        double sum = 0;
        for (std::size_t i = end - part; i < end; ++i) sum += curve[i].y;
        return sum / static_cast<double>(part);
    };
    return {meanBefore(curve.size()), meanBefore(curve.size() - part)};
}

/// The loss of an unsure model barely moves while its accuracy climbs, so both must have settled.
Explanation::Trend trendOf(const RunOutcome& run, Metric judged) {
    constexpr double kNotableRatio = 1.05, kOverfitRatio = 2, kNotableRise = 0.01;
    const std::vector<LearningPoint> losses = learningCurve(run, Metric::TestLoss, CurveAxis::Steps);
    const std::vector<LearningPoint> scores = learningCurve(run, judged, CurveAxis::Steps);
    if (losses.size() < 3 || scores.size() < 3) return Explanation::Trend::Unknown;
    const auto [loss, lossBefore] = lastQuarters(losses);
    const auto [score, scoreBefore] = lastQuarters(scores);
    if (scores.back().y < -1) return Explanation::Trend::Unknown;  // such an R² swings by whole units
    const bool hasJustRisen = scores.back().y >= (scores.end() - 3)->y + Explanation::kMinGap;
    if (lossBefore > kNotableRatio * loss || score >= scoreBefore + kNotableRise || hasJustRisen)
        return Explanation::Trend::StillLearning;
    // The clients' local loss says nothing about the shared model.
    const bool overfits =
        !traitsOf(run.spec).trainsLocally() && loss > kOverfitRatio * run[Metric::TrainLoss].value_or(loss);
    return overfits ? Explanation::Trend::Overfits : Explanation::Trend::Levelled;
}

/// Empty if the strategy computes what one worker would.
std::string strategyWithPrice(const RunSpec& spec) {
    const AlgorithmTraits traits = traitsOf(spec);
    if (traits.hasClients()) return traits.trainsLocally() ? "federated averaging" : "FedSGD";
    return traits.layout == RankLayout::Neighbours ? "gossip" : "";
}

}  // namespace

/// Reads the results of a search with a number of seeds that all of its findings have.
class Ablation::Judge {
  public:
    Judge(const Ablation& ablation, const SearchState& state, Trial twin, int seeds)
        : all_(ablation), subject_(ablation.subject_), state_(state), twin_(std::move(twin)), seeds_(seeds) {}

    Explanation result() const {
        Explanation found;
        found.score = subject_.score;
        found.seeds = seeds_;
        found.obstacle = state_.obstacle;
        found.reportedScore = boundedScoreOf(all_.original_, subject_.score);
        found.isReal = !subject_.simulatedScore;
        found.variants.push_back({subject_.run.label, outcomeOf(subject_.run).value_or(all_.original_)});
        found.variants.push_back({twin_.label, outcomeOf(twin_).value_or(RunOutcome())});
        // The twin has neither these devices nor the given times.
        const ClusterSpec& cluster = subject_.base.spec.cluster;
        found.variants.back().hasComparableTime = cluster.devices.empty() && !cluster.times.given();
        if (found.obstacle != Explanation::Obstacle::None) return found;

        found.untested = state_.untested;
        for (const SearchState::Acquittal& acquittal : state_.acquittals) judge(acquittal, found);
        for (const Lead& lead : state_.leads) judge(lead, found);
        listVariants(found);
        found.trend = trendOf(all_.original_, found.score);
        if (found.trend == Explanation::Trend::Unknown)
            found.trend = trendOf(found.variants.front().outcome, found.score);
        if (state_.last && found.uncertain.empty()) judgeRemainder(*state_.last, found);
        found.notes = notesOn(found);
        for (Explanation::Variant& variant : found.variants)
            variant.hasPredictedTime =
                !isSameRun(variant.outcome.spec, subject_.run.spec) && withoutNetwork(variant.outcome.spec);
        return found;
    }

  private:
    const RunOutcome* resultOf(const Trial& trial, int repeat) const {
        return all_.results_.of(repeatOf(trial.spec, repeat));
    }

    /// True if removing the suspect gains on the user's own data, on average over the seeds.
    bool mayHelp(const SearchState::Acquittal& acquittal) const {
        return acquittal.removal && gain(*acquittal.removal, subject_.base).mean() >= Explanation::kMinGap;
    }

    std::optional<RunOutcome> outcomeOf(const Trial& trial) const {
        const RunOutcome* first = resultOf(trial, 0);
        if (!first) return std::nullopt;
        RunOutcome outcome = *first;
        for (int repeat = 1; repeat < seeds_; ++repeat)
            if (const RunOutcome* other = resultOf(trial, repeat)) outcome.repeats.push_back(*other);
        return outcome;
    }

    /// Without seeds if one of them has not been trained, or has failed.
    AccuracyGain gain(const Trial& better, const Trial& worse) const {
        AccuracyGain gain;
        for (int repeat = 0; repeat < seeds_; ++repeat) {
            const RunOutcome *a = resultOf(better, repeat), *b = resultOf(worse, repeat);
            if (!a || !b || a->ending.state == RunState::Failed || b->ending.state == RunState::Failed)
                return {};
            gain.bySeed.push_back(boundedScoreOf(*a, subject_.score) - boundedScoreOf(*b, subject_.score));
        }
        return gain;
    }

    /// One seed acquits nobody.
    void judge(const SearchState::Acquittal& acquittal, Explanation& found) const {
        if (seeds_ < 2 || mayHelp(acquittal)) return;
        const AccuracyGain removing = gain(acquittal.without, acquittal.withIt);
        Explanation::Finding finding = acquittal.finding;
        finding.cost = std::max(0.0, removing.mean());
        if (removing.bySeed.empty()) return found.untested.push_back(finding.name);
        (finding.cost < Explanation::kMinGap ? found.harmless : found.uncertain).push_back(finding);
    }

    void judge(const Lead& lead, Explanation& found) const {
        const AccuracyGain removing = gain(lead.after, lead.before);
        Explanation::Finding finding = lead.finding;
        finding.cost = std::min(removing.mean(), gain(lead.after, subject_.run).mean());
        if (finding.cost < minGainOfCause(found.gap(), lead.isTuning)) return;
        if (!removing.holds()) return found.uncertain.push_back(finding);
        const AccuracyGain tuning = lead.tuned ? gain(lead.tuned->trial, lead.before) : AccuracyGain();
        // A suspect that is itself a number needs no second name.
        if (lead.tuned && lead.tuned->row.path != finding.settings.front() && tuning.holds() &&
            tuning.mean() >= removing.mean() / 2) {
            const FormRow& row = lead.tuned->row;
            finding.method = {finding.name, finding.isPlural, std::max(0.0, finding.cost - tuning.mean()),
                              asCommonNoun(lead.tuned->trial.changes.back().label)};
            finding.name = row.value.is_bool() ? "the lack of " + asCommonNoun(row.label)
                                               : settingPhrase(lead.before.spec, row, row.value);
            finding.isPlural = countsSeveral(finding.name);
            finding.cost = std::min(finding.cost, tuning.mean());
        }
        found.causes.push_back(finding);
    }

    /// What neither the causes nor the offers close.
    void judgeRemainder(const Trial& last, Explanation& found) const {
        const bool followedOnlyCauses = found.causes.size() == state_.leads.size();
        double left = followedOnlyCauses ? gain(twin_, last).mean() : found.gap();
        double explained = 0;
        for (const Explanation::Finding& cause : found.causes)
            explained += cause.cost + (cause.method ? cause.method->cost : 0);
        left = std::min(left, found.gap() - explained);
        for (const Explanation::Variant& variant : found.variants)
            if (variant.remedy)
                left = std::min(left, meanScoreOf(found.twin().outcome, subject_.score) -
                                          meanScoreOf(variant.outcome, subject_.score));
        found.remainder = left;
        const double twinScore = meanScoreOf(found.twin().outcome, subject_.score);
        if (found.untested.empty() && twinScore - left >= std::midpoint(subject_.guessScore, twinScore))
            found.strategy = strategyWithPrice(subject_.base.spec);
    }

    std::vector<std::string> notesOn(const Explanation& found) const {
        std::vector<std::string> notes;
        const auto isAbout = [&](std::string_view kind) {
            return std::ranges::count(found.causes, kind, &Explanation::Finding::kind) > 0;
        };
        const auto steps = std::llround(found.variants.front().outcome[Metric::Steps].value_or(0));
        const std::int64_t twinSteps = twin_.spec.stop.steps.value_or(0);
        const bool isRateTooLow = std::ranges::any_of(found.causes, [](const Explanation::Finding& cause) {
            return cause.kind == "learning_rate" && !cause.isTooHigh;
        });
        const AlgorithmTraits traits = traitsOf(subject_.base.spec);
        const bool isMuchLeft = found.remainder >= 3 * Explanation::kMinGap;
        const bool needsUpdates = !traits.trainsLocally() && (isAbout(kBatchSuspect) || isRateTooLow);
        if ((needsUpdates || isMuchLeft) && traits.synchrony == Synchrony::Synchronous &&
            2 * steps <= twinSteps)
            notes.push_back("On the same samples, this run makes " +
                            counted(steps, traits.trainsLocally() ? "global update" : "update") +
                            ", and one worker makes " + groupedDigits(twinSteps) + '.');
        if (isAbout("staleness")) notes.push_back(all_.staleness_);
        return notes;
    }

    void list(const Trial& trial, bool isOffer, Explanation& found) const {
        const auto isListed = [&](const Explanation::Variant& one) {
            return isSameRun(one.outcome.spec, trial.spec);
        };
        const std::optional<RunOutcome> outcome = outcomeOf(trial);
        if (!outcome || std::ranges::any_of(found.variants, isListed)) return;
        Explanation::Variant& listed =
            found.variants.emplace_back(Explanation::Variant{trial.label, *outcome});
        const RunSpec& original = all_.original_.spec;
        const auto spec = isOffer ? withChanges(original, trial.changes) : std::nullopt;
        if (!spec) return;
        std::vector<std::string> titles;
        for (const LearningChange& change : trial.changes)
            titles.push_back(titles.empty() ? change.title : asCommonNoun(change.title));
        listed.remedy = {
            .title = joinedWithAnd(titles), .set = assignmentsBetween(original, *spec), .spec = *spec};
    }

    /// The offers that hold, and what the run would reach without the causes that the user cannot remove.
    void listVariants(Explanation& found) const {
        constexpr std::size_t kMaxVariants = 6;
        for (const Trial& offer : state_.offers)
            if (gain(offer, subject_.base).holds()) list(offer, true, found);
        for (const SearchState::Acquittal& acquittal : state_.acquittals)
            if (acquittal.removal && gain(*acquittal.removal, subject_.base).holds())
                list(*acquittal.removal, true, found);
        for (const Lead& lead : state_.leads) {
            const auto isChoice = [](const LearningChange& change) { return !change.title.empty(); };
            const bool isOffered =
                !lead.after.changes.empty() && std::ranges::all_of(lead.after.changes, isChoice);
            if (found.variants.size() < kMaxVariants && (!isOffered || !state_.last) &&
                gain(lead.after, lead.before).holds())
                list(lead.after, false, found);
        }
        std::ranges::stable_sort(
            found.variants.begin() + 2, found.variants.end(), std::greater(),
            [this](const Explanation::Variant& one) { return meanScoreOf(one.outcome, subject_.score); });
    }

    const Ablation& all_;
    const SearchSubject& subject_;
    const SearchState& state_;
    const Trial twin_;
    const int seeds_;
};

Explanation Ablation::explanationOf(const SearchState& state, int seeds) const {
    return Judge(*this, state, state.twin.value_or(subject_.base), seeds).result();
}

}  // namespace rondo
