#include "engine/outside/profiler/trace_verdict.h"

#include <map>

#include "engine/base/plain_words.h"
#include "engine/base/quantity.h"
#include "engine/base/rank_list.h"
#include "engine/estimate/longest_delay.h"
#include "engine/outside/outside_run.h"
#include "engine/outside/profiler/match_calls.h"

namespace rondo::profiler {

namespace {

/// Costs and shares are fractions of the steps' time.
class TraceDiagnosis {
  public:
    explicit TraceDiagnosis(const JobModel& model)
        : model_(model),
          job_(model.job),
          onGpu_(job_.ranks.front().onGpu),
          isPipeline_(isPipeline(job_)),
          byStep_(model.steps.size()) {
        for (std::size_t rank = 0; rank < job_.ranks.size(); ++rank) {
            const std::vector<Interval> periods = job_.ranks[rank].periods();
            for (std::size_t step = 0; step < periods.size(); ++step) {
                const ByUse& own = model.uses[rank].device.steps[step];
                for (ByUse* sum : {&all_, &byStep_[step]})
                    std::ranges::transform(*sum, own, sum->begin(), std::plus());
                seconds_ += toSeconds(periods[step].length()) - own.of(Use::Starting);
            }
            // A stage that finishes early would have waited in the step after the trace.
            if (!isPipeline_ || job_.matches.empty() || periods.size() != byStep_.size()) continue;
            const double early = std::max(0.0, meanSeconds(model.steps) - meanSeconds(periods)) *
                                 static_cast<double>(periods.size());
            all_.of(Use::Waiting) += early;
            seconds_ += early;
        }
    }

    TraceVerdict result() const {
        if (job_.ranks.front().hasUnreadDevice || (!onGpu_ && job_.ranks.front().lacksKernels))
            return {{.cause =
                         "The trace does not decide what limits this job, because Rondo finds no kernels "
                         "of its accelerator in Kineto's format.",
                     .remark = "The times are those of the CPU alone."}};
        if (!(seconds_ > 0)) return {bottleneckFor({}, {})};
        const Cause late = straggler(), link = transfers();
        std::vector<Cause> causes{late, link, unmatchedCalls(), loading(), copies(), host(), unrecorded()};
        // A straggler also causes the waiting of the others, and widens a pipeline's bubble.
        if (!late.matters()) causes.push_back(waiting(causes));
        const auto weightOf = [&](const Cause& one) {
            // Removing all loading would also remove a straggler's. Of two equal gains, the more visible
            // cause wins.
            const double explained =
                late.matters() && !one.delay.rank && one.use == late.use ? late.cost() : 0;
            return one.matters() ? one.cost() - explained + (one.delay.rank ? 0.02 : 0.02 * shareOf(one.use))
                                 : -1;
        };
        const Cause& largest = *std::ranges::max_element(causes, {}, weightOf);
        if (!largest.matters()) return {withoutCause(link, late)};
        Bottleneck verdict = bottleneckFor(largest.delay, split(), largest.isPlural);
        std::string remarks = largest.remark;
        if (verdict.kind != BottleneckKind::Worker && largest.use != Use::Unmatched &&
            largest.cost() > shareOf(largest.use) + 0.05 && !job_.matches.empty())
            verdict.cost += " Its cost includes the waiting that it causes on other ranks.";
        if (!verdict.rank) remarks += concentrationOf(largest.use) + latestArrival(largest);
        if (!remarks.empty()) verdict.remark = remarks.substr(1);
        return {verdict, largest.use == Use::Host};
    }

  private:
    struct Cause {
        Delay delay;
        Use use = Use::OtherCompute;
        std::string remark = {};  ///< further sentences, each after a space
        bool isPlural = false;

        double cost() const { return delay.stepSeconds; }
        bool matters() const { return cost() >= thresholdOf(delay); }
    };

    double shareOf(Use use) const { return all_.of(use) / seconds_; }
    TimeSplit split() const {
        const double computing = all_.sumBefore(Use::Loading) / seconds_;
        return {.compute = computing, .waiting = 1 - computing};
    }
    static std::string duration(double seconds) { return quantityText(seconds, Quantity::Time); }

    /// "step 5 of 10" or "2 of 10 steps"
    std::string stepsText(const std::vector<std::size_t>& steps) const {
        if (job_.isWatched && steps.size() == 1)
            return "step " + groupedDigits(job_.ranks.front().steps[steps.front()].number);
        const std::string ofAll = " of " + std::to_string(byStep_.size());
        return steps.size() == 1 ? "step " + std::to_string(steps.front() + 1) + ofAll
                                 : std::to_string(steps.size()) + ofAll + " steps";
    }

