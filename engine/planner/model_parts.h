#pragma once

#include <string>
#include <vector>

#include "engine/base/result.h"
#include "engine/model/language_model.h"

namespace rondo {

// A model's parts as "key=value", with the keys of model.kind decoder, for `rondo-cli plan --part`.

/// The parts in which a GPT differs from a plain GPT, or any other model from a Llama.
std::vector<std::string> partAssignments(const LanguageModel& model);
/// Problems name the key.
Result<LanguageModel> withParts(LanguageModel model, const std::vector<std::string>& assignments);

}  // namespace rondo
