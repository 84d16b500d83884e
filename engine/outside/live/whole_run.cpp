#include "engine/outside/live/whole_run.h"

#include <algorithm>
#include <cmath>
#include <numeric>

#include "engine/base/quantity.h"
#include "engine/base/rank_list.h"
#include "engine/estimate/longest_delay.h"
#include "engine/outside/outside_run.h"
#include "engine/outside/profiler/intervals.h"
#include "engine/outside/profiler/trace_verdict.h"

namespace rondo::live {

namespace {

using AccountSeconds = std::array<double, kAccounts>;
/// A rank's own work, in the order in which it comes in a step.
constexpr std::array kOwnAccounts{Account::Between, Account::Load, Account::Other, Account::Backward,
                                  Account::Update};

double& entryOf(AccountSeconds& seconds, Account account) {
    return seconds.at(static_cast<std::size_t>(account));
}
double entryOf(const AccountSeconds& seconds, Account account) {
    return seconds.at(static_cast<std::size_t>(account));
}
double sumOfAccounts(const AccountSeconds& seconds) {
    return std::accumulate(seconds.begin(), seconds.end(), 0.0);
}
Account largestAccount(const AccountSeconds& seconds) {
    return static_cast<Account>(std::ranges::max_element(seconds) - seconds.begin());
}
std::string accountText(Account account) {
    constexpr std::array<const char*, kAccounts> kNames{"forward pass or other code",
                                                        "data loading",
                                                        "backward pass",
                                                        "optimiser step",
                                                        "waiting",
                                                        "code between the optimiser step and the next batch",
                                                        "unobserved time"};
    return kNames.at(static_cast<std::size_t>(account));
}
std::string secondsText(double seconds) {
    return quantityText(seconds, Quantity::Time);
}

bool hasOnlySmallCalls(const RankProcess& process) {
    std::optional<std::int64_t> largest;
    for (const auto& [number, step] : process.steps)
        if (step.detail && number > kWarmUpSteps)
            for (const RecordedCall& call : step.detail->calls)
                largest = std::max(largest.value_or(0), call.bytes);
    return largest && *largest <= profiler::kMaxLatencyBoundBytes;
}

/// One step, or the steps between two that all ranks have kept.
struct Stretch {
    std::int64_t last = 0, steps = 0;
    std::vector<AccountSeconds> ranks;  ///< of Attempt::stepping

    AccountSeconds median() const {
        AccountSeconds result{};
        std::vector<double> all(ranks.size());
        for (std::size_t account = 0; account < kAccounts; ++account) {
            std::ranges::transform(ranks, all.begin(),
                                   [account](const AccountSeconds& own) { return own[account]; });
            result[account] = profiler::lowerMedian(all);
        }
        return result;
    }
};

/// Those after the warm-up. The totals of a kept step also tell those at the end of the step before it.
std::vector<Stretch> stretchesOf(const Attempt& attempt) {
    std::vector<Stretch> stretches;
    std::int64_t previous = 0;
    std::vector<Accounts> before;
    const auto advanceTo = [&](std::int64_t number, const std::vector<Accounts>& soFar) {
        if (!before.empty() && number > previous && previous >= kWarmUpSteps) {
            Stretch& stretch =
                stretches.emplace_back(Stretch{number, number - previous, {soFar.size(), AccountSeconds{}}});
            for (std::size_t rank = 0; rank < soFar.size(); ++rank)
                for (std::size_t account = 0; account < kAccounts; ++account)
                    stretch.ranks[rank][account] = static_cast<double>(std::max<Micros>(
                                                       0, soFar[rank][account] - before[rank][account])) /
                                                   kSecond;
        }
        previous = number;
        before = soFar;
    };
    for (const auto& [number, unused] : attempt.reference().steps) {
        std::vector<Accounts> atBegin, atEnd;
        for (const RankProcess* process : attempt.stepping) {
            const RecordedStep* step = process->step(number);
            if (!step || !step->totals) break;
            atEnd.push_back(step->totals->soFar);
            std::ranges::transform(step->totals->soFar, step->totals->own, atBegin.emplace_back().begin(),
                                   std::minus());
        }
        if (atEnd.size() < attempt.stepping.size() || number > attempt.steps) continue;
        advanceTo(number - 1, atBegin);
        advanceTo(number, atEnd);
    }
    return stretches;
}

/// Where some steps' time went, in seconds.
struct TimeLosses {
    double seconds = 0, steps = 0;
    std::vector<AccountSeconds> late;  ///< by rank: the time by which it held the others up
    AccountSeconds usual{};            ///< of the median rank
    AccountSeconds paused{};           ///< the part of it by which all ranks exceeded a typical step
};

class WholeRun {
  public:
    explicit WholeRun(const Attempt& attempt)
        : attempt_(attempt), onGpu_(attempt.onGpu()), stretches_(stretchesOf(attempt)) {
        // A stretch of many steps includes pauses, so single steps tell what is typical.
        Stretch singles;
        for (const Stretch& stretch : stretches_)
            if (stretch.steps == 1) singles.ranks.push_back(stretch.median());
        if (!singles.ranks.empty()) typical_ = singles.median();
    }

