#pragma once

#include "engine/model/language_model.h"
#include "engine/model/resolved_run.h"

namespace rondo {

/// The layers of a GPT or Llama: "embedding", "block1" … and "head". Their parameters and FLOPs add up to
/// exactly those of `model`. The plan is for shape-only runs: LibTorch cannot compute it. Activations are
/// those of 32-bit training without dropout. A tied output layer has its FLOPs, but its weights are the
/// embedding's.
ModelPlan planLanguageModel(const LanguageModel& model);

/// A GPT or Llama reads no dataset. Its data is one global batch of token sequences, which every step uses
/// again, so that no batch is ever shortened.
DataFacts tokenDataOf(const RunSpec& spec, const LanguageModel& model);

}  // namespace rondo
