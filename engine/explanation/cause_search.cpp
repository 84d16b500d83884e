#include "engine/explanation/cause_search.h"

#include <algorithm>
#include <cmath>
#include <exception>
#include <numeric>
#include <span>
#include <utility>

#include "engine/base/plain_number.h"
#include "engine/explanation/ladder_search.h"
#include "engine/model/learning_rates.h"
#include "engine/results/example_question.h"
#include "engine/settings/setting_words.h"
#include "engine/studies/rate_search.h"

namespace rondo {

namespace {

/// Ends the retracing at a trial that has no result yet.
struct AwaitsTraining : std::exception {};

using MaybeTrial = std::optional<Trial>;

/// 1, 3, 10, 30 and so on, and their reciprocals for negative rungs.
double factorOfRung(int rung) {
    const int decades = std::abs(rung) / 2;
    const double factor = std::pow(10, decades) * (rung % 2 == 0 ? 1 : 3);
    return rung < 0 ? 1 / factor : factor;
}

LearningChange rateChange(double rate) {
    const std::string phrase = "learning rate of " + plainNumber(toDigits(rate, 2));
    return {"A " + phrase, "Use a " + phrase, [rate](RunSpec& run) { run = withRate(run, rate, 2); }};
}

Explanation::Finding findingOf(const Suspect& suspect) {
    return {suspect.kind, suspect.name, suspect.isPlural, 0, suspect.settings};
}

class CauseSearch {
  public:
    CauseSearch(const SearchSubject& subject, const KnownRuns& results, SearchState& state)
        : subject_(subject), results_(results), state_(state), current_(subject.base) {
        for (const Suspect& suspect : subject.suspects) open_.push_back(&suspect);
    }

    void run() {
        if (!tuneTwin() || !reproduce()) return;
        if (scoreOf(subject_.base) - scoreOf(subject_.run) >= Explanation::kMinGap)
            state_.leads.push_back(
                {{"faults", "the lost workers", true, 0, {"faults"}}, subject_.run, current_});
        while (followBestLead() || removeAllAtOnce()) {
        }
        state_.last = current_;
        acquit();
        findOffers();
    }

  private:
    void require(const std::vector<MaybeTrial>& trials) const {
        for (const MaybeTrial& trial : trials)
            if (trial && !results_.of(trial->spec)) state_.missing.push_back(*trial);
        if (!state_.missing.empty()) throw AwaitsTraining();
    }

    /// A trial that is invalid or has failed says nothing about learning.
    double scoreOf(const MaybeTrial& trial) const {
        require({trial});
        const RunOutcome* outcome = trial ? results_.of(trial->spec) : nullptr;
        if (!outcome || outcome->ending.state == RunState::Failed) return LadderSearch::kUnusable;
        return boundedScoreOf(*outcome, subject_.score);
    }
    double gap() const { return twinScore_ - scoreOf(current_); }
    double gainOf(const MaybeTrial& trial) const { return scoreOf(trial) - scoreOf(current_); }
    double minGain(bool isTuning) const { return minGainOfCause(gap(), isTuning); }
    /// Halfway from guessing to the twin. Below this, a model may be too broken to show what a setting costs.
    double learningScore() const { return std::midpoint(subject_.guessScore, twinScore_); }

    MaybeTrial trialOf(std::vector<LearningChange> changes) const {
        if (changes.empty()) return subject_.base;
        const std::optional<RunSpec> spec = withChanges(subject_.base.spec, changes);
        if (!spec) return std::nullopt;
        std::string label = changes.front().label;
        for (const LearningChange& change : std::span(changes).subspan(1))
            label += ", " + asCommonNoun(change.label);
        return Trial{label, *spec, std::move(changes)};
    }
    MaybeTrial with(const Trial& trial, const LearningChange& change) const {
        std::vector<LearningChange> changes = trial.changes;
        changes.push_back(change);
        return trialOf(std::move(changes));
    }

    /// The best trial on a ladder.
    MaybeTrial climb(LadderSearch search, const std::function<MaybeTrial(int)>& trialAt) const {
        search.scoreAt = [&](int rung) -> std::optional<double> {
            const MaybeTrial trial = trialAt(rung);
            if (trial && !results_.of(trial->spec)) return std::nullopt;
            return scoreOf(trial);
        };
        const LadderSearch::State found = search.next();
        std::vector<MaybeTrial> missing(found.missing.size());
        std::ranges::transform(found.missing, missing.begin(), trialAt);
        require(missing);
        return trialAt(found.best);
    }

