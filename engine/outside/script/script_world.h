#pragma once

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <tuple>
#include <vector>

#include "engine/outside/script/python_process.h"
#include "engine/outside/script/script_collectives.h"
#include "engine/outside/script/script_lanes.h"

namespace rondo {

/// The simulated time of a Compute or Sleep request; zero for the others.
Picoseconds requestedTime(const RankRequest& request, const ClusterSpec& cluster, Rank rank);

/// Plays the requests of a script's ranks in simulated time. Each rank is a fiber. Time stands still while
/// Python runs, so nothing depends on this computer's speed.
class ScriptWorld {
  public:
    ScriptWorld(const RunSpec& spec, bool records);

    /// Returns when all ranks have exited. `first` are requests that rank 0 has already made. Throws
    /// MistakeFound, and whatever `python` throws.
    void run(PythonProcess& python, std::vector<RankRequest> first);
    /// Ends the lanes and steps at the present time, and measures them. Call it once.
    Report finish(std::optional<ScriptMistake> mistake);

    /// Records a line that the running rank has printed.
    void print(const std::string& line);
    OutsideRun& record() { return record_; }
    Rank runningRank() const { return running_; }
    Picoseconds now() const { return scheduler_.now(); }
    std::int64_t steps() const { return std::ssize(stepEnds_); }
    double flops() const { return flops_; }
    /// The Target requests of an exercise's check.
    const std::vector<RankRequest>& targets() const { return targets_; }
    /// Each rank's latest Case request.
    const std::map<Rank, RankRequest>& cases() const { return cases_; }
    std::vector<RankRequest> exits() const;

  private:
    /// A send that has returned although its receive was not posted.
    struct BufferedSend {
        std::shared_ptr<PostedCall> call;
        RankRequest wait;
    };
    struct RankState {
        ScriptLanes lanes;
        std::map<std::int64_t, std::shared_ptr<PostedCall>> calls =
            {};  ///< that it does not know to be complete
        std::optional<RankRequest> blockedIn = {};
        FiberCondition callCompleted = {};
        std::vector<std::int64_t> completed = {};            ///< since the last answer
        std::map<std::int64_t, BufferedSend> buffered = {};  ///< until they arrive
        std::size_t steps = 0;
        int futilePolls = 0;
    };
    struct LossSum {
        double sum = 0, count = 0;
    };

    void runRank(Rank rank, PythonProcess& python, std::vector<RankRequest> batch);
    boost::json::object answerFor(Rank rank);
    void play(Rank rank, RankRequest& request);
    void compute(Rank rank, const RankRequest& request);
    void post(Rank rank, RankRequest request);
    void await(Rank rank, const RankRequest& request);
    void complete(PostedCall& call);
    void bufferBlockedSends();
    void resumeTestingRanks();
    void remark(Rank rank, const RankRequest& request);
    void remarkOnTags(const PostedCall& receive);
    void remarkOnTimeout(Rank rank, RankRequest wait, const std::string& callName);
    void endStep(RankState& state);
    std::int32_t labelFor(const std::string& name, const RankRequest& place);
    PortNetwork::Observer transferObserver();
    ScriptMistake deadlock() const;

    OutsideRun record_;
    Scheduler scheduler_;
    PortNetwork network_;
    CallMatcher matcher_;
    ScriptCollectives collectives_;
    std::deque<RankState> ranks_;
    std::map<Rank, RankRequest> exited_;
    Rank running_{0};
    std::vector<Nanoseconds> stepEnds_;
    std::map<std::size_t, LossSum> losses_;  ///< by step
    std::vector<RankRequest> targets_;
    std::map<Rank, RankRequest> cases_;
    std::vector<std::vector<RankRequest>> newGroups_;                       ///< by rank
    std::set<std::tuple<std::string, std::int32_t, std::string>> remarks_;  ///< file, line and text
    std::optional<ScriptMistake> avoidedDeadlock_;  ///< the first one that buffering has resolved
    int futileResumes_ = 0;                         ///< of testing ranks, since the last call was posted
    std::size_t printedBytes_ = 0;
    double flops_ = 0;
    bool sentMessages_ = false;  ///< with point-to-point calls
};

}  // namespace rondo
