// A ZeRO run changes its workers by joining their shards and dealing them out again.
#include <algorithm>

#include "engine/checkpoint/sharded_state.h"
#include "engine/coordinator/world.h"

namespace rondo {

bool World::lostShards() {
    if (!shards_) return false;
    noteKilled();
    if (!over_) halt(why_, kAnswerWithin);
    if (noWorkerAnswered()) return true;
    const std::int64_t done = stepsDone();
    joinedShards_ = joinShardsAfter(done);
    // One group may have ended a step that the others have not applied yet.
    if (!joinedShards_ && done > first_.value) joinedShards_ = joinShardsAfter(done - 1);
    // If nobody is gone, the connections have failed, which end() reports.
    const auto gone = [](const Member& m) { return m.lost || m.killed; };
    return !joinedShards_ && std::ranges::any_of(members_, gone);
}

std::optional<RankState> World::joinShardsAfter(std::int64_t done) {
    if (done == 0) return run_.fromFile ? stateOfInitial(run_.initial) : RankState{};
    const auto hasShard = [&](Rank rank) {
        const Member& member = members_[rank.index()];
        return !member.lost && !member.killed && member.endState && member.endState->state.stepsDone == done;
    };
    RankState whole;
    const int size = shards_->groupSize(), workers = static_cast<int>(members_.size());
    for (int place = 0; place < size; ++place) {
        Rank replica{place};
        while (replica.value < workers && !(hasShard(replica) && fetchShard(replica, done, whole)))
            replica.value += size;
        if (replica.value >= workers) return std::nullopt;
    }
    return whole;
}

bool World::fetchShard(Rank rank, std::int64_t done, RankState& whole) {
    Member& source = members_[rank.index()];
    source.endState.reset();
    run_.pool.order(source.id, EndWorld{generation_, true, why_});
    await({rank}, kAnswerWithin);
    if (!source.endState) return false;
    RankState& kept = source.endState->state;
    const RankState shard = std::exchange(kept, RankState{kept.stepsDone, {}, {}});
    if (shard.stepsDone != done || (shard.floats.empty() && !spec_.weights.modelled)) return false;
    if (const auto wrong = validator_->wrongWith(rank, shard)) {
        lose(source, " sent a state that cannot be restored: " + *wrong);
        return false;
    }
    addShardToState(shard, *shards_, rank, whole);
    return true;
}

}  // namespace rondo