    std::string concentrationOf(Use use) const {
        std::vector<double> seconds(byStep_.size());
        std::ranges::transform(byStep_, seconds.begin(), [use](const ByUse& step) { return step.of(use); });
        const std::vector<std::size_t> steps = costliestSteps(seconds);
        double sum = 0;
        for (const std::size_t step : steps) sum += seconds[step];
        if (2 * steps.size() > seconds.size() || 2 * sum < all_.of(use)) return {};
        return " Most of it occurs in " + stepsText(steps) + '.';
    }

    std::string latestArrival(const Cause& cause) const {
        const auto latest = latestArrivalIn(job_);
        if (!latest || latest->fraction <= 0.5 || isPipeline_ || cause.use == Use::Unrecorded ||
            shareOf(Use::Waiting) + shareOf(Use::Starting) < 0.1)
            return {};
        return " Rank " + std::to_string(latest->rank.value) + " arrives last, and causes " +
               formatPercent(latest->fraction) + " of the waiting at calls.";
    }

    Bottleneck withoutCause(const Cause& link, const Cause& late) const {
        Bottleneck verdict = bottleneckFor({}, split());
        if (shareOf(Use::Transfer) >= thresholdOf(link.delay))
            verdict.cost = "Exposed transfers take " + formatPercent(shareOf(Use::Transfer)) +
                           ", but removing them would gain only " + formatPercent(link.cost()) +
                           ", because other work would then set the pace.";
        else if (2 * late.cost() >= thresholdOf(late.delay))
            verdict.remark = "Waiting for slower ranks, above all rank " + std::to_string(*late.delay.rank) +
                             ", costs " + formatPercent(late.cost()) + '.';
        else if (const std::vector<std::int32_t> early = ranksThatWaitMuch(); !early.empty() && !isPipeline_)
            verdict.cause = "The trace does not decide why " + rankListText(early) +
                            (early.size() > 1 ? " wait" : " waits") +
                            " for over a tenth of the time: either most other ranks are slow, or they have "
                            "more work. Compare their kernels.";
        return verdict;
    }

    /// Empty unless they are a minority, and the others hardly wait.
    std::vector<std::int32_t> ranksThatWaitMuch() const {
        std::vector<std::int32_t> ranks;
        double theirs = 0;
        for (std::size_t rank = 0; rank < job_.ranks.size(); ++rank) {
            double waiting = 0;
            for (const ByUse& step : model_.uses[rank].device.steps) waiting += step.of(Use::Waiting);
            if (10 * waiting * static_cast<double>(job_.ranks.size()) < seconds_) continue;
            ranks.push_back(job_.ranks[rank].rank().value);
            theirs += waiting;
        }
        if (2 * ranks.size() >= job_.ranks.size() || theirs < 0.75 * all_.of(Use::Waiting)) ranks.clear();
        return ranks;
    }

    /// Slow ranks are stragglers if making only them as fast as the median has much of the gain.
    Cause straggler() const {
        if (job_.matches.empty()) return {};
        const double all = model_.gainOf({.noStraggler = true});
        Cause best;
        for (const Suspects& suspects : suspectsIn(model_.deviceExcess)) {
            const double own = model_.gainOf({.noStraggler = true, .stragglers = suspects.ranks});
            if (own >= 0.3 * all && own > 1.25 * best.cost())
                best = blame(suspects, own >= 0.75 * all ? all : own);
        }
        if (all > best.cost())
            best.remark += " With other ranks that are late, the cost is " + formatPercent(all) + '.';
        return best;
    }

    Cause blame(const Suspects& suspects, double cost) const {
        const ByUse excess = extraSecondsOf(model_.uses, suspects.ranks, suspects.steps);
        std::vector<std::int32_t> ranks(suspects.ranks.size());
        std::ranges::transform(suspects.ranks, ranks.begin(),
                               [this](std::size_t rank) { return job_.ranks[rank].rank().value; });
        auto use =
            static_cast<Use>(std::max_element(excess.begin(), excess.begin() + kOwnUses) - excess.begin());
        if (job_.isWatched && use == Use::Host) return {};  // Its gaps are waits, not work.
        double seconds = excess.of(use);
        // A slow GPU is slow in every phase.
        if (use < Use::Loading && seconds < 0.8 * excess.sumBefore(Use::Loading)) {
            use = Use::OtherCompute;
            seconds = excess.sumBefore(Use::Loading);
        }
        const std::array<const char*, kOwnUses> names{
            job_.isWatched ? "forward pass or other code" : "forward pass",
            "backward pass",
            "optimiser step",
            job_.isWatched ? "own code" : "computation",
            "data loading",
            "copying of memory",
            onGpu_ ? "work on the CPU" : "Python code",
            "unrecorded time on the GPU"};
        const bool isPlural = ranks.size() > 1, isSteady = 3 * suspects.steps.size() > 2 * byStep_.size() &&
                                                           (byStep_.size() > 1 || !job_.isWatched);
        std::string text = 'R' + rankListText(ranks).substr(1) + hostOf(suspects);
        text += isSteady ? (isPlural ? " are stragglers" : " is a straggler")
                         : (isPlural ? " stall " : " stalls ") +
                               std::string(job_.isWatched ? "in " : "only in ") + stepsText(suspects.steps);
        text += std::string(isPlural ? ": their " : ": its ") + names.at(static_cast<std::size_t>(use)) +
                (use == Use::Host ? blockOf(suspects.slowest) : "") + " takes " +
                duration(seconds / static_cast<double>(ranks.size() *
                                                       (isSteady ? byStep_.size() : suspects.steps.size()))) +
                (isSteady ? " longer per step" : " longer");
        return {{BottleneckKind::Worker, job_.ranks[suspects.slowest].rank().value, cost, text},
                use,
                isPipeline_ && use < Use::Loading && isSteady
                    ? " In a pipeline, the cause may also be a stage with more work."
                    : "",
                isPlural};
    }

