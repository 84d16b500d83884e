#pragma once

#include <deque>
#include <functional>
#include <map>
#include <string>

#include "engine/outside/script/port_network.h"

namespace rondo {

/// Lets one fiber sleep until a condition holds.
class FiberCondition {
  public:
    void await(Scheduler& scheduler, FunctionRef<bool()> holds);
    /// Makes the fiber, if it sleeps, check its condition again after all arrivals of this instant.
    void notify(Scheduler& scheduler);

  private:
    std::optional<FiberId> sleeper_;
};

/// Sends the messages of a script's collectives, with the engine's own algorithms on shape-only values. A
/// group's collectives run one after the other, as on an NCCL stream.
class ScriptCollectives {
  public:
    ScriptCollectives(Scheduler& scheduler, PortNetwork& network, std::function<void(PostedCall&)> onComplete)
        : scheduler_(scheduler), network_(network), onComplete_(std::move(onComplete)) {}
    void enqueue(MatchedCalls calls);

  private:
    class Member;
    struct Inbox {
        /// The rounds of the messages that the member has not taken yet, by sender.
        std::map<Rank, std::deque<std::int64_t>> arrived;
        std::vector<std::optional<std::int64_t>> delivered;  ///< the rounds of its own sends, by ticket
        FiberCondition changed;
    };
    struct Stream {
        std::deque<MatchedCalls> queue;  ///< the first is running
        std::vector<Inbox> inboxes;      ///< by member
        std::size_t unfinished = 0;
        std::int64_t firstRound = 0, lastRound = 0;  ///< after which the running one began, and so far
    };
    void startNext(Stream& stream);
    void runMember(Stream& stream, Rank member);

    Scheduler& scheduler_;
    PortNetwork& network_;
    std::function<void(PostedCall&)> onComplete_;
    std::map<std::string, Stream> streams_;  ///< by group
};

}  // namespace rondo
