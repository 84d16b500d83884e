#include "engine/outside/profiler/trace_verdict.h"

#include "engine/base/quantity.h"
#include "engine/estimate/longest_delay.h"

namespace rondo::profiler {

namespace {

/// All times are seconds over the whole trace.
class TraceDiagnosis {
  public:
    TraceDiagnosis(const TracedJob& job, const std::vector<RankEvidence>& evidence, const Report& report)
        : job_(job),
          evidence_(evidence),
          report_(report),
          mean_(meanTimeSplit(report)),
          onGpu_(job.ranks.front().onGpu) {}

    Bottleneck result() const {
        const Delay late = straggler();
        const bool hasStraggler =
            late.stepSeconds >= thresholdOf(late) * (mean_.compute + mean_.transfer + mean_.waiting);
        const double loading = meanOf(&RankEvidence::loading), bubble = meanOf(&RankEvidence::inPipeline);
        double waiting = 0, waitingWithStarts = 0;
        for (std::size_t rank = 0; rank < evidence_.size(); ++rank)
            for (const auto& [last, time] : evidence_[rank].waitedFor) {
                waiting += lateness(rank, last, time) / ranks();
                waitingWithStarts += toSeconds(time) / ranks();
            }
        // A straggler also causes the waiting of the others, and widens a pipeline's bubble.
        Bottleneck verdict = verdictAmong(
            {late,
             {BottleneckKind::Worker,
              {},
              hasStraggler ? 0 : waiting,
              "The ranks wait for each other, but no single rank is always late"},
             {BottleneckKind::Bubble,
              {},
              hasStraggler ? 0 : bubble,
              "The pipeline bubble is the largest overhead: stages wait in sends and receives"},
             {BottleneckKind::Link,
              {},
              meanOf(&RankEvidence::blocked) - waitingWithStarts - bubble,
              report_.outside->transferIncludesWaiting
                  ? "Communication is exposed, which may include waiting for other ranks"
                  : "Communication is exposed: computation does not hide the transfers"},
             {BottleneckKind::Data,
              {},
              loading,
              onGpu_ ? "The GPU waits for data loading" : "Data loading is the largest overhead"},
             {BottleneckKind::Data, {}, meanOf(&RankEvidence::copying), "The GPU waits for memory copies"},
             hostDelay(mean_.idle - (onGpu_ ? loading : 0))},
            report_);
        const auto latest = latestArrivalIn(job_);
        if (latest && verdict.kind != BottleneckKind::None && verdict.kind != BottleneckKind::Bubble &&
            !verdict.rank && waitingWithStarts > 0.1 * (mean_.compute + mean_.transfer + mean_.waiting))
            verdict.text += " Rank " + std::to_string(latest->rank.value) + " arrives last most often (" +
                            groupedDigits(latest->times) + " of " + groupedDigits(latest->of) + ").";
        return verdict;
    }

  private:
    double ranks() const { return static_cast<double>(evidence_.size()); }
    double meanOf(Time RankEvidence::*field) const {
        double sum = 0;
        for (const RankEvidence& rank : evidence_) sum += toSeconds(rank.*field);
        return sum / ranks();
    }
    std::string perStep(double seconds) const {
        return quantityText(seconds / static_cast<double>(report_.steps), Quantity::Time);
    }
    const TimeSplit& splitOf(std::size_t rank) const {
        return report_.timeSplit[job_.ranks[rank].rank().index()];
    }

    /// Leaves out the wait for a profiler that merely started later.
    double lateness(std::size_t rank, std::size_t last, Time waited) const {
        const Time headStart = job_.ranks[last].steps.front().begin - job_.ranks[rank].steps.front().begin;
        return toSeconds(waited - std::clamp<Time>(headStart, 0, waited));
    }

    /// By how much each rank exceeds the median of a time.
    std::vector<double> excessOf(FunctionRef<double(std::size_t rank)> seconds) const {
        std::vector<double> all(evidence_.size());
        for (std::size_t rank = 0; rank < all.size(); ++rank) all[rank] = seconds(rank);
        const double median = lowerMedian(all);
        for (double& one : all) one -= median;
        return all;
    }