    /// " on host a", if the job has other hosts too.
    std::string hostOf(const Suspects& suspects) const {
        constexpr std::size_t kMaxBytes = 64;
        const std::string& host = job_.ranks[suspects.slowest].header.host;
        const auto isThere = [&](const RankTrace& trace) { return trace.header.host == host; };
        const bool isShared =
            std::ranges::all_of(suspects.ranks, [&](std::size_t rank) { return isThere(job_.ranks[rank]); });
        return host.empty() || !isShared || std::ranges::all_of(job_.ranks, isThere)
                   ? ""
                   : " on host " + plainWords(host, kMaxBytes);
    }

    /// " (save_checkpoint)", if the GPU mostly waits for one annotated block.
    std::string blockOf(std::size_t rank) const {
        std::map<NameId, Time> byName;
        Time total = 0;
        for (const Segment& segment : model_.uses[rank].device.segments) {
            if (segment.use != Use::Host) continue;
            total += segment.length();
            if (segment.event) byName[segment.event->name] += segment.length();
        }
        for (const auto& [name, time] : byName)
            if (4 * time > 3 * total) return " (" + job_.names.shown(name) + ')';
        return {};
    }

    /// Latency, if most of this time is in barriers and small calls.
    BottleneckKind limitOfCalls(Use use) const {
        Time small = 0;
        for (const TimeUse& rank : model_.uses)
            for (const Segment& segment : rank.device.segments) {
                if (segment.use != use || !segment.event) continue;
                const auto& call = static_cast<const Comm&>(*segment.event);
                if (call.kind == CommKind::Barrier || (call.bytes > 0 && call.bytes <= kMaxLatencyBoundBytes))
                    small += segment.length();
            }
        return 2 * toSeconds(small) > all_.of(use) ? BottleneckKind::Latency : BottleneckKind::Link;
    }

    Cause transfers() const {
        const BottleneckKind kind = limitOfCalls(Use::Transfer);
        const bool isClear = shareOf(Use::Transfer) > 10 * shareOf(Use::Unmatched);
        return {{kind,
                 {},
                 isClear ? model_.gainOf({.noTransfers = true}) : shareOf(Use::Transfer),
                 "Communication is exposed: computation does not hide the transfers"},
                Use::Transfer,
                kind == BottleneckKind::Latency
                    ? " Most of it is in small calls, so fewer calls would help more than bandwidth."
                    : ""};
    }

    Cause unmatchedCalls() const {
        if (shareOf(Use::Unmatched) < 0.25 * shareOf(Use::Transfer)) return {};
        Time inMessages = 0;
        for (const TimeUse& use : model_.uses)
            for (const Segment& segment : use.device.segments)
                if (segment.use == Use::Unmatched &&
                    isPointToPoint(static_cast<const Comm*>(segment.event)->kind))
                    inMessages += segment.length();
        const bool mayBeBubble = isPipeline_ && 2 * toSeconds(inMessages) > all_.of(Use::Unmatched);
        return {{mayBeBubble ? BottleneckKind::Bubble : limitOfCalls(Use::Unmatched),
                 {},
                 shareOf(Use::Unmatched) + shareOf(Use::Transfer),
                 mayBeBubble ? "Sends and receives are exposed, but the trace cannot tell whether that is "
                               "the pipeline bubble, a straggler or slow links"
                             : "Communication is exposed, but the trace cannot tell whether that is transfer "
                               "or waiting for other ranks"},
                Use::Unmatched,
                job_.isWatched ? " Some ranks' records lack these calls."
                : job_.lacksRanks() || job_.ranks.size() == 1
                    ? " Profile every rank to decide."
                    : " To decide, record the calls' groups and peers."};
    }

