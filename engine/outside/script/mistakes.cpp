#include "engine/outside/script/mistakes.h"

#include <algorithm>

#include "engine/base/quantity.h"
#include "engine/base/rank_list.h"
#include "engine/base/typed_input.h"
#include "engine/events/labels.h"

namespace rondo {

namespace {

constexpr std::string_view kDeadlockLead = "Deadlock: ";

/// The advice for each kind of mistake, in the terms of one interface.
struct ApiAdvice {
    const char *reductionPrefix, *otherGroup, *allSend, *allReceive, *missingCollective, *otherCollective,
        *dtype, *size, *root, *splits, *neverWaited;
};
constexpr ApiAdvice kTorchAdvice{
    .reductionPrefix = " with ReduceOp.",
    .otherGroup = "A send and its receive must use the same process group.",
    .allSend =
        "A send completes only when its receive has been posted. Use isend() and wait after receiving, or "
        "let odd ranks receive first.",
    .allReceive = "No rank reaches its send. Use irecv() and wait after sending, or let one rank send first.",
    .missingCollective =
        "All members of a group must call its collectives in the same order, and all ranks must call every "
        "new_group().",
    .otherCollective = "All members of a group must call the same collectives in the same order.",
    .dtype =
        "The tensors must have the same dtype. A real backend would reinterpret the bytes without a warning.",
    .size = "The tensors must have the same size. A real backend would hang, crash or return wrong data.",
    .root = "All ranks must name the same src or dst.",
    .splits = "Each output split must have the size of the matching input split.",
    .neverWaited =
        "Keep the handle that an asynchronous call returns, and call its wait() before you use the tensor or "
        "exit."};
constexpr ApiAdvice kMpiAdvice{
    .reductionPrefix = " with ",
    .otherGroup = "A send and its receive must use the same communicator.",
    .allSend =
        "A blocking send may wait until its receive has been posted. Use Sendrecv(), or Isend() with a "
        "Wait() after receiving, or let odd ranks receive first.",
    .allReceive =
        "No rank reaches its send. Use Sendrecv(), or Irecv() with a Wait() after sending, or let one rank "
        "send first.",
    .missingCollective =
        "All ranks of a communicator must call its collectives, including Split(), in the same order.",
    .otherCollective = "All ranks of a communicator must call the same collectives in the same order.",
    .dtype =
        "The datatypes must match, because MPI does not convert them. Lowercase methods such as send() "
        "pickle an object, and match only other lowercase methods.",
    .size =
        "A receive buffer must be large enough for its message (MPI_ERR_TRUNCATE), and all ranks must give a "
        "collective the same count.",
    .root = "All ranks must name the same root.",
    .splits = "Each receive count must equal the matching send count.",
    .neverWaited =
        "Keep the request that a non-blocking call returns, and call its Wait() before you use the buffer or "
        "exit."};

const ApiAdvice& adviceFor(const RankRequest& call) {
    return call.api == CallApi::Mpi ? kMpiAdvice : kTorchAdvice;
}

std::string rankCalled(Rank rank) {
    return "rank " + std::to_string(rank.value);
}

std::string elementsText(std::int64_t count, const std::string& dtype) {
    return groupedDigits(count) + ' ' + dtype + (count == 1 ? " element" : " elements");
}

/// Autocast computes in bfloat16 where a script expects float16. Python converts such a message.
bool standsFor(const std::string& dtype, const std::string& other) {
    return dtype == "autocast float16" && other.ends_with("float16");
}

/// `what` continues "calls send()" for each of the two.
[[noreturn]] void throwMismatch(const PostedCall& first, const PostedCall& second,
                                FunctionRef<std::string(const RankRequest&)> what, const char* advice) {
    ScriptMistake mistake{MistakeKind::Mismatch, "Mismatch: ", advice, {}};
    for (const PostedCall* call : {&first, &second}) {
        const RankRequest& request = call->request;
        const std::string doing = "calls " + request.name + "()" + what(request);
        mistake.text += rankCalled(call->rank) + ' ' + doing + atPlaceOf(request) +
                        (mistake.ranks.empty() ? ", but " : ".");
        mistake.ranks.push_back({call->rank.value, request.file, request.line, doing});
    }
    throw MistakeFound(std::move(mistake));
}

std::string whoWaitsWhere(const std::vector<BlockedRank>& blocked) {
    std::vector<RankClause> clauses;
    clauses.reserve(blocked.size());
    for (const auto& [call, wait, awaited] : blocked)
        clauses.push_back(
            {call.rank.value, "waits", "wait", " in " + call.request.name + "()" + atPlaceOf(wait)});
    return joinClauses(clauses);
}

/// Advice if a send and a receive name each other's ranks and still do not match.
std::string nearMissAmong(const std::vector<BlockedRank>& blocked) {
    for (const BlockedRank& sender : blocked)
        for (const BlockedRank& receiver : blocked) {
            const RankRequest &send = sender.call.request, &receive = receiver.call.request;
            if (send.kind != CallKind::Send || receive.kind != CallKind::Receive ||
                send.peer != receiver.call.rank ||
                (receive.peer != sender.call.rank && receive.peer.value != kNone))
                continue;
            if (receive.acceptsTag(send.tag)) return adviceFor(send).otherGroup;
            return "The tags differ: " + rankCalled(sender.call.rank) + " sends with tag " +
                   std::to_string(send.tag) + ", but " + rankCalled(receiver.call.rank) + " expects tag " +
                   std::to_string(receive.tag) + '.';
        }
    return {};
}

std::string deadlockAdvice(const std::vector<BlockedRank>& blocked) {
    if (std::string advice = nearMissAmong(blocked); !advice.empty()) return advice;
    const auto allAre = [&](CallKind kind) {
        return std::ranges::all_of(
            blocked, [kind](const BlockedRank& rank) { return rank.call.request.kind == kind; });
    };
    const ApiAdvice& advice = adviceFor(blocked.front().call.request);
    if (allAre(CallKind::Send)) return advice.allSend;
    if (allAre(CallKind::Receive)) return advice.allReceive;
    if (std::ranges::all_of(blocked, [](const BlockedRank& rank) { return rank.call.isMessage(); }))
        return "Each send needs a receive that names its sender. Check the source and destination ranks.";
    return advice.missingCollective;
}

}  // namespace

std::string atPlaceOf(const RankRequest& request) {
    return request.file.empty() ? "" : " at " + sourcePlace(request.file, request.line);
}

std::string joinClauses(const std::vector<RankClause>& clauses) {
    constexpr std::size_t kMaxPlaces = 3;
    std::vector<std::pair<const RankClause*, std::vector<std::int32_t>>> places;
    for (const RankClause& clause : clauses) {
        const auto known = std::ranges::find_if(places, [&](const auto& place) {
            return place.first->rest == clause.rest &&
                   std::string_view(place.first->singular) == clause.singular;
        });
        (known == places.end() ? places.emplace_back(&clause, 0) : *known).second.push_back(clause.rank);
    }
    std::string text;
    for (std::size_t i = 0; i < std::min(places.size(), kMaxPlaces); ++i) {
        const auto& [clause, ranks] = places[i];
        text += (i == 0                   ? ""
                 : i + 1 == places.size() ? ", and "
                                          : ", ") +
                rankListText(ranks) + ' ' + (ranks.size() == 1 ? clause->singular : clause->plural) +
                clause->rest;
    }
    if (places.size() <= kMaxPlaces) return text;
    const bool allWait = std::ranges::all_of(
        clauses, [](const RankClause& one) { return one.plural == std::string_view("wait"); });
    return text + (allWait ? ", and others wait elsewhere" : ", and others are elsewhere");
}

void checkCallsAgree(const PostedCall& first, const PostedCall& second) {
    const RankRequest &a = first.request, &b = second.request;
    const ApiAdvice& advice = adviceFor(a);
    const bool isMpi = a.api == CallApi::Mpi;
    if (!first.isMessage() && (a.kind != b.kind || (isMpi && !sameName(a.name, b.name))))
        throwMismatch(
            first, second, [](const RankRequest&) { return std::string(); }, advice.otherCollective);
    if (a.dtype != b.dtype && !standsFor(a.dtype, b.dtype) && !standsFor(b.dtype, a.dtype))
        throwMismatch(
            first, second, [](const RankRequest& call) { return " with " + call.dtype; }, advice.dtype);
    requireProtocol(a.sends.size() == b.sends.size(), "only some calls have splits");
    if (isMpi && first.isMessage() ? a.elements > b.elements : a.elements != b.elements)
        throwMismatch(
            first, second,
            [](const RankRequest& call) { return " with " + elementsText(call.elements, call.dtype); },
            advice.size);
    if (a.op != b.op)
        throwMismatch(
            first, second, [&](const RankRequest& call) { return advice.reductionPrefix + call.op; },
            "All ranks must use the same reduction.");
    if (!first.isMessage() && a.peer != b.peer)
        throwMismatch(
            first, second, [](const RankRequest& call) { return " with root " + rankCalled(call.peer); },
            advice.root);
}

void checkSplitsAgree(const MatchedCalls& collective) {
    for (std::size_t from = 0; from < collective.size(); ++from)
        for (std::size_t to = 0; to < collective[from]->request.sends.size(); ++to) {
            const PostedCall& sender = *collective[from];
            const auto& room = collective[to]->request.receives;
            if (room.empty() || sender.request.sends[to] == room[from]) continue;
            const PostedCall receiver =
                *collective[to];  // a copy, which tells the roles apart if one rank has both
            const auto what = [&](const RankRequest& call) {
                return &call == &sender.request ? " with " + elementsText(call.sends[to], call.dtype) +
                                                      " for " + rankCalled(receiver.rank)
                                                : " with room for " + groupedDigits(call.receives[from]);
            };
            throwMismatch(sender, receiver, what, adviceFor(sender.request).splits);
        }
}

std::string sentenceAbout(Rank rank, const RankRequest& request) {
    const std::string who = request.file.empty()
                                ? "Rank " + std::to_string(rank.value)
                                : "At " + sourcePlace(request.file, request.line) + ", " + rankCalled(rank);
    const bool punctuated =
        !request.text.empty() && std::string_view(".?!").find(request.text.back()) != std::string_view::npos;
    return who + ' ' + request.text + (punctuated ? "" : ".");
}

ScriptMistake reportedMistake(Rank rank, const RankRequest& failure) {
    const char* advice = failure.problem == MistakeKind::NeverWaited ? adviceFor(failure).neverWaited : "";
    return {failure.problem,
            sentenceAbout(rank, failure),
            advice,
            {{rank.value, failure.file, failure.line, failure.text}}};
}

std::string groupOrderNotice(const std::vector<std::vector<RankRequest>>& callsByRank, bool finished) {
    const auto membersText = [](const RankRequest& call) {
        std::vector<std::int32_t> members(call.members.size());
        std::ranges::transform(call.members, members.begin(), &Rank::value);
        return members.empty() ? "no rank" : rankListText(members);
    };
    const auto most = std::ranges::max_element(callsByRank, {}, &std::vector<RankRequest>::size);
    for (std::size_t call = 0; call < most->size(); ++call)
        for (Rank rank{0}; rank.index() < callsByRank.size(); ++rank.value) {
            const std::vector<RankRequest>& own = callsByRank[rank.index()];
            const bool skips = call >= own.size();
            if (skips ? !finished : own[call].members == (*most)[call].members) continue;
            RankRequest remark = (*most)[call];
            remark.text = "calls new_group() for " + membersText(remark) + ", but " + rankCalled(rank) +
                          (skips ? " skips that call"
                                 : " calls it for " + membersText(own[call]) + atPlaceOf(own[call])) +
                          ". All ranks must create every group, in the same order. Otherwise a real backend "
                          "may hang or connect the wrong ranks.";
            return sentenceAbout(Rank{static_cast<std::int32_t>(most - callsByRank.begin())}, remark);
        }
    return {};
}

bool isMpiTest(const RankRequest& request) {
    return request.action == RankRequest::Action::Poll && request.api == CallApi::Mpi;
}

ScriptMistake explainDeadlock(const std::vector<BlockedRank>& blocked,
                              const std::map<Rank, RankRequest>& exited) {
    ScriptMistake mistake{MistakeKind::Deadlock,
                          std::string(kDeadlockLead) + whoWaitsWhere(blocked),
                          deadlockAdvice(blocked),
                          {}};
    for (const auto& [call, wait, awaited] : blocked)
        mistake.ranks.push_back({call.rank.value, wait.file, wait.line,
                                 "waits in " + call.request.name + "() for " + rankListText(awaited),
                                 awaited});
    std::vector<std::int32_t> gone;
    for (const auto& entry : exited)
        if (std::ranges::any_of(blocked, [&](const BlockedRank& rank) {
                return std::ranges::count(rank.awaited, entry.first.value) > 0;
            }))
            gone.push_back(entry.first.value);
    if (!gone.empty()) {
        mistake.text += ", but " + rankListText(gone) + (gone.size() == 1 ? " has" : " have") +
                        " already exited" + atPlaceOf(exited.at(Rank{gone.front()}));
        mistake.advice =
            "Look for an early return, a call inside `if rank == …`, or a loop whose length differs between "
            "ranks.";
    }
    mistake.text += '.';
    if (std::ranges::any_of(
            blocked, isMpiTest, [](const BlockedRank& rank) -> auto& { return rank.wait; }))
        mistake.text +=
            " Rondo assumes this after tens of thousands of calls of Test() without a message. If the loop "
            "would end by itself, test less often.";
    return mistake;
}

std::string bufferingNotice(const ScriptMistake& deadlock) {
    return "The script depends on MPI buffering small messages. With larger ones it would deadlock: " +
           deadlock.text.substr(kDeadlockLead.size()) + ' ' + deadlock.advice;
}

}  // namespace rondo
