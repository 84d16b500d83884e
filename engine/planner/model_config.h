#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "engine/base/result.h"
#include "engine/model/language_model.h"

namespace rondo {

struct ImportedModel {
    LanguageModel model;
    std::vector<std::string> notes;  ///< a sentence for each value that was guessed or changed
    std::string sequenceNote = {};   ///< the one among them that is about the sequence length, if any
};

/// Reads the config.json of a Hugging Face decoder (model_types.h); `path` may also be its folder.
/// Other architectures are refused, because their sizes would be wrong.
/// Problems name the file and the key.
Result<ImportedModel> readModelConfig(const std::string& path);
/// The same for the bytes of a file with this name.
Result<ImportedModel> parseModelConfig(const std::string& file, std::string bytes);

}  // namespace rondo