    double bestRateOf(const Trial& trial) const {
        const RateSearch search = searchRate(trial.spec, subject_.score, tuningSeedOf(trial.spec), results_);
        for (const RunOrder& order : search.missing)
            state_.missing.push_back(
                {trial.label + ", trying a learning rate of " + plainNumber(configuredRate(order.spec)),
                 order.spec,
                 {},
                 order.purpose});
        require({});
        return search.rate;
    }

    /// It starts near the optimiser's default rate, so the run's own rate cannot mislead it.
    bool tuneTwin() {
        constexpr double kStartFactor = 2;
        const Trial start{"One worker",
                          withRate(subject_.twin, kStartFactor * configuredRate(subject_.twin), 2)};
        const double rate = bestRateOf(start);
        const Trial twin{"One worker, at a learning rate of " + plainNumber(rate),
                         withTunedRate(start.spec, rate)};
        require({twin, subject_.run, subject_.base});
        state_.twin = twin;
        twinScore_ = scoreOf(state_.twin);
        if (twinScore_ == LadderSearch::kUnusable) state_.obstacle = Explanation::Obstacle::TwinFailed;
        return state_.obstacle == Explanation::Obstacle::None;
    }

    bool reproduce() {
        const double score = scoreOf(subject_.run);
        if (std::min(score, scoreOf(subject_.base)) == LadderSearch::kUnusable ||
            std::abs(score - subject_.simulatedScore.value_or(score)) >= Explanation::kReproductionTolerance)
            state_.obstacle = Explanation::Obstacle::NotReproduced;
        return state_.obstacle == Explanation::Obstacle::None;
    }

    Trial withBestRate(const Trial& trial) const {
        const double rate = bestRateOf(trial);
        return rate == configuredRate(trial.spec) ? trial : with(trial, rateChange(rate)).value_or(trial);
    }

    /// The suspect's number whose best value gains most. `removed` is `before` without the suspect.
    std::optional<Lead::Tuned> tuneNumbers(const Suspect& suspect, const Trial& before,
                                           const Trial& removed) const {
        constexpr double kCloseEnough = 0.02;
        const double start = scoreOf(before), goal = scoreOf(removed), half = std::midpoint(start, goal);
        std::optional<Lead::Tuned> best;
        for (const FormRow& row : suspect.numbers) {
            const auto trialAt = [&](int rung) -> MaybeTrial {
                if (rung == 0) return before;
                if (row.value.is_bool())
                    return rung == 1 ? with(before, valueChange(before.spec, row, true)) : std::nullopt;
                const double number = toDigits(row.value.to_number<double>() * factorOfRung(rung), 2);
                // At its upper limit, such as a density of 1, the method would be gone.
                if (number < row.low || number >= row.high) return std::nullopt;
                const boost::json::value value =
                    row.value.is_double() ? boost::json::value(number) : std::llround(number);
                return with(before, valueChange(before.spec, row, value));
            };
            const MaybeTrial found =
                climb({.scoreAt = {}, .enough = goal - kCloseEnough, .lostBelow = half}, trialAt);
            if (found && scoreOf(found) > (best ? scoreOf(best->trial) : half)) best = {*found, row};
            if (best && scoreOf(best->trial) >= goal - kCloseEnough) break;
        }
        return best;
    }

    void blame(const Suspect& suspect, const Trial& before, const Trial& after) {
        const std::optional<Lead::Tuned> tuned = tuneNumbers(suspect, before, after);
        state_.leads.push_back({findingOf(suspect), before, after, suspect.isOrdinary, tuned});
        blamed_.push_back(&suspect);
        std::erase(open_, &suspect);
        if (!suspect.removal.title.empty() || tuned)
            choices_.push_back(tuned ? tuned->trial.changes.back() : suspect.removal);
    }

    /// The rate is blamed once. If it has to move again, that is because another setting has changed.
    void blameRate(const Trial& before, const Trial& after) {
        choices_.push_back(after.changes.back());
        if (std::exchange(hasMovedRate_, true)) return;
        Explanation::Finding finding{
            "learning_rate", "the learning rate", false, 0, {"optimizer.learning_rate"}};
        finding.isTooHigh = configuredRate(after.spec) < configuredRate(before.spec);
        state_.leads.push_back({finding, before, after, true});
    }

