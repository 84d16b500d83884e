#include "engine/outside/live/hangs.h"

#include <algorithm>
#include <limits>

#include "engine/base/quantity.h"
#include "engine/base/rank_list.h"
#include "engine/outside/live/last_moments.h"
#include "engine/outside/script/mistakes.h"

namespace rondo::live {

namespace {

constexpr Micros kSilentAfter = 5 * kSecond;

/// Only an all-to-all may have different sizes on its ranks. A call's size is that of its larger buffer,
/// which at the root of a gather or scatter has a part for each member.
PostedCall postedCallOf(const RankProcess& process, const RecordedCall& call) {
    RankRequest request = requestAt(call.site);
    request.name = nameOf(call.kind);
    request.kind = call.kind;
    request.tag = call.tag;
    request.peer = Rank{call.peer};
    const bool hasParts = call.kind == CallKind::Gather || call.kind == CallKind::Scatter;
    const std::int64_t members = std::ssize(process.membersOf(call));
    if (!call.isMessage() && call.kind != CallKind::AllToAll &&
        !(hasParts && (call.peer == kNone || members == 0))) {
        request.elements = hasParts && call.peer == process.rank ? call.elements / members : call.elements;
        request.dtype = call.dtype;
    }
    return {Rank{process.rank}, std::move(request)};
}

/// True if the rank has posted nothing since it recorded its state.
bool standsStill(const RankProcess& process) {
    return process.state && process.state->progress == process.beat.progress;
}

/// A rank raises such an exception because of another rank. Released records do not say where it came from.
bool failedInCall(const RankProcess& process) {
    constexpr std::array kSigns{"gloo/transport",           "Connection closed by peer",
                                "Connection reset by peer", "DistNetworkError",
                                "DistBackendError",         "NCCL communicator was aborted"};
    if (!process.exit || process.exit->error.empty()) return false;
    if (process.exit->cameOutOfCall) return *process.exit->cameOutOfCall;
    return (standsStill(process) && !process.state->awaited.empty()) ||
           std::ranges::any_of(
               kSigns, [&](const char* sign) { return process.exit->error.find(sign) != std::string::npos; });
}

bool hasLeft(const RankProcess& process) {
    return process.exit && process.exit->error.empty();
}

class TroubleFinder {
  public:
    TroubleFinder(const JobHistory& history, double stepSeconds)
        : history_(history), attempt_(history.attempts.back()), stepSeconds_(stepSeconds), now_(history.now) {
        if (history.isOver) now_ = std::ranges::max(attempt_.ranks, {}, &RankProcess::heardAt)->heardAt;
        for (const RankProcess* process : attempt_.ranks)
            if (standsStill(*process) && !hasLeft(*process)) addWaitsOf(*process);
    }

    std::optional<Trouble> find() {
        const RankProcess* victim = firstToDie(attempt_);
        if (auto raised = exception(victim)) return Trouble{*std::move(raised)};
        if (!attempt_.blindRank()) {
            if (auto found = mismatch()) return Trouble{*std::move(found), isPermanent()};
            if (auto found = victim ? std::nullopt : deadlock())
                return Trouble{*std::move(found), isPermanent()};
        }
        if (history_.isOver && !history_.isLost && history_.exitCode == 0) return std::nullopt;
        if (victim) return Trouble{withOtherRanks(explainDeath(*victim))};
        auto found = failingExit();
        if (!found) found = pause();
        if (!found) found = lostRanks();
        return found ? std::optional(Trouble{*std::move(found)}) : std::nullopt;
    }

  private:
    struct Wait {
        const RecordedCall* call;
        const std::vector<std::int32_t>* absent;
    };

    bool hasNotPosted(std::int32_t rank, const RecordedCall& call) const {
        const RankProcess* other = attempt_.rank(rank);
        if (!other || !standsStill(*other)) return false;
        const auto count = other->state->counts.find(call.channel);
        const bool mayReceiveIt = call.kind == CallKind::Send &&
                                  std::ranges::count(other->state->recent, 0, &RecordedCall::number) > 0;
        return !mayReceiveIt && (count == other->state->counts.end() ? 0 : count->second) < call.number;
    }

    /// The ranks that the call needs, and that are known not to have posted it.
    const std::vector<std::int32_t>& absentFrom(const RankProcess& process, const RecordedCall& call) {
        const bool needsOnlyPeer = call.peer != kNone && call.peer != process.rank;
        const auto [known, isNew] = absent_.try_emplace({call.channel, call.number, needsOnlyPeer});
        if (!isNew) return known->second;
        for (const std::int32_t rank : process.membersOf(call))
            if ((!needsOnlyPeer || rank == call.peer) && hasNotPosted(rank, call))
                known->second.push_back(rank);
        return known->second;
    }

