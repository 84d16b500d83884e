#pragma once

#include <string_view>

#include "engine/model/language_model.h"
#include "engine/settings/form.h"
#include "engine/spec/run_spec.h"

// A large model shares few settings with a model that is really trained, so the form replaces most of them
// when the user switches between the two.

namespace rondo::ui {

/// The parallel plan with which the strategy "large model" starts.
LargeModelAlgorithm newLargeModelPlan();

/// Replaces the settings by a large-model run. It keeps the name, the seed, the GPUs, a GPT or Llama, and a
/// large_model algorithm; otherwise it is Llama 3 8B on 32 GPUs.
void enterLargeModel(RunSpec& spec);
/// Replaces a GPT or Llama, its plan and its cluster by those of a new experiment. Other choices stay.
void leaveLargeModel(RunSpec& spec);

/// The path of the form's choice among GPT-2, Llama 3 and so on. It is no setting: a choice sets the shape.
inline constexpr std::string_view kNamedModelPath = "model.named";
/// The row of that choice. Its value is "custom" if no named model has this shape.
FormRow namedModelRow(const LanguageModel& model);

}  // namespace rondo::ui