    struct Removal {
        const Suspect* suspect = nullptr;
        MaybeTrial trial = {};
    };
    /// Of two removals that gain about the same, the likelier suspect's wins.
    Removal bestRemoval(bool ofOrdinary) const {
        constexpr double kTie = 0.02;
        Removal best;
        for (const Suspect* suspect : open_) {
            const MaybeTrial trial = with(current_, suspect->removal);
            if (suspect->isOrdinary == ofOrdinary && scoreOf(trial) > scoreOf(best.trial) + kTie)
                best = {suspect, trial};
        }
        return best;
    }

    bool take(const Removal& removal) {
        if (!removal.trial) return false;
        blame(*removal.suspect, current_, *removal.trial);
        current_ = *removal.trial;
        isRateTuned_ = false;
        return true;
    }

    /// Makes the one change that gains most. Another rate often makes up for a fault, as it does for summed
    /// gradients, so an unusual setting is preferred if its removal does nearly as well.
    bool followBestLead() {
        constexpr double kNearly = 2.0 / 3, kMinPartOfGap = 0.25;
        std::vector<MaybeTrial> removals;
        for (const Suspect* suspect : open_) removals.push_back(with(current_, suspect->removal));
        require(removals);
        // An unstable run answers any change with another result, so a small part of its loss proves nothing.
        const auto counts = [&](double gain, bool isTuning) {
            return gain >= std::max(minGain(isTuning), kMinPartOfGap * gap());
        };
        const Removal unusual = bestRemoval(false), ordinary = bestRemoval(true);
        const double byUnusual = gainOf(unusual.trial), byOrdinary = gainOf(ordinary.trial);
        if (counts(byUnusual, false) && byUnusual >= kNearly * gap()) return take(unusual);

        const bool hasRoom = scoreOf(current_) + minGain(true) < 1;
        const Trial rated = isRateTuned_ || !hasRoom ? current_ : withBestRate(current_);
        const double byRate = gainOf(rated);
        if (counts(byUnusual, false) && byUnusual >= kNearly * std::max(byRate, byOrdinary))
            return take(unusual);
        // Too few updates are a reason of their own, whereas momentum has to do more than lower the rate.
        const bool winsTie = ordinary.suspect && ordinary.suspect->kind == kBatchSuspect;
        const double margin = winsTie ? -Explanation::kMinGap : Explanation::kMinGap;
        if (counts(byOrdinary, true) && byOrdinary >= byRate + margin) return take(ordinary);
        if (!counts(byRate, true)) return false;
        blameRate(current_, rated);
        current_ = rated;
        isRateTuned_ = true;
        return true;
    }

    /// Two causes can hide each other. This removes all unusual suspects, tunes the rate, and puts each one
    /// back alone.
    bool removeAllAtOnce() {
        if (gap() < Explanation::kMinGap) return false;
        std::vector<const Suspect*> removed;
        Trial control = current_;
        for (const Suspect* suspect : open_)
            if (const MaybeTrial next =
                    suspect->isOrdinary ? std::nullopt : with(control, suspect->removal)) {
                control = *next;
                removed.push_back(suspect);
            }
        if (removed.empty()) return false;
        const Trial tuned = withBestRate(control);
        const double total = gainOf(tuned);
        if (total < minGain(true)) return false;

        std::vector<MaybeTrial> putBack;
        for (std::size_t i = 0; i < removed.size(); ++i) {
            std::vector<LearningChange> changes = tuned.changes;
            changes.erase(changes.begin() + static_cast<std::ptrdiff_t>(current_.changes.size() + i));
            putBack.push_back(trialOf(std::move(changes)));
        }
        require(putBack);
        const std::size_t leads = state_.leads.size();
        const auto isNeeded = [&](const MaybeTrial& without, bool isTuning) {
            const double loss = scoreOf(tuned) - scoreOf(without);
            return std::isfinite(loss) && loss >= std::max(minGain(isTuning), total / 4);
        };
        for (std::size_t i = 0; i < removed.size(); ++i)
            if (const MaybeTrial& without = putBack[i]; without && isNeeded(without, false))
                blame(*removed[i], *without, tuned);
        if (isNeeded(control, true)) blameRate(control, tuned);
        if (state_.leads.size() == leads) return false;
        for (Lead& lead : std::span(state_.leads).subspan(leads)) lead.finding.overlaps = true;
        for (std::size_t i = 0; i < removed.size(); ++i)
            if (std::erase(open_, removed[i]) > 0) judge(*removed[i], tuned, putBack[i]);
        current_ = tuned;
        isRateTuned_ = true;
        return true;
    }