    /// A GPU's host does not wait in its calls, and a call that has failed is no longer awaited.
    void addWaitsOf(const RankProcess& process) {
        const PostedState& state = *process.state;
        for (const std::size_t index : state.awaited)
            waits_[process.rank].push_back({&state.recent[index], &absentFrom(process, state.recent[index])});
        if (!state.awaited.empty() || !(process.beat.onGpu || failedInCall(process))) return;
        for (const RecordedCall& call : state.recent)
            if (!absentFrom(process, call).empty())
                return waits_[process.rank].push_back({&call, &absentFrom(process, call)});
    }

    /// The first wait that some rank has not joined, or else the first.
    const Wait* mainWaitOf(const RankProcess& process) const {
        const auto own = waits_.find(process.rank);
        if (own == waits_.end()) return nullptr;
        const auto open =
            std::ranges::find_if(own->second, [](const Wait& one) { return !one.absent->empty(); });
        return open == own->second.end() ? &own->second.front() : &*open;
    }

    /// When a rank exits, torchrun soon ends or restarts the others.
    bool isPermanent() const {
        if (attempt_.onGpu()) return stillFor() > 6 * kSilentAfter;
        const auto hasExited = [](const RankProcess* process) { return process->exit || process->death; };
        return std::ranges::none_of(attempt_.ranks, hasExited) || stillFor() > 2 * kSilentAfter;
    }

    Micros silenceOf(const RankProcess& process) const { return now_ - process.heardAt; }
    /// For how long no rank that is still there is known to have moved.
    Micros stillFor() const {
        std::optional<Micros> shortest;
        for (const RankProcess* process : attempt_.ranks) {
            const Micros silence = silenceOf(*process) < kSilentAfter ? 0 : silenceOf(*process);
            const Micros own = process->beat.stillFor + silence;
            if (!process->exit) shortest = std::min(own, shortest.value_or(own));
        }
        return shortest.value_or(0);
    }

    std::optional<ScriptMistake> exception(const RankProcess* victim) const {
        const RankProcess* first = nullptr;
        for (const RankProcess* process : attempt_.ranks)
            if (process->exit && !hasLeft(*process) && !failedInCall(*process) &&
                (!first || process->exit->at < first->exit->at))
                first = process;
        if (!first || (victim && victim->death->at < first->exit->at)) return std::nullopt;
        RankRequest failure = requestAt(first->exit->site);
        failure.text = "raises " + first->exit->error;
        return reportedMistake(Rank{first->rank}, failure);
    }

    /// A rank that gave up with an exit code before any other ended, so that the launcher ended the job.
    std::optional<ScriptMistake> failingExit() const {
        const auto endOf = [](const RankProcess* process) {
            if (process->exit) return process->exit->at;
            return process->death ? process->death->at : std::numeric_limits<Micros>::max();
        };
        const RankProcess* first = std::ranges::min(attempt_.ranks, {}, endOf);
        if (!history_.isOver || !leftByItself(*first)) return std::nullopt;
        const std::int64_t code = first->exit->code.value_or(0);
        if (code == 0) return std::nullopt;
        RankRequest failure = requestAt(first->exit->site);
        failure.text = "exits with code " + std::to_string(code);
        return withOtherRanks(reportedMistake(Rank{first->rank}, failure));
    }

    /// Collectives that disagree count only while one of them holds its rank up.
    std::optional<ScriptMistake> mismatch() const {
        using Part = std::pair<const RankProcess*, const RecordedCall*>;
        std::map<std::pair<std::int64_t, ChannelId>, std::vector<Part>> collectives;
        for (const RankProcess* process : attempt_.ranks) {
            if (!process->state && !process->death) continue;
            for (const RecordedCall& call :
                 process->death ? process->death->lastCalls : process->state->recent)
                if (!call.isMessage()) collectives[{call.number, call.channel}].emplace_back(process, &call);
        }
        const auto holdsUp = [](const Part& part) {
            const auto& [process, call] = part;
            if (process->death && process->death->doing == Account::Wait) return true;
            return !call->end && standsStill(*process) && !hasLeft(*process) &&
                   (!process->state->awaited.empty() || failedInCall(*process) ||
                    (process->beat.onGpu && process->beat.stillFor > 3 * kSecond));
        };
        try {
            for (const auto& [key, parts] : collectives) {
                if (std::ranges::none_of(parts, holdsUp)) continue;
                const PostedCall first = postedCallOf(*parts.front().first, *parts.front().second);
                for (const auto& [process, call] : parts) {
                    PostedCall other = postedCallOf(*process, *call);
                    if (call->peer == kNone || first.request.peer.value == kNone)  // an unknown root
                        other.request.peer = first.request.peer;
                    checkCallsAgree(first, other);
                }
            }
        } catch (const MistakeFound& found) {
            return withOtherRanks(found.mistake);
        }
        return std::nullopt;
    }

