// Ablation: what its results show.
#include <algorithm>
#include <cmath>
#include <numeric>

#include "engine/results/ablation.h"
#include "engine/results/example_question.h"
#include "engine/results/learning_curves.h"

namespace rondo {

namespace {

/// Another seed alone moves an accuracy by a point or two.
constexpr double kMinAccuracyGain = 0.03;

/// How much better one variant is than another, seed by seed.
struct AccuracyGain {
    std::vector<double> bySeed;

    double mean() const {
        return bySeed.empty()
                   ? 0
                   : std::accumulate(bySeed.begin(), bySeed.end(), 0.0) / static_cast<double>(bySeed.size());
    }
    /// True if every seed gains, and the mean stands out from their scatter.
    bool holds() const {
        constexpr double kMinDeviations = 1.5;
        if (mean() < kMinAccuracyGain || std::ranges::min(bySeed) <= 0) return false;
        double squares = 0;
        for (const double gain : bySeed) squares += (gain - mean()) * (gain - mean());
        const double deviation =
            bySeed.size() > 1 ? std::sqrt(squares / static_cast<double>(bySeed.size() - 1)) : 0;
        return mean() >= kMinDeviations * deviation || std::ranges::min(bySeed) >= 2 * kMinAccuracyGain;
    }
};

Explanation::Trend trendOfLoss(const RunOutcome& run) {
    constexpr double kNotableRatio = 1.05, kOverfitRatio = 2;
    const std::vector<LearningPoint> test = learningCurve(run, Metric::TestLoss, CurveAxis::Steps);
    if (test.size() < 3) return Explanation::Trend::Unknown;
    const auto meanOf = [&](std::size_t begin, std::size_t end) {
        double sum = 0;
        for (std::size_t i = begin; i < end; ++i) sum += test[i].y;
        return sum / static_cast<double>(end - begin);
    };
    const std::size_t part = std::max<std::size_t>(1, test.size() / 4), all = test.size();
    const double last = meanOf(all - part, all);
    if (meanOf(all - 2 * part, all - part) > kNotableRatio * last) return Explanation::Trend::StillFalling;
    // The clients' local loss says nothing about the shared model.
    const bool overfits =
        !traitsOf(run.spec).trainsLocally() && last > kOverfitRatio * run[Metric::TrainLoss].value_or(last);
    return overfits ? Explanation::Trend::Overfits : Explanation::Trend::Levelled;
}

}  // namespace

/// Reads the results of a complete plan with a number of seeds that all of them have.
class Ablation::Judge {
  public:
    Judge(const Ablation& ablation, const Plan& plan, int seeds)
        : all_(ablation),
          plan_(plan),
          seeds_(seeds),
          rated_(plan.bestRate ? all_.controlWith(*plan.bestRate) : std::nullopt) {}

    Explanation result() const {
        Explanation found;
        found.seeds = seeds_;
        found.isProvisional = seeds_ < kSeeds;
        found.untested = all_.untested_;
        found.realScore = all_.realScore_;
        found.staleness = all_.staleness_;
        for (std::size_t i = 0; i < all_.tests_.size(); ++i) judgeSuspect(i, found);
        judgeRate(found);
        std::ranges::stable_sort(found.causes, std::greater(), &Explanation::Finding::cost);
        const Variant& best = rated_ ? *rated_ : all_.control_;
        if (found.causes.empty() && gain(best, all_.run_).holds()) {
            found.jointCost = gain(best, all_.run_).mean();
            found.harmless.clear();
        }
        found.trend = trendOfLoss(*all_.resultOf(all_.run_.spec));
        listVariants(found);
        return found;
    }

  private:
    /// Without seeds if one of them has not been trained.
    AccuracyGain gain(const Variant& better, const Variant& worse) const {
        AccuracyGain gain;
        for (int seed = 0; seed < seeds_; ++seed) {
            const RunOutcome *a = all_.resultOf(better.spec, seed), *b = all_.resultOf(worse.spec, seed);
            // A run that fails, as by a planned fault, says nothing about learning.
            if (!a || !b || a->ending.state == RunState::Failed || b->ending.state == RunState::Failed)
                return {};
            gain.bySeed.push_back(all_.scoreOf(better.spec, seed) - all_.scoreOf(worse.spec, seed));
        }
        return gain;
    }

