#include "engine/outside/script/call_matcher.h"

#include <algorithm>

#include "engine/outside/script/mistakes.h"

namespace rondo {

namespace {

bool acceptsMessage(const PostedCall& receive, const PostedCall& send) {
    const RankRequest& wanted = receive.request;
    return (wanted.peer.value == kNone || wanted.peer == send.rank) && wanted.acceptsTag(send.request.tag);
}

}  // namespace

std::size_t CallMatcher::Group::indexOf(Rank rank) const {
    const auto member = std::ranges::find(members, rank);
    requireProtocol(member != members.end(), "a rank is not in its group");
    return static_cast<std::size_t>(member - members.begin());
}

void CallMatcher::defineGroup(const std::string& name, const std::vector<Rank>& members) {
    requireProtocol(std::ranges::all_of(
                        members, [this](Rank rank) { return rank.value >= 0 && rank.value < worldSize_; }),
                    "a group has an unknown rank");
    if (!groups_.contains(name)) groups_[name] = {members, std::vector<Queue>(members.size()), {}};
}

MatchedCalls CallMatcher::post(const std::shared_ptr<PostedCall>& call) {
    const RankRequest& request = call->request;
    const auto named = groups_.find(request.group);
    requireProtocol(named != groups_.end(), "a call has an unknown group");
    Group& group = named->second;
    if (request.peer.value != kNone || request.kind == CallKind::Send) group.indexOf(request.peer);
    const bool hasSplits = request.kind == CallKind::AllToAll || !request.sends.empty();
    const std::size_t splits = hasSplits ? group.members.size() : 0;
    requireProtocol(
        request.sends.size() == splits && (request.receives.empty() || request.receives.size() == splits),
        "wrong number of splits");
    return call->isMessage() ? postMessage(group, call) : postCollective(group, call);
}

MatchedCalls CallMatcher::postMessage(Group& group, const std::shared_ptr<PostedCall>& call) {
    const bool sends = call->request.kind == CallKind::Send;
    const std::pair key(sends ? call->request.peer : call->rank,
                        call->request.api == CallApi::Mpi ? 0 : call->request.tag);
    Mailbox& mailbox = group.mailboxes[key];
    // A receive may take the message that a probe is waiting for, so it ends the rank's probes.
    if (!sends && !call->request.probes)
        for (const auto& probe : std::exchange(mailbox.probes, {})) answeredProbes_.push_back(probe);
    Queue& others = sends ? mailbox.receives : mailbox.sends;
    const auto other = std::ranges::find_if(others, [&](const auto& candidate) {
        return sends ? acceptsMessage(*candidate, *call) : acceptsMessage(*call, *candidate);
    });
    if (const bool probes = call->request.probes && !sends; probes || other == others.end()) {
        (probes ? mailbox.probes : sends ? mailbox.sends : mailbox.receives).push_back(call);
        answerProbes(mailbox);
        return {};
    }
    const auto send = sends ? call : *other, receive = sends ? *other : call;
    others.erase(other);
    if (mailbox.sends.empty() && mailbox.receives.empty() && mailbox.probes.empty())
        group.mailboxes.erase(key);
    checkCallsAgree(*send, *receive);
    send->partner = receive->rank;
    receive->partner = send->rank;
    receive->partnerCall = send->request.call;
    return {send, receive};
}

void CallMatcher::answerProbes(Mailbox& mailbox) {
    std::erase_if(mailbox.probes, [&](const std::shared_ptr<PostedCall>& probe) {
        const auto send = std::ranges::find_if(mailbox.sends,
                                               [&](const auto& one) { return acceptsMessage(*probe, *one); });
        if (send == mailbox.sends.end()) return false;
        probe->partner = (*send)->rank;
        probe->partnerCall = (*send)->request.call;
        answeredProbes_.push_back(probe);
        return true;
    });
}

MatchedCalls CallMatcher::postCollective(Group& group, const std::shared_ptr<PostedCall>& call) {
    Queue& own = group.collectives[group.indexOf(call->rank)];
    const auto earlier = std::ranges::find_if(group.collectives,
                                              [&](const Queue& queue) { return queue.size() > own.size(); });
    if (earlier != group.collectives.end()) checkCallsAgree(*(*earlier)[own.size()], *call);
    own.push_back(call);
    if (std::ranges::any_of(group.collectives, &Queue::empty)) return {};
    MatchedCalls calls;
    for (Queue& queue : group.collectives) {
        calls.push_back(std::move(queue.front()));
        calls.back()->partner = call->rank;
        queue.pop_front();
    }
    checkSplitsAgree(calls);
    return calls;
}

std::vector<std::int32_t> CallMatcher::awaitedRanks(const PostedCall& call) const {
    if (call.isMessage() && call.request.peer.value != kNone) return {call.request.peer.value};
    const Group& group = groups_.at(call.request.group);
    const Queue& own = group.collectives[group.indexOf(call.rank)];
    const auto number = std::ranges::find(own, &call, &std::shared_ptr<PostedCall>::get) - own.begin();
    std::vector<std::int32_t> ranks;
    for (std::size_t i = 0; i < group.members.size(); ++i)
        if (group.members[i] != call.rank && (call.isMessage() || std::ssize(group.collectives[i]) <= number))
            ranks.push_back(group.members[i].value);
    return ranks;
}

}  // namespace rondo