    bool isKnown() const { return !stretches_.empty(); }

    TimeLosses lossesIn(std::int64_t first, std::int64_t last) const {
        TimeLosses losses{.late = {attempt_.stepping.size(), AccountSeconds{}}};
        for (const Stretch& stretch : stretches_)
            if (stretch.last - stretch.steps + 1 >= first && stretch.last <= last) add(stretch, losses);
        return losses;
    }

    /// All candidates, with their costs as fractions of the time. Code that all ranks run has the kind None,
    /// because its place in the loop does not tell whether it is an overhead. Their order does not depend on
    /// `losses`.
    std::vector<Delay> delaysIn(const TimeLosses& losses) const {
        std::vector<Delay> delays;
        const auto add = [&](BottleneckKind kind, double seconds, std::string text,
                             std::optional<std::int32_t> rank = {}) {
            delays.push_back({kind, rank, seconds / losses.seconds, std::move(text)});
        };
        std::vector<double> lateness(losses.late.size());
        std::ranges::transform(losses.late, lateness.begin(), sumOfAccounts);
        const auto latest = static_cast<std::size_t>(std::ranges::max_element(lateness) - lateness.begin());
        const double jitter = profiler::lowerMedian(lateness),
                     all = std::accumulate(lateness.begin(), lateness.end(), 0.0);
        add(BottleneckKind::Worker, lateness[latest] - jitter,
            latenessText(latest, losses) + placeOf(latest, largestAccount(losses.late[latest])),
            attempt_.stepping[latest]->rank);
        add(BottleneckKind::Worker, all - (lateness[latest] - jitter),
            "The ranks wait for each other, but no single rank is always late");
        add(BottleneckKind::Data, entryOf(losses.usual, Account::Load),
            onGpu_ ? "The host waits for data loading" : "Data loading is the largest overhead");
        AccountSeconds paused = losses.paused;
        entryOf(paused, Account::Load) = 0;
        entryOf(paused, Account::Between) =
            onGpu_ ? entryOf(paused, Account::Between) : entryOf(losses.usual, Account::Between);
        add(BottleneckKind::None, sumOfAccounts(paused), sharedPauseText(largestAccount(paused)));
        const double waiting = entryOf(losses.usual, Account::Wait) - (losses.late.size() > 2 ? all : 0);
        add(hasOnlySmallCalls(attempt_.reference()) ? BottleneckKind::Latency : BottleneckKind::Link,
            onGpu_ ? 0 : std::max(0.0, waiting),
            "All ranks wait in their calls, for transfers or in a pipeline bubble");
        return delays;
    }

    /// One of delaysIn(), in words that blame nothing: a GPU may work through its queue while its host waits.
    std::string hostWaitText(const Delay& delay, const TimeLosses& losses) const {
        const std::string fraction = formatPercent(delay.stepSeconds) + " of the time";
        if (delay.rank) {
            const auto rank = static_cast<std::size_t>(
                std::ranges::find(attempt_.stepping, *delay.rank, &RankProcess::rank) -
                attempt_.stepping.begin());
            const Account account = largestAccount(losses.late[rank]);
            return rankOnHost(rank) + " waits longer than the others in its " + accountText(account) +
                   placeOf(rank, account) + ", for " + fraction + '.';
        }
        if (delay.kind == BottleneckKind::Data)
            return "The host waits for data loading for " + fraction + '.';
        return "The host waits in some of the steps, for " + fraction +
               ", as it does when it reads a value from the GPU.";
    }