    /// A cause that gains more than its own time does so because others wait for it.
    Cause waiting(const std::vector<Cause>& others) const {
        double cost = shareOf(Use::Waiting);
        for (const Cause& other : others)
            if (!other.delay.rank && other.use != Use::Unmatched)
                cost -= std::max(0.0, other.cost() - shareOf(other.use));
        if (isPipeline_)
            return {{BottleneckKind::Bubble,
                     {},
                     cost,
                     "The pipeline bubble is the largest overhead: stages wait in sends and receives"},
                    Use::Waiting};
        if (job_.anyCall([](const Comm& comm) { return isPointToPoint(comm.kind) && comm.messages.empty(); }))
            return {{BottleneckKind::Bubble,
                     {},
                     cost,
                     "The ranks wait for each other, probably in a pipeline bubble"},
                    Use::Waiting,
                    " The trace cannot tell, because their messages name no peers."};
        Cause turns{{BottleneckKind::Worker,
                     {},
                     job_.matches.empty() ? 0 : model_.gainOf({.noStraggler = true}),
                     "The ranks wait for each other, but no single rank is always late"},
                    Use::Waiting};
        if (turns.matters()) return turns;
        return {{BottleneckKind::Worker,
                 {},
                 cost,
                 "The ranks wait for each other, but the trace does not decide why"},
                Use::Waiting,
                " Making all of them as fast as the median rank would gain only " +
                    formatPercent(turns.cost()) + ", so compare their kernels within a step."};
    }

    Cause loading() const {
        const double gain = all_.of(Use::Loading) > 0 ? model_.gainOf({.noLoading = true}) : 0;
        return {{BottleneckKind::Data,
                 {},
                 gain,
                 onGpu_ ? "The GPU waits for data loading" : "Data loading is the largest overhead"},
                Use::Loading};
    }

    Cause copies() const {
        return {{BottleneckKind::Data, {}, shareOf(Use::Copying), "The GPU waits for memory copies"},
                Use::Copying};
    }

    Cause host() const {
        if (job_.isWatched)
            return {{BottleneckKind::None,
                     {},
                     shareOf(Use::Host),
                     "The records do not decide: the ranks wait for calls that were not timed"},
                    Use::Host};
        std::string text = !onGpu_ ? "Code outside PyTorch's operators is the largest overhead"
                           : job_.ranks.size() > 1 ? "The GPUs wait for the CPU"
                                                   : "The GPU waits for the CPU";
        if (onGpu_ && concentrationOf(Use::Host).empty())
            text += (job_.ranks.size() > 1 ? ", and each computes for only " : ", and computes for only ") +
                    duration(all_.sumBefore(Use::Loading) /
                             static_cast<double>(job_.ranks.size() * byStep_.size())) +
                    " per step";
        else
            text += blockOf(0);
        // A replay cannot tell what the CPU costs beside work that it does not know.
        const bool isClear = shareOf(Use::Host) > shareOf(Use::Unrecorded);
        return {{BottleneckKind::Cpu,
                 {},
                 isClear ? model_.gainOf({.noCpuOverhead = true}) : shareOf(Use::Host),
                 text},
                Use::Host};
    }

    Cause unrecorded() const {
        return {{BottleneckKind::None,
                 {},
                 shareOf(Use::Unrecorded),
                 "The trace does not decide: the GPU has been given work, but shows none"},
                Use::Unrecorded,
                " Kernels are missing, or another process uses the GPU. Record a few whole steps after a "
                "warm-up."};
    }

    const JobModel& model_;
    const TracedJob& job_;
    const bool onGpu_, isPipeline_;
    // These are sums over the ranks.
    ByUse all_{};
    std::vector<ByUse> byStep_;
    double seconds_ = 0;
};

}  // namespace

std::optional<LatestArrival> latestArrivalIn(const TracedJob& job) {
    for (const bool messages : {false, true}) {
        std::vector<double> waited(job.ranks.size());
        double all = 0;
        for (const Match& match : job.matches) {
            if (isPointToPoint(job.commOf(match.members.front()).kind) != messages) continue;
            double seconds = 1e-9;  // so that the count decides if nobody waits
            for (const Match::Member member : match.members)
                seconds += toSeconds(job.commOf(member).length() - job.commOf(member).transfer);
            waited[match.last] += seconds;
            all += seconds;
        }
        const auto most = std::ranges::max_element(waited);
        if (all > 0)
            return LatestArrival{job.ranks[static_cast<std::size_t>(most - waited.begin())].rank(),
                                 *most / all};
    }
    return std::nullopt;
}

TraceVerdict diagnoseTrace(const JobModel& model) {
    return TraceDiagnosis(model).result();
}

}  // namespace rondo::profiler