    /// What removing a suspect gains from the run as it is.
    double gainAtStart(const Suspect& suspect) const {
        return scoreOf(with(subject_.base, suspect.removal)) - scoreOf(subject_.base);
    }
    /// True if it would also have helped, as less momentum does with stale gradients.
    bool isAccomplice(const Suspect& suspect) const {
        return gainAtStart(suspect) >=
               std::max(Explanation::kMinGap, (twinScore_ - scoreOf(subject_.base)) / 3);
    }

    /// A suspect is acquitted only where the model learns with it.
    void judge(const Suspect& suspect, const MaybeTrial& without, const MaybeTrial& withIt) {
        const double cost = scoreOf(without) - scoreOf(withIt);
        const bool twinLearns = twinScore_ >= subject_.guessScore + 2 * Explanation::kMinGap;
        if (!std::isfinite(cost) || !twinLearns || scoreOf(withIt) < learningScore()) {
            if (!suspect.isOrdinary) state_.untested.push_back(suspect.name);
        } else if (cost < Explanation::kMinGap && !isAccomplice(suspect)) {
            SearchState::Acquittal& acquittal =
                state_.acquittals.emplace_back(findingOf(suspect), without.value(), withIt.value());
            // The user cannot remove some causes, such as non-IID data, and a setting may matter only with
            // them.
            const bool isHypothetical = std::ranges::any_of(
                blamed_, [](const Suspect* cause) { return cause->removal.title.empty(); });
            if (isHypothetical && !suspect.removal.title.empty())
                acquittal.removal = trialOf({suspect.removal});
        }
    }

    void acquit() {
        for (const Suspect* suspect : open_) judge(*suspect, with(current_, suspect->removal), current_);
    }

    /// The best changes that the user can choose, applied to the run itself.
    void findOffers() {
        constexpr std::size_t kMaxOffers = 3;
        if (state_.leads.empty() && gap() < Explanation::kMinGap) return;
        std::vector<MaybeTrial> trials;
        for (const LearningChange& choice : choices_) trials.push_back(trialOf({choice}));
        const MaybeTrial together = trialOf(choices_);
        trials.push_back(together);
        for (const Suspect* suspect : blamed_)
            for (const auto* remedies : {&suspect->remedies, &suspect->longShots})
                for (const LearningChange& remedy : *remedies) {
                    const bool staysAnyway = suspect->removal.title.empty();
                    trials.push_back(
                        with(staysAnyway ? together.value_or(subject_.base) : subject_.base, remedy));
                }
        for (const Suspect& suspect : subject_.suspects)
            if (!suspect.removal.title.empty() && isAccomplice(suspect))
                trials.push_back(trialOf({suspect.removal}));
        require(trials);
        trials.emplace_back(withBestRate(subject_.base));
        require(trials);

        // The change that answers the first cause keeps its place, even if another one gains more.
        std::ranges::stable_sort(trials.begin() + (choices_.empty() ? 0 : 1), trials.end(), std::greater(),
                                 [this](const MaybeTrial& trial) { return scoreOf(trial); });
        for (const MaybeTrial& trial : trials) {
            if (!trial || scoreOf(trial) < scoreOf(subject_.base) + Explanation::kMinGap) continue;
            const auto isIt = [&](const Trial& offer) { return isSameRun(offer.spec, trial->spec); };
            if (state_.offers.size() < kMaxOffers && std::ranges::none_of(state_.offers, isIt))
                state_.offers.push_back(*trial);
        }
    }

    const SearchSubject& subject_;
    const KnownRuns& results_;
    SearchState& state_;
    double twinScore_ = 0;
    Trial current_;  ///< with the changes of the leads so far
    std::vector<const Suspect*> open_, blamed_;
    std::vector<LearningChange> choices_;  ///< those of the leads' changes that the user can choose
    bool isRateTuned_ = false, hasMovedRate_ = false;
};

}  // namespace

double minGainOfCause(double gap, bool isTuning) {
    // Nearly every run gains a little from tuning. A run that matches its twin is healthy, unless the twin
    // itself is far from what the model can reach.
    constexpr double kMinTuningGain = 0.05, kMinGainWithoutGap = 0.1;
    if (gap < Explanation::kMinGap) return kMinGainWithoutGap;
    return isTuning ? kMinTuningGain : Explanation::kMinGap;
}

SearchState searchCauses(const SearchSubject& subject, const KnownRuns& results) {
    SearchState state;
    try {
        CauseSearch(subject, results, state).run();
    } catch (const AwaitsTraining&) {
        state.last.reset();
    }
    return state;
}

}  // namespace rondo
