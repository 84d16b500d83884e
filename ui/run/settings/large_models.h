#pragma once

#include <string_view>

#include "engine/model/language_model.h"
#include "engine/settings/form.h"
#include "engine/spec/run_spec.h"

namespace rondo::ui {

/// Turns the settings into a large-model run of a few steps. It keeps a GPT or Llama and a large_model
/// algorithm; otherwise it is Llama 3 8B on 32 GPUs. The data and the cluster stay, although they are unused.
void enterLargeModel(RunSpec& spec);
/// Replaces a GPT or Llama, its plan and its cluster by those of a new experiment. Other choices stay.
void leaveLargeModel(RunSpec& spec);

/// The path of the form's choice among GPT-2, Llama 3 and so on. It is no setting: a choice sets the shape.
inline constexpr std::string_view kNamedModelPath = "model.named";
/// The row of that choice. Its value is "custom" if no named model has this shape.
FormRow namedModelRow(const LanguageModel& model);

}  // namespace rondo::ui