    /// A straggler makes the others wait, and also needs longer for its own work. Ranks that take turns do
    /// not.
    Delay straggler() const {
        const std::vector<double> slower = excessOf([this](std::size_t rank) {
            const RankTrace& trace = job_.ranks[rank];
            return toSeconds(trace.window.end - std::min(trace.window.begin, trace.steps.front().begin) -
                             evidence_[rank].blocked);
        });
        std::vector<double> cost(evidence_.size(), meanOf(&RankEvidence::inPipeline));
        for (std::size_t rank = 0; rank < evidence_.size(); ++rank)
            for (const auto& [last, time] : evidence_[rank].waitedFor)
                cost[last] += lateness(rank, last, time) / (ranks() - 1);
        for (std::size_t rank = 0; rank < cost.size(); ++rank)
            cost[rank] = std::min(cost[rank], slower[rank]);
        const auto worst = static_cast<std::size_t>(std::ranges::max_element(cost) - cost.begin());
        const std::int32_t rank = job_.ranks[worst].rank().value;
        return {BottleneckKind::Worker, rank, cost[worst],
                "Rank " + std::to_string(rank) + " is a straggler: " + slowPhaseOf(worst)};
    }

    std::string slowPhaseOf(std::size_t slow) const {
        std::pair<double, std::string> largest{0, "other work"};
        const auto consider = [&](const char* name, FunctionRef<double(std::size_t)> seconds) {
            largest = std::max(largest, {excessOf(seconds)[slow], name});
        };
        for (const auto& named : {std::pair(Phase::Forward, "forward pass"),
                                  {Phase::BackwardInput, "backward pass"},
                                  {Phase::Update, "optimiser step"},
                                  {Phase::Other, "computation"}})
            consider(named.second, [&](std::size_t rank) {
                const auto& computing = evidence_[rank].computing;
                return computing.contains(named.first) ? toSeconds(computing.at(named.first)) : 0;
            });
        consider("data loading", [this](std::size_t rank) { return toSeconds(evidence_[rank].loading); });
        consider("copying of memory",
                 [this](std::size_t rank) { return toSeconds(evidence_[rank].copying); });
        consider(onGpu_ ? "work on the CPU" : "Python code", [this](std::size_t rank) {
            return splitOf(rank).idle - (onGpu_ ? toSeconds(evidence_[rank].loading) : 0);
        });
        return "its " + largest.second + " takes " + perStep(largest.first) + " longer per step";
    }

    Delay hostDelay(double seconds) const {
        if (!onGpu_)
            return {
                BottleneckKind::Cpu, {}, seconds, "Code outside PyTorch's operators is the largest overhead"};
        return {BottleneckKind::Cpu,
                {},
                seconds,
                (evidence_.size() > 1 ? "The GPUs wait for the CPU, and each computes for only "
                                      : "The GPU waits for the CPU, and computes for only ") +
                    perStep(mean_.compute) + " per step"};
    }

    const TracedJob& job_;
    const std::vector<RankEvidence>& evidence_;
    const Report& report_;
    const TimeSplit mean_;
    const bool onGpu_;
};

}  // namespace

std::optional<LatestArrival> latestArrivalIn(const TracedJob& job) {
    for (const bool messages : {false, true}) {
        std::vector<std::int64_t> times(job.ranks.size());
        std::int64_t all = 0;
        for (const Match& match : job.matches) {
            if (isPointToPoint(job.commOf(match.members.front()).kind) != messages) continue;
            ++times[match.last];
            ++all;
        }
        const auto most = std::ranges::max_element(times);
        if (all > 0)
            return LatestArrival{job.ranks[static_cast<std::size_t>(most - times.begin())].rank(), *most,
                                 all};
    }
    return std::nullopt;
}

Bottleneck diagnoseTrace(const TracedJob& job, const std::vector<RankEvidence>& evidence,
                         const Report& report) {
    return TraceDiagnosis(job, evidence, report).result();
}

}  // namespace rondo::profiler
