#pragma once

#include <optional>
#include <string>

#include "engine/base/result.h"
#include "engine/spec/run_spec.h"

namespace rondo::ui {

/// `next` after the user changed the setting at `path` in `before`, with the other settings adjusted so that
/// the run is valid again: a table gets an MLP instead of LeNet, and removed workers lose their overrides.
/// The setting at `path` is never adjusted; of a group with a kind, only the kind is protected. Problems that
/// `before` already had, and those that need the user's input, remain. So do problems that only another
/// strategy or place solves, and after a change of the strategy's options or of the place, those that need a
/// change of the experiment. repaired() solves them on request.
RunSpec adjusted(const RunSpec& before, RunSpec next, const std::string& path);

/// Changes only the strategy's own options, such as the micro-batches, as far as that solves problems.
RunSpec withOptionsFitted(const RunSpec& spec);
/// Gives a hybrid a mesh of as many ranks as it has workers.
RunSpec withMeshForWorkers(RunSpec spec);

/// True for a problem that a change of other settings may solve, unlike a missing file.
bool isConflict(const Problem& problem);
/// A small change that solves all conflicts; empty if none is found. It keeps the setting at `path`, the
/// strategy and the place where it can, in this order.
std::optional<RunSpec> repaired(const RunSpec& spec, const std::string& path);

/// The same run with `worker` renumbered to be the last one, so that lowering the count removes it.
RunSpec withWorkerLast(RunSpec spec, int worker);

}  // namespace rondo::ui
