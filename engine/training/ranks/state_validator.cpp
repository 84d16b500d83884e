#include "engine/training/ranks/state_validator.h"

#include <algorithm>

#include "engine/algorithms/compression/compressor.h"
#include "engine/algorithms/outer_optimizer.h"
#include "engine/algorithms/pipeline/schedule_stream.h"
#include "engine/algorithms/pipeline/stage_buckets.h"
#include "engine/algorithms/pipeline/stage_plan.h"
#include "engine/base/result.h"
#include "engine/comm/collectives/collectives.h"
#include "engine/training/checkpoint/sharded_state.h"
#include "engine/training/ranks/client_memory.h"
#include "engine/training/ranks/torch_server.h"
#include "engine/training/tensors/weight_stash.h"

namespace rondo {

namespace {

template <class Value>
std::vector<std::string> namesOf(const std::vector<std::pair<std::string, Value>>& entries) {
    std::vector<std::string> names;
    for (const auto& [name, value] : entries) names.push_back(name);
    std::sort(names.begin(), names.end());
    return names;
}

/// Describes the first difference.
std::string difference(const std::vector<std::string>& sent, const std::vector<std::string>& expected) {
    const auto [a, b] = std::mismatch(sent.begin(), sent.end(), expected.begin(), expected.end());
    if (b != expected.end() && (a == sent.end() || *b < *a)) return "the entry " + *b + " is missing";
    return "it has an unexpected or duplicate entry";
}

}  // namespace

StateValidator::StateValidator(const RunSpec& spec, const ModelPlan& model, const StagePlan* plan,
                               std::span<const float> initial)
    : spec_(spec),
      model_(model),
      plan_(plan),
      initial_(initial),
      buckets_(planBuckets(model, spec.algorithm)),
      shards_(shardLayoutOf(spec, model)) {}

RankState StateValidator::ofWeights(const RankState& state, std::int64_t count, std::int64_t trained) const {
    RankState again;
    if (spec_.weights.modelled) return again;
    std::vector<float> weights(static_cast<std::size_t>(count));
    takeWeights(state, weights);
    again.floats.emplace_back("weights", std::move(weights));
    const auto optimizer = makeOptimizer(updateRule(spec_));
    optimizer->restore(state, trained);
    optimizer->save(again);
    return again;
}

RankState StateValidator::ofStage(Rank rank, const RankState& state) const {
    RankState again;
    StateReader reader(state, "stage.");
    again.counts.emplace_back("stage.updates", reader.count("updates", 0).value_or(0));
    if (spec_.weights.modelled) {
        reader.end("this stage");
        return again;
    }
    const MeshPlace place = placeOf(plan_->mesh, rank);
    StageWeights weights(partsOf(model_, *plan_, place), initial_, plan_->frozenLayers, updateRule(spec_), 1);
    WeightStash stash(weights, maxWeightDelay(plan_->schedule, place.stage));
    weights.restore(state);
    stash.restore(reader);
    reader.end("this stage");
    weights.save(again);
    stash.save(again);
    return again;
}

RankState StateValidator::restored(Rank rank, const RankState& state) const {
    const int workers = static_cast<int>(spec_.workers), server = rank.value - workers;
    if (const ClientsSpec* clients = clientsOf(spec_)) {
        const std::int64_t trained = model_.trainedParameters();
        RankState again = ofWeights(state, server >= 0 ? trained : model_.parameters(), trained);
        // The server runs on the host, and checks the rest of its state when it restores it.
        if (server >= 0) return state;
        for (const std::string_view entry : {kSavedMemories, kResumedMemories})
            if (auto memories = readMemories(state, entry, clients->clients)) {
                ClientData trial;
                restoreMemories(*std::move(memories), spec_, buckets_, trial);
                if (entry == kSavedMemories) again.floats.emplace_back(entry, std::vector<float>());
            }
        return again;
    }
    if (server >= 0) {
        const auto [begin, end] = chunkOf(model_.trainedParameters(), traitsOf(spec_).servers, server);
        RankState again = ofWeights(state, end - begin, end - begin);
        // A server saves these for some workers only.
        for (const auto& count : state.counts)
            if (count.first.starts_with(kAnswered)) again.counts.push_back(count);
        return again;
    }
    if (shards_)
        return ofWeights(state, shards_->ofParameters().shardSize(rank), shards_->trainedShardSize(rank));
    RankState again =
        plan_ ? ofStage(rank, state) : ofWeights(state, model_.parameters(), model_.trainedParameters());
    const std::vector<BucketRange> buckets =
        plan_ ? stageBuckets(model_, *plan_, placeOf(plan_->mesh, rank).stage) : buckets_;
    if (const auto compressor = makeCompressor(spec_, rank, buckets)) {
        compressor->restore(state);
        compressor->save(again);
    }
    if (const auto outer = makeOuterOptimizer(spec_, model_)) {
        outer->restore(state);
        outer->save(again);
    }
    return again;
}

RankState StateValidator::ofNewWorker(Rank rank, std::span<const float> weights,
                                      std::int64_t stepsDone) const {
    RankState state{stepsDone, {}, {}};
    if (plan_) {
        const std::int64_t perStep = plan_->updatesEachMicroBatch() ? plan_->microBatches() : 1;
        state.counts.emplace_back("stage.updates", stepsDone * perStep);
        StageWeights(partsOf(model_, *plan_, placeOf(plan_->mesh, rank)), weights, plan_->frozenLayers,
                     updateRule(spec_), 1)
            .save(state);
        return state;
    }
    state.floats.emplace_back("weights", std::vector<float>(weights.begin(), weights.end()));
    if (shards_) return shardOfState(state, *shards_, rank);
    if (const auto outer = makeOuterOptimizer(spec_, model_)) {
        const auto trained = std::span(state.floats.front().second)
                                 .subspan(static_cast<std::size_t>(model_.frozenParameters()));
        outer->begin(trained, Step{static_cast<std::int32_t>(stepsDone)});
        outer->save(state);
    }
    return state;
}

std::optional<std::string> StateValidator::wrongWith(Rank rank, const RankState& sent) const {
    try {
        const RankState again = restored(rank, sent);
        if (const auto names = namesOf(sent.floats), expected = namesOf(again.floats); names != expected)
            return difference(names, expected);
        if (const auto names = namesOf(sent.counts), expected = namesOf(again.counts); names != expected)
            return difference(names, expected);
    } catch (const BadInput& problem) {
        return problem.what();
    }
    return std::nullopt;
}

}  // namespace rondo
