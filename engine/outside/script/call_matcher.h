#pragma once

#include <deque>
#include <map>
#include <memory>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "engine/outside/script/rank_request.h"

namespace rondo {

/// A send, receive or collective that a rank has posted.
struct PostedCall {
    Rank rank;
    RankRequest request;
    std::int32_t label = kNone;
    /// Set by the matcher: the other end of a message, or the last rank to enter a collective.
    Rank partner{kNone};
    std::int64_t partnerCall = 0;
    bool complete = false;
    std::int64_t round = 0;  ///< in which it has completed

    bool isMessage() const { return request.kind == CallKind::Send || request.kind == CallKind::Receive; }
};
/// A send and its receive, or the calls of a collective in the order of the group's members.
using MatchedCalls = std::vector<std::shared_ptr<PostedCall>>;

/// Pairs sends with receives by group, tag and order, and joins the k-th collectives of a group's members.
class CallMatcher {
  public:
    explicit CallMatcher(int worldSize) : worldSize_(worldSize) {}
    void defineGroup(const std::string& name, const std::vector<Rank>& members);
    /// Returns the calls that can now start; none if this one has to wait. Throws MistakeFound if it does
    /// not fit those that it meets.
    MatchedCalls post(const std::shared_ptr<PostedCall>& call);
    /// Returns the probes that have found a message, or were ended by a receive, since the last call.
    std::vector<std::shared_ptr<PostedCall>> takeAnsweredProbes() {
        return std::exchange(answeredProbes_, {});
    }
    /// The ranks that have yet to make their call; for a receive from any rank, all that could.
    std::vector<std::int32_t> awaitedRanks(const PostedCall& call) const;

  private:
    using Queue = std::deque<std::shared_ptr<PostedCall>>;
    /// The unmatched messages of one receiver and tag, in the order in which they were posted. MPI's tags
    /// share one mailbox, because a receive may accept any of them.
    struct Mailbox {
        Queue sends, receives, probes;
    };
    struct Group {
        std::vector<Rank> members;
        std::vector<Queue> collectives;  ///< by member: those that some other member has not entered
        std::map<std::pair<Rank, std::int64_t>, Mailbox> mailboxes;
        std::size_t indexOf(Rank rank) const;
    };
    MatchedCalls postMessage(Group& group, const std::shared_ptr<PostedCall>& call);
    void answerProbes(Mailbox& mailbox);
    static MatchedCalls postCollective(Group& group, const std::shared_ptr<PostedCall>& call);

    int worldSize_;
    std::map<std::string, Group> groups_;
    std::vector<std::shared_ptr<PostedCall>> answeredProbes_;
};

}  // namespace rondo