    /// The largest set of ranks of which each waits for another, or for one that has exited.
    std::set<std::int32_t> stuckRanks() const {
        std::set<std::int32_t> stuck;
        for (const auto& [rank, waits] : waits_) {
            const RankProcess& process = *attempt_.rank(rank);
            if (process.state->isCertain && (!process.state->awaited.empty() || failedInCall(process)))
                stuck.insert(rank);
        }
        const auto neverComes = [&](std::int32_t rank) {
            return stuck.contains(rank) || hasLeft(*attempt_.rank(rank));
        };
        const auto mayContinue = [&](std::int32_t rank) {
            return std::ranges::none_of(waits_.at(rank), [&](const Wait& wait) {
                return std::ranges::any_of(*wait.absent, neverComes);
            });
        };
        while (std::erase_if(stuck, mayContinue) > 0) continue;
        return stuck;
    }

    std::optional<ScriptMistake> deadlock() const {
        if (stuckRanks().empty()) return std::nullopt;
        std::deque<PostedCall> calls;
        std::vector<BlockedRank> blocked;
        std::map<Rank, RankRequest> exited;
        for (const RankProcess* process : attempt_.ranks) {
            if (hasLeft(*process)) exited[Rank{process->rank}] = requestAt(process->exit->site);
            const Wait* wait = mainWaitOf(*process);
            if (!wait || wait->absent->empty()) continue;
            const PostedCall& call = calls.emplace_back(postedCallOf(*process, *wait->call));
            blocked.push_back({call, call.request, *wait->absent});
        }
        return withOtherRanks(explainDeadlock(blocked, exited));
    }

    ScriptMistake withOtherRanks(ScriptMistake problem) const {
        std::vector<RankClause> unused;
        for (const RankProcess* process : attempt_.ranks)
            if (std::ranges::count(problem.ranks, process->rank, &RankAtFault::rank) == 0)
                describe(*process, problem, unused);
        std::ranges::sort(problem.ranks, {}, &RankAtFault::rank);
        return problem;
    }

    /// Adds what the rank does, or what it did when it was last seen.
    void describe(const RankProcess& process, ScriptMistake& problem,
                  std::vector<RankClause>& clauses) const {
        constexpr std::array kDoing{
            "",         " loading data",     " in the backward pass", " in the optimiser step",
            " waiting", " posting a message"};
        const std::string doing = kDoing.at(static_cast<std::size_t>(process.beat.phase));
        const Wait* wait = mainWaitOf(process);
        Site site = process.beat.site;
        RankClause clause{process.rank, "is", "are", doing.empty() ? " running" : doing};
        std::vector<std::int32_t> awaited;
        if (process.exit && !wait) {
            site = process.exit->site;
            clause = hasLeft(process) ? RankClause{process.rank, "has", "have", " exited"}
                                      : RankClause{process.rank, "has", "have", " failed in a call"};
        } else if (process.death && !wait) {
            site = placeOfDeath(process);
            clause = {process.rank, "was", "were", ' ' + mannerOfDeath(*process.death)};
        } else if (!process.exit && silenceOf(process) >= kSilentAfter) {
            clause = {process.rank, "was", "were",
                      " last seen " + wholeSecondsText(silenceOf(process)) +
                          (history_.isOver ? " earlier" : " ago")};
        } else if (wait) {
            const std::string call = std::string(nameOf(wait->call->kind)) + "()";
            site = wait->call->site;
            clause = process.exit         ? RankClause{process.rank, "has", "have", " failed in " + call}
                     : process.beat.onGpu ? RankClause{process.rank, "has", "have", " posted " + call}
                                          : RankClause{process.rank, "waits", "wait", " in " + call};
            awaited = *wait->absent;
        } else if (history_.isOver) {
            clause = site.file.empty() ? RankClause{process.rank, "has", "have", " vanished"}
                                       : RankClause{process.rank, "was", "were", " last seen" + doing};
        }
        problem.ranks.push_back(
            {process.rank, std::string(site.file), site.line,
             clause.singular + clause.rest +
                 (awaited.empty()
                      ? ""
                      : (process.beat.onGpu || process.exit ? " without " : " for ") + rankListText(awaited)),
             awaited});
        clause.rest += atPlaceOf(requestAt(site));
        clauses.push_back(std::move(clause));
    }

