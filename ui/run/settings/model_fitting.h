#pragma once

#include <cstdint>

#include "engine/model/resolved_run.h"

// Changes that let a model be split into pipeline stages and across tensor ranks.

namespace rondo::ui {

/// The number of consecutive parts into which the run splits the model's layers: p·v in a pipeline, else 1.
std::int64_t modelParts(const RunSpec& spec);
/// 0 if the model doesn't fit the data.
std::int64_t layerCount(const RunSpec& spec, const SampleShape& input);

/// True for a model that the user wrote or trained. No adjustment changes it, or drops its weights.
bool hasOwnModel(const RunSpec& spec);
/// Replaces the model, and drops the initial weights and per-layer times that belonged to the old one.
void replaceModel(RunSpec& spec, const ModelSpec& model);
/// Adds layers until each part can have one. A model of fixed depth stays as it is.
void fitDepth(RunSpec& spec, const SampleShape& input);
/// Rounds widths and attention heads up so that the tensor ranks can divide them. A model that can't be
/// sharded becomes an MLP.
void fitWidths(RunSpec& spec);

/// The smallest number of micro-batches that divides the batch, suits the schedule and keeps the bubble below
/// a third; the largest that fits if none does, and 0 if none fits.
std::int64_t microBatchesFor(std::int64_t batch, std::int64_t stages, ScheduleChoice schedule);

inline std::int64_t nextMultiple(std::int64_t value, std::int64_t of) {
    return (value + of - 1) / of * of;
}

}  // namespace rondo::ui