    void judgeSuspect(std::size_t index, Explanation& found) const {
        const Test& test = all_.tests_[index];
        const std::optional<Variant>& alone = plan_.added[index];
        const AccuracyGain removing = gain(test.removed, all_.run_);
        const AccuracyGain adding = alone ? gain(plan_.reference, *alone) : AccuracyGain();
        const double gap = gain(plan_.reference, all_.run_).mean();
        // An unstable run answers any change with another result, so a small part of its loss proves nothing.
        constexpr double kMinPartOfGap = 1.0 / 3;
        const bool byRemoving = removing.holds() && removing.mean() >= kMinPartOfGap * gap;
        const bool byAdding = adding.holds() && gap >= kMinAccuracyGain;
        const Suspect& suspect = test.suspect;
        Explanation::Finding finding{std::string(suspect.kind), suspect.name, suspect.isPlural};
        if (byRemoving || byAdding) {
            if (byRemoving) finding.cost = removing.mean();
            if (byAdding) finding.cost = std::max(finding.cost, std::min(adding.mean(), gap));
            return found.causes.push_back(finding);
        }
        if (removing.bySeed.empty() && adding.bySeed.empty()) return found.untested.push_back(suspect.name);
        const bool isDoubtful = (adding.mean() >= kMinAccuracyGain && gap >= kMinAccuracyGain) ||
                                removing.mean() >= std::max(kMinAccuracyGain, kMinPartOfGap * gap);
        finding.cost = std::max(0.0, isDoubtful ? std::max(adding.mean(), removing.mean()) : adding.mean());
        (isDoubtful ? found.uncertain : found.harmless).push_back(finding);
    }

    /// A suspect may need another rate than the control, so the better rate has to beat the run too.
    void judgeRate(Explanation& found) const {
        if (!rated_ || !plan_.bestRate) return;
        const AccuracyGain overControl = gain(*rated_, all_.control_), overRun = gain(*rated_, all_.run_);
        const auto onRun = withChanges(all_.run_.spec, {rateChange(*plan_.bestRate)});
        const bool helpsRun = onRun && gain({{}, *onRun}, all_.run_).holds();
        // Only another cause can hide its gain from the run, and a small one does not matter beside that.
        constexpr double kMinHiddenGain = 0.1;
        const bool isHidden = !found.causes.empty() && overControl.mean() >= kMinHiddenGain;
        if (!overControl.holds() || !overRun.holds() || !(helpsRun || isHidden)) return;
        found.rateExponent = *plan_.bestRate;
        found.causes.push_back(
            {"learning_rate", "the learning rate", false, std::min(overControl.mean(), overRun.mean())});
    }

    void listVariant(const Variant& variant, const LearningChange* change, Explanation& found) const {
        const auto isListed = [&](const Explanation::Variant& one) {
            return isSameRun(one.outcome.spec, variant.spec);
        };
        const RunOutcome* first = all_.resultOf(variant.spec);
        if (!first || std::ranges::any_of(found.variants, isListed)) return;
        Explanation::Variant& listed =
            found.variants.emplace_back(Explanation::Variant{variant.label, *first});
        for (int seed = 1; seed < seeds_; ++seed)
            if (const RunOutcome* repeat = all_.resultOf(variant.spec, seed))
                listed.outcome.repeats.push_back(*repeat);
        if (!change || change->title.empty() || !gain(variant, all_.run_).holds()) return;
        if (const auto spec = withChanges(all_.original_, {*change}))
            listed.remedy = {
                .title = change->title, .set = assignmentsBetween(all_.original_, *spec), .spec = *spec};
    }

    /// The run, each suspect's removal, the best remedies, and the control unless these come close to it.
    void listVariants(Explanation& found) const {
        constexpr std::size_t kMaxRemedies = 2;
        listVariant(all_.run_, nullptr, found);
        for (const Test& test : all_.tests_) listVariant(test.removed, &test.suspect.removal, found);
        std::vector<const Remedy*> helpful;
        for (const Remedy& remedy : plan_.remedies)
            if (gain(remedy.variant, all_.run_).holds()) helpful.push_back(&remedy);
        std::ranges::stable_sort(helpful, std::greater(),
                                 [this](const Remedy* one) { return gain(one->variant, all_.run_).mean(); });
        helpful.resize(std::min(helpful.size(), kMaxRemedies));
        for (const Remedy* remedy : helpful) listVariant(remedy->variant, &remedy->change, found);

        const bool hasBetterRate = rated_ && (found.rateExponent != 0 || found.jointCost > 0);
        const Variant& best = hasBetterRate ? *rated_ : all_.control_;
        const auto isClose = [&](const Explanation::Variant& one) {
            return gain(best, {{}, one.outcome.spec}).mean() < kMinAccuracyGain;
        };
        if (std::ranges::none_of(found.variants, isClose)) listVariant(best, nullptr, found);
        std::ranges::stable_sort(found.variants.begin() + 1, found.variants.end(), std::greater(),
                                 [](const Explanation::Variant& one) { return meanScoreOf(one.outcome); });
    }

    const Ablation& all_;
    const Plan& plan_;
    const int seeds_;
    const std::optional<Variant> rated_;  ///< the control at its best rate
};

std::optional<Explanation> Ablation::explanation() const {
    const Plan now = plan();
    if (!now.isComplete) return std::nullopt;
    return Judge(*this, now, nextRuns().empty() ? kSeeds : 1).result();
}

}  // namespace rondo
