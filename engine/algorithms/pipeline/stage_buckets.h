#pragma once

#include <vector>

#include "engine/algorithms/pipeline/stage_plan.h"
#include "engine/model/bucket_plan.h"

namespace rondo {

/// The ranges of a stage's gradients that its replicas compress and all-reduce together. A bucket never mixes
/// tensors that are split across tensor ranks with tensors of which each has a copy: the copies would
/// otherwise be compressed differently and drift apart. Nor does it mix layers that freeze with layers that
/// do not.
std::vector<BucketRange> stageBuckets(const ModelPlan& model, const StagePlan& plan, int stage);

/// False if the bucket's layers are frozen in that step.
inline bool isTrained(const BucketRange& bucket, const StagePlan& plan, Step step) {
    return !plan.frozenAt(step) || bucket.completedBy >= plan.frozenLayers;
}

}  // namespace rondo