    /// Adds the rank and the phase that made a step slow, if the totals tell.
    void explain(JobPause& pause) const {
        const TimeLosses losses =
            lossesIn(pause.step - attempt_.stepsBefore, pause.step - attempt_.stepsBefore);
        const auto latest = std::ranges::max_element(losses.late, {}, sumOfAccounts);
        const double excess = losses.seconds - sumOfAccounts(typical_);
        if (!(excess > 0)) return;
        if (2 * sumOfAccounts(*latest) > excess) {
            pause.rank = attempt_.stepping[static_cast<std::size_t>(latest - losses.late.begin())]->rank;
            pause.phase = accountText(largestAccount(*latest));
        } else if (2 * sumOfAccounts(losses.paused) > excess && !hidesCause(largestAccount(losses.paused))) {
            pause.phase = accountText(largestAccount(losses.paused));
        }
    }

  private:
    /// A GPU's host waits for other ranks wherever it synchronises, so a rank can be blamed only for what
    /// comes before that in a step: for its loading, and for a pause before its batch that no earlier pause
    /// explains.
    bool isOwn(Account account, const Stretch& stretch) const {
        if (!onGpu_ || account == Account::Load) return true;
        if (account != Account::Between || stretch.steps > 1 || &stretch == stretches_.data()) return false;
        const Stretch& before = (&stretch)[-1];
        const double usual = static_cast<double>(before.steps) * sumOfAccounts(typical_),
                     limit = usual + sumOfAccounts(typical_);
        const auto wasSlow = [&](const AccountSeconds& own) { return sumOfAccounts(own) > limit; };
        const auto isSlow = [&](const AccountSeconds& own) {
            return entryOf(own, account) > 2 * sumOfAccounts(typical_);
        };
        return std::ranges::none_of(before.ranks, wasSlow) && std::ranges::any_of(stretch.ranks, isSlow);
    }

    void add(const Stretch& stretch, TimeLosses& losses) const {
        const AccountSeconds median = stretch.median();
        const auto steps = static_cast<double>(stretch.steps);
        losses.seconds += sumOfAccounts(stretch.ranks.front());
        losses.steps += steps;
        std::vector<AccountSeconds> excess(stretch.ranks.size());
        for (const Account account : kOwnAccounts)
            for (std::size_t rank = 0, count = isOwn(account, stretch) ? excess.size() : 0; rank < count;
                 ++rank)
                entryOf(excess[rank], account) =
                    entryOf(stretch.ranks[rank], account) - entryOf(median, account);
        const auto latest = std::ranges::max_element(excess, {}, sumOfAccounts);
        const double lateness = std::max(0.0, sumOfAccounts(*latest));
        entryOf(losses.late[static_cast<std::size_t>(latest - excess.begin())], largestAccount(*latest)) +=
            lateness;
        std::ranges::transform(losses.usual, median, losses.usual.begin(), std::plus());

        AccountSeconds beyond{};
        for (const Account account : kOwnAccounts)
            entryOf(beyond, account) =
                std::max(0.0, entryOf(median, account) - steps * entryOf(typical_, account));
        // On a GPU, the others' waiting for a late rank looks like their own work.
        const double unexplained =
            onGpu_ ? sumOfAccounts(stretch.ranks.front()) - steps * sumOfAccounts(typical_) - lateness
                   : sumOfAccounts(beyond);
        if (unexplained > sumOfAccounts(typical_) * std::max(1.0, steps / 10))
            entryOf(losses.paused, largestAccount(beyond)) += unexplained;
    }

    std::string rankOnHost(std::size_t rank) const {
        const RankProcess& process = *attempt_.stepping[rank];
        const bool hasOtherHosts =
            std::ranges::any_of(attempt_.ranks, [&](auto* other) { return other->host != process.host; });
        return "Rank " + std::to_string(process.rank) + (hasOtherHosts ? " on host " + process.host : "");
    }

    bool hidesCause(Account account) const {
        return onGpu_ && account != Account::Load && attempt_.stepping.size() > 1;
    }

    std::string sharedPauseText(Account account) const {
        if (hidesCause(account))
            return "Some steps take far longer than the others, but a GPU's host does not show which rank "
                   "causes that";
        return (account == Account::Between ? "Much of the time goes to the "
                                            : "Some steps take far longer than the others, in their ") +
               accountText(account) + placeOf(0, account);
    }

