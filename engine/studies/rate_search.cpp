#include "engine/studies/rate_search.h"

#include <algorithm>
#include <cmath>
#include <map>

#include "engine/model/learning_rates.h"
#include "engine/results/suspects/learning_change.h"
#include "engine/settings/run_spec_json.h"

namespace rondo {

namespace {

/// What one rate has achieved. A rung is its power of two.
struct RungResult {
    static constexpr double kBroken = -HUGE_VAL;
    double merit = kBroken;  ///< higher is better; counts and losses are compared by their ratio
    double loss = HUGE_VAL;
    bool failsAnyway = false;  ///< for a reason that has nothing to do with the rate

    static RungResult of(const RunOutcome& run, Metric metric) {
        constexpr double kMissedTarget = -100;
        if (run.ending.diverged) return {};
        if (run.ending.state == RunState::Failed) return {.failsAnyway = true};
        // The steps do not depend on how busy this computer is.
        metric = metric == Metric::SecondsToTarget ? Metric::StepsToTarget
                                                   : counterpartOf(metric, run.judgedScore());
        const double loss = run[Metric::TestLoss].value_or(HUGE_VAL);
        const std::optional<double> value = run[metric];
        if (!value) return {kMissedTarget + std::max(0.0, run[run.judgedScore()].value_or(0)), loss};
        if (infoOf(metric).better == MetricInfo::Better::Higher) return {*value, loss};
        return {-std::log(std::max(*value, std::numeric_limits<double>::min())), loss};
    }
};

class RateLadder {
  public:
    RateLadder(const RunSpec& spec, Metric metric, std::int64_t seed, const KnownRuns& known)
        : spec_(spec), metric_(metric), seed_(seed), known_(known) {}

    RateSearch search() {
        bool isComplete = tryRungs({0, -kStride, kStride});
        while (isComplete) {
            std::vector<int> next;
            if (goesOnFrom(tried_.begin()->first, -kStride)) next.push_back(tried_.begin()->first - kStride);
            if (goesOnFrom(tried_.rbegin()->first, kStride)) next.push_back(tried_.rbegin()->first + kStride);
            if (next.empty()) break;
            isComplete = tryRungs(next);
        }
        if (isComplete && hasResult() && !isPerfect()) tryRungs({bestRung() - 1, bestRung() + 1});
        return {std::move(missing_), rateAt(bestRung()), hasResult()};
    }

  private:
    static constexpr int kStride = 2;

    double rateAt(int rung) const {
        return rung == 0 ? configuredRate(spec_) : toDigits(std::ldexp(configuredRate(spec_), rung), 2);
    }

    /// False if one of them has yet to be trained.
    bool tryRungs(const std::vector<int>& rungs) {
        for (const int rung : rungs) {
            RunSpec spec = withTunedRate(spec_, rateAt(rung));
            spec.seed = seed_;
            if (const RunOutcome* run = known_.of(spec, RunPurpose::Tuning))
                tried_[rung] = RungResult::of(*run, metric_);
            else if (runSpecFrom(toStandardJson(spec)))
                missing_.push_back({std::move(spec), RunPurpose::Tuning});
            else
                tried_[rung] = {};
        }
        return missing_.empty();
    }

    /// The scores are noisy, so a rate has to gain more the further it is from the user's. So does one whose
    /// double fails, because with another seed it may fail too.
    int bestRung() const {
        constexpr double kCostOfRung = 0.0025, kCostOfEdge = 0.02, kCollapse = 0.1;
        const auto worth = [this](const auto& one) {
            const auto doubled = tried_.find(one.first + 1);
            const bool isAtEdge =
                doubled != tried_.end() && doubled->second.merit < one.second.merit - kCollapse;
            return one.second.merit - kCostOfRung * std::abs(one.first) - (isAtEdge ? kCostOfEdge : 0);
        };
        return hasResult() ? std::ranges::max_element(tried_, {}, worth)->first : 0;
    }
    bool hasResult() const {
        return std::ranges::any_of(tried_,
                                   [](const auto& one) { return one.second.merit > RungResult::kBroken; });
    }
    bool isPerfect() const {
        constexpr double kPerfect = 0.995;
        return hasResult() && isScore(metric_) && tried_.at(bestRung()).merit >= kPerfect;
    }

    bool goesOnFrom(int end, int stride) const {
        constexpr double kMinRate = 1e-8, kMaxRate = 1e3, kClearLoss = 0.03;
        const RungResult& last = tried_.at(end);
        const double next = rateAt(end + stride);
        if (isPerfect() || last.failsAnyway || (stride < 0 ? next < kMinRate : next > kMaxRate)) return false;
        if (last.merit == RungResult::kBroken) return stride < 0 && !hasResult();
        const bool hasLowestLoss =
            std::isfinite(last.loss) &&
            std::ranges::all_of(tried_, [&](const auto& one) { return last.loss <= one.second.loss; });
        return hasLowestLoss || last.merit > tried_.at(bestRung()).merit - kClearLoss;
    }

    const RunSpec& spec_;
    const Metric metric_;
    const std::int64_t seed_;
    const KnownRuns& known_;
    std::map<int, RungResult> tried_;
    std::vector<RunOrder> missing_;
};

}  // namespace

RateSearch searchRate(const RunSpec& spec, Metric metric, std::int64_t seed, const KnownRuns& known) {
    return RateLadder(spec, metric, seed, known).search();
}

std::int64_t tuningSeedOf(const RunSpec& spec) {
    constexpr int kBeyondAllRepeats = 1000;
    return repeatOf(spec, kBeyondAllRepeats).seed;
}

RunSpec withTunedRate(const RunSpec& spec, double rate) {
    return rate == configuredRate(spec) ? spec : withRate(spec, rate, 2);
}

}  // namespace rondo
