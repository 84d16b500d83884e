// Recovering a model that no worker has in full. A ZeRO run joins its shards and deals them out again.
#include <algorithm>
#include <set>

#include "engine/training/checkpoint/resume.h"
#include "engine/training/checkpoint/sharded_state.h"
#include "engine/training/coordinator/world.h"
#include "engine/training/ranks/interrupted_state.h"

namespace rondo {

namespace {

/// Overwrites the rank's own chunks in the whole model. In stages 1 and 2 only those are sure to be current.
void putOwnChunks(std::span<const float> weights, const ShardLayout& layout, Rank rank,
                  std::span<float> whole) {
    std::vector<float> chunks(static_cast<std::size_t>(layout.shardSize(rank)));
    layout.takeShard(weights, rank, chunks);
    layout.putShard(chunks, rank, whole);
}

}  // namespace

std::optional<Rank> World::holderOfStage(Rank rank) const {
    if (members_[rank.index()].survived()) return rank;
    MeshPlace place = placeOf(stages_->mesh, rank);
    for (place.data = 0; place.data < stages_->mesh.data; ++place.data)
        if (const Rank twin = rondo::rankOf(stages_->mesh, place); members_[twin.index()].survived())
            return twin;
    return std::nullopt;
}

bool World::hasAllParts() const {
    for (Rank rank{0}; stages_ && rank.index() < members_.size(); ++rank.value)
        if (!holderOfStage(rank)) return false;
    if (!shards_) return true;
    std::vector<bool> held(static_cast<std::size_t>(shards_->groupSize()));
    for (std::size_t rank = 0; rank < members_.size(); ++rank)
        if (members_[rank].survived()) held[rank % held.size()] = true;
    return std::ranges::count(held, false) == 0;
}

bool World::stagesFit() {
    if (!traits_.flushes || !hasAllParts()) return false;
    const std::int64_t done = stepsDone();
    std::set<std::int64_t> updates;
    std::map<Rank, RankState> copies;
    for (Rank rank{0}; rank.index() < members_.size(); ++rank.value) {
        const auto holder = holderOfStage(rank);
        auto state = holder ? fetchState(*holder) : std::nullopt;
        if (!state || state->stepsDone != done) return false;
        for (const auto& [name, count] : state->counts)
            if (name == "stage.updates") updates.insert(count);
        if (holder != rank) copies[rank] = *std::move(state);
    }
    if (updates.size() > 1) return false;
    // The error feedback of compression is each replica's own.
    for (auto& [rank, state] : copies) dropCompressionState(state);
    copiedStages_ = std::move(copies);
    return true;
}

bool World::joinRemainingShards() {
    if (noWorkerAnswered()) return false;
    const std::int64_t done = stepsDone();
    joinedShards_ = joinShardsAfter(done);
    // One group may have ended a step that the others have not applied yet.
    if (!joinedShards_ && done > first_.value && hasAllParts()) joinedShards_ = joinShardsAfter(done - 1);
    return joinedShards_.has_value();
}

std::optional<RankState> World::joinShardsAfter(std::int64_t done) {
    if (done == 0) return run_.fromFile ? stateOfInitial(run_.initial) : RankState{};
    const auto hasShard = [&](Rank rank) {
        const Member& member = members_[rank.index()];
        return member.survived() && member.endState->state.stepsDone == done;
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
    auto shard = fetchState(rank);
    if (!shard || shard->stepsDone != done || (shard->floats.empty() && !spec_.weights.modelled))
        return false;
    eraseEntry(*shard, kNotGathered);
    if (const auto wrong = validator_->wrongWith(rank, *shard)) {
        lose(members_[rank.index()], " sent a state that cannot be restored: " + *wrong);
        return false;
    }
    const std::vector<float>* own = findFloats(*shard, "weights");
    std::vector<float>* joined = findFloats(whole, "weights");
    if (own && joined && !shards_->sharding().parameters()) {
        putOwnChunks(*own, *shards_, rank, *joined);
        eraseEntry(*shard, "weights");
    }
    addShardToState(*shard, *shards_, rank, whole);
    return true;
}

}  // namespace rondo
