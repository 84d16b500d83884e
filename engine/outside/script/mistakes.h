#pragma once

#include <map>
#include <stdexcept>
#include <string>
#include <vector>

#include "engine/outside/script/call_matcher.h"

// Finds the words for what went wrong in a script.
namespace rondo {

struct MistakeFound : std::runtime_error {
    explicit MistakeFound(ScriptMistake found) : std::runtime_error(found.text), mistake(std::move(found)) {}
    ScriptMistake mistake;
};

// These throw MistakeFound.
void checkCallsAgree(const PostedCall& first, const PostedCall& second);
void checkSplitsAgree(const MatchedCalls& collective);

/// A mistake that the rank has reported itself.
ScriptMistake reportedMistake(Rank rank, const RankRequest& failure);

/// True for a poll after which the rank may do other work.
bool isMpiTest(const RankRequest& request);

struct BlockedRank {
    const PostedCall& call;
    const RankRequest& wait;
    std::vector<std::int32_t> awaited;
};
/// `exited` has the last request of each rank that is gone. `blocked` must not be empty.
ScriptMistake explainDeadlock(const std::vector<BlockedRank>& blocked,
                              const std::map<Rank, RankRequest>& exited);

/// What one rank does: "waits", "wait", " in recv() at a.py:9".
struct RankClause {
    std::int32_t rank;
    const char *singular, *plural;
    std::string rest;
};
/// "ranks 0–2 wait in barrier() at a.py:7, and rank 3 waits in recv() at a.py:9"
std::string joinClauses(const std::vector<RankClause>& clauses);

/// The notice for a deadlock from which only MPI's buffering has saved the script.
std::string bufferingNotice(const ScriptMistake& deadlock);

/// " at ring.py:17"; empty if the place is unknown.
std::string atPlaceOf(const RankRequest& request);

/// "At script.py:3, rank 2 " and the request's text, as a sentence.
std::string sentenceAbout(Rank rank, const RankRequest& request);

/// A notice if the ranks' NewGroup requests differ; otherwise empty. Only a `finished` run can lack a call.
std::string groupOrderNotice(const std::vector<std::vector<RankRequest>>& callsByRank, bool finished);

}  // namespace rondo