    /// The source line at which a rank spends its extra time in this account.
    std::string placeOf(std::size_t rank, Account account) const {
        const RankProcess& process = *attempt_.stepping[rank];
        const bool isBetween = account == Account::Between;
        std::map<Micros, Micros> beginByEnd;
        for (const auto& [number, step] : process.steps) {
            if (number <= kWarmUpSteps || !step.totals) continue;
            const Micros own = step.totals->own.at(static_cast<std::size_t>(account));
            if (isBetween)
                beginByEnd[step.begin + own] = step.begin;
            else if (static_cast<double>(own) / kSecond > 2 * entryOf(typical_, account))
                beginByEnd[step.end] = step.begin;
        }
        const RankPhase phase = isBetween ? RankPhase::Other : static_cast<RankPhase>(account);
        return process.usualPlace([&](const Sighting& one) {
            const auto interval = beginByEnd.upper_bound(one.at);
            return one.phase == phase && interval != beginByEnd.end() && interval->second <= one.at;
        });
    }

    /// A rank is a straggler if its lateness in the median step explains much of its cost.
    std::string latenessText(std::size_t rank, const TimeLosses& losses) const {
        const Account account = largestAccount(losses.late[rank]);
        const double total = entryOf(losses.late[rank], account);
        std::vector<double> inSingleSteps{0};
        std::pair<double, std::int64_t> longest;
        for (const Stretch& stretch : stretches_) {
            if (stretch.steps > 1) continue;
            inSingleSteps.push_back(entryOf(stretch.ranks[rank], account) -
                                    entryOf(stretch.median(), account));
            longest = std::max(longest, {inSingleSteps.back(), stretch.last});
        }
        const std::string phase = ": its " + accountText(account) + " takes ";
        if (2 * profiler::lowerMedian(inSingleSteps) * losses.steps > total)
            return rankOnHost(rank) + " is a straggler" + phase + secondsText(total / losses.steps) +
                   " longer per step";
        const std::string step = "step " + groupedDigits(attempt_.numberOf(longest.second));
        if (longest.first > 0.8 * total)
            return rankOnHost(rank) + " stalls in " + step + phase + secondsText(longest.first) + " longer";
        return rankOnHost(rank) + " stalls in some steps" + phase + secondsText(total) +
               " longer in total, and up to " + secondsText(longest.first) + " in " + step;
    }

