#pragma once

#include <string>

#include "engine/spec/run_spec.h"

namespace rondo::ui {

/// `next` after the user changed the setting at `path` in `before`, with the other settings adjusted so that
/// the run is valid again: a table gets an MLP instead of LeNet, and removed workers lose their overrides.
/// The setting at `path` is never adjusted; of a group with a kind, only the kind is protected. Problems that
/// `before` already had, and those that need the user's input, remain.
RunSpec adjusted(const RunSpec& before, RunSpec next, const std::string& path);

/// The same run with `worker` renumbered to be the last one, so that lowering the count removes it.
RunSpec withWorkerLast(RunSpec spec, int worker);

}  // namespace rondo::ui