    /// The ranks that wait for nobody come first, because the cause is among them.
    ScriptMistake describeAll(MistakeKind kind, const std::string& lead, std::string advice) const {
        ScriptMistake problem{kind, {}, std::move(advice), {}};
        std::vector<const RankProcess*> ranks = attempt_.ranks;
        std::ranges::stable_sort(ranks, {}, [this](const RankProcess* process) {
            return process->exit ? 2 : silenceOf(*process) < kSilentAfter && mainWaitOf(*process) ? 1 : 0;
        });
        std::vector<RankClause> clauses;
        for (const RankProcess* process : ranks) describe(*process, problem, clauses);
        std::ranges::sort(problem.ranks, {}, &RankAtFault::rank);
        problem.text = lead + ": " + joinClauses(clauses) + '.';
        return problem;
    }

    std::optional<ScriptMistake> pause() const {
        const bool isStarting = attempt_.steps == 0 && waits_.empty();
        const double patience = std::max(isStarting ? 30.0 : 5.0, 5 * stepSeconds_);
        const bool hasSilentRank = std::ranges::any_of(attempt_.ranks, [this](const RankProcess* process) {
            return !process->exit && silenceOf(*process) >= kSilentAfter;
        });
        const bool isLong = static_cast<double>(stillFor()) >= patience * kSecond;
        if (!isLong && (!hasSilentRank || history_.isOver)) return std::nullopt;
        // A rank's silence says nothing about its progress.
        const bool allAreSilent = std::ranges::all_of(attempt_.ranks, [this](const RankProcess* process) {
            return process->exit || silenceOf(*process) >= kSilentAfter;
        });
        const std::string lead = !isLong || allAreSilent
                                     ? "Records have stopped"
                                     : "No progress for " + wholeSecondsText(stillFor()) +
                                           (history_.isOver ? " before the job ended" : "");
        return describeAll(
            MistakeKind::Stalled, lead,
            hasSilentRank     ? "A silent rank may have been killed or suspended, hold Python's GIL, or "
                                "be unable to write its records."
            : history_.isOver ? "The records do not prove a mismatch or a deadlock."
                              : "The records do not prove a mismatch or a deadlock, so the job may "
                                "still continue.");
    }

    std::optional<ScriptMistake> lostRanks() const {
        if (!history_.isOver || std::ranges::all_of(attempt_.ranks, [](auto* one) { return hasLeft(*one); }))
            return std::nullopt;
        const auto failed =
            std::ranges::find_if(attempt_.ranks, [](auto* one) { return failedInCall(*one); });
        const bool someVanished = std::ranges::any_of(
            attempt_.ranks, [](auto* one) { return !one->exit && !(one->death && one->death->code); });
        std::string advice = someVanished
                                 ? "A rank that ends without an exception was killed, for example for "
                                   "lack of memory or by a time limit. Gloo also aborts a rank whose "
                                   "tensor is smaller than its peer's. "
                                 : "";
        if (failed != attempt_.ranks.end())
            advice += "Rank " + std::to_string((*failed)->rank) + " raised " + (*failed)->exit->error;
        while (advice.ends_with(' ')) advice.pop_back();
        return describeAll(history_.isLost ? MistakeKind::Stalled : MistakeKind::Exception,
                           history_.isLost ? "The records end before the job" : "The job ended early",
                           std::move(advice));
    }

    const JobHistory& history_;
    const Attempt& attempt_;
    const double stepSeconds_;
    Micros now_;
    std::map<std::tuple<ChannelId, std::int64_t, bool>, std::vector<std::int32_t>> absent_;
    std::map<std::int32_t, std::vector<Wait>> waits_;  ///< by rank; never empty
};

}  // namespace

std::optional<Trouble> findTrouble(const JobHistory& history, double stepSeconds) {
    if (auto waiting = explainArrivals(history)) return Trouble{*std::move(waiting)};
    auto trouble = history.awaitsRanks ? std::nullopt : TroubleFinder(history, stepSeconds).find();
    if (trouble && trouble->problem.kind != MistakeKind::Exception)
        if (const std::string frames = differingFrames(history.attempts.back()); !frames.empty())
            trouble->problem.advice =
                frames + (trouble->problem.advice.empty() ? "" : " ") + trouble->problem.advice;
    return trouble;
}

}  // namespace rondo::live