    const Attempt& attempt_;
    const bool onGpu_;
    const std::vector<Stretch> stretches_;
    AccountSeconds typical_{};
};

bool areAlike(const std::vector<Delay>& whole, const std::vector<Delay>& part) {
    constexpr double kMaxDifference = 0.08;
    return std::ranges::equal(whole, part, [](const Delay& a, const Delay& b) {
        const bool matters = a.stepSeconds >= thresholdOf(a);
        return std::abs(a.stepSeconds - b.stepSeconds) < kMaxDifference &&
               (!matters || (a.rank == b.rank && b.stepSeconds >= thresholdOf(b)));
    });
}

/// Released records have no totals, so they show only that the timed steps are not typical.
void doubtAllClear(const Attempt& attempt, const OutsideReport& details, Report& report) {
    constexpr double kMaxRatio = 1.25;
    const RecordedStep *first = attempt.reference().step(kWarmUpSteps),
                       *last = attempt.reference().step(attempt.steps);
    if (!first || !last || details.analysedSteps.empty() || report.bottleneck.kind != BottleneckKind::None)
        return;
    const double mean = static_cast<double>(last->end - first->end) / kSecond /
                        static_cast<double>(attempt.steps - kWarmUpSteps);
    if (attempt.steps > kWarmUpSteps && mean > kMaxRatio * details.stepSeconds)
        report.bottleneck = {.cause = "The records do not decide what limits this job: its steps take " +
                                      secondsText(mean) + " on average, but the timed ones only " +
                                      secondsText(details.stepSeconds) + '.'};
}

}  // namespace

void judgeWholeRun(const Attempt& attempt, OutsideReport& details, Report& report) {
    constexpr double kMaxUnseen = 0.2;
    const WholeRun run(attempt);
    if (attempt.blindRank()) return;
    const TimeLosses whole = run.lossesIn(1, attempt.steps);
    if (!run.isKnown() || !(whole.seconds > 0)) return doubtAllClear(attempt, details, report);
    const std::vector<Delay> delays = run.delaysIn(whole);
    const std::vector<std::int64_t>& timed = details.analysedSteps;
    const Delay& largest = *std::ranges::max_element(delays, {}, [](const Delay& one) {
        return std::tuple(one.stepSeconds >= thresholdOf(one), one.kind != BottleneckKind::None,
                          one.stepSeconds);
    });
    const bool matters = largest.stepSeconds >= thresholdOf(largest);
    // Timed steps count a pause of all ranks as their computation.
    const bool isMissed =
        matters && largest.kind == BottleneckKind::None && report.bottleneck.kind == BottleneckKind::None;
    if (!timed.empty() && !isMissed)
        if (const TimeLosses part =
                run.lossesIn(timed.front() - attempt.stepsBefore, timed.back() - attempt.stepsBefore);
            part.seconds > 0 && areAlike(delays, run.delaysIn(part)))
            return;
    if (!matters && attempt.onGpu()) return;
    if (attempt.onGpu() && timed.empty()) {
        report.bottleneck.cost = run.hostWaitText(largest, whole);
        return;
    }
    const double computing = (entryOf(whole.usual, Account::Other) + entryOf(whole.usual, Account::Backward) +
                              entryOf(whole.usual, Account::Update) - entryOf(whole.paused, Account::Other)) /
                             whole.seconds;
    const double unseen = entryOf(whole.usual, Account::Unseen) / whole.seconds;
    if (!matters && unseen > kMaxUnseen) return doubtAllClear(attempt, details, report);

    Bottleneck verdict = matters ? bottleneckFor(largest, {.waiting = 1})
                                 : bottleneckFor({}, {.compute = computing, .waiting = 1 - computing});
    if (attempt.onGpu())
        verdict.remark =
            "These are the host's times, during which the GPU may be busy. Profile such a step to find out.";
    else if (matters && largest.kind == BottleneckKind::None)
        verdict.remark = "The records cannot tell whether that is useful work or a pause.";
    const Bottleneck& own = report.bottleneck;
    // Only timed steps tell which calls take the time.
    if (verdict.kind == BottleneckKind::Link && own.kind == BottleneckKind::Latency) verdict.kind = own.kind;
    if (!timed.empty() && own.kind != BottleneckKind::None &&
        (own.kind != verdict.kind || own.rank != verdict.rank))
        report.notices.push_back("In steps " + groupedDigits(timed.front()) + "–" +
                                 groupedDigits(timed.back()) + " alone: " + own.text());
    if (!timed.empty())
        verdict.remark +=
            (verdict.remark.empty() ? "" : " ") +
            ("The verdict covers all steps, which take " + secondsText(whole.seconds / whole.steps)) +
            " on average.";
    details.remedies.clear();
    if (verdict.rank) details.latestRank = verdict.rank;
    report.bottleneck = std::move(verdict);
}

double medianStepSeconds(const Attempt& attempt) {
    std::vector<Micros> lengths;
    for (const auto& [number, step] : attempt.reference().steps)
        if (number > kWarmUpSteps && number <= attempt.steps) lengths.push_back(step.length());
    return lengths.empty() ? 0 : static_cast<double>(profiler::lowerMedian(lengths)) / kSecond;
}

std::vector<JobPause> pausesOf(const Attempt& attempt) {
    constexpr std::size_t kMaxPauses = 16;
    const double threshold = 3 * medianStepSeconds(attempt) + 0.1;
    std::vector<JobPause> pauses;
    for (const auto& [number, step] : attempt.reference().steps)
        if (const double seconds = static_cast<double>(step.length()) / kSecond;
            number > kWarmUpSteps && number <= attempt.steps && seconds >= threshold)
            pauses.push_back({attempt.numberOf(number), seconds, {}, {}});
    std::ranges::stable_sort(pauses, std::greater(), &JobPause::seconds);
    pauses.resize(std::min(pauses.size(), kMaxPauses));
    if (pauses.empty() || attempt.blindRank()) return pauses;
    const WholeRun run(attempt);
    for (JobPause& pause : pauses) run.explain(pause);
    return pauses;
}

}  // namespace rondo::live
