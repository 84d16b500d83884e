#pragma once

#include <stop_token>
#include <string>

#include "engine/base/result.h"
#include "engine/spec/run_spec.h"

namespace rondo {

struct ModelSource {
    std::string file;        ///< a Python file, which runs with the user's rights
    std::string expression;  ///< that makes the nn.Module, such as "Net()"
    SampleShape input;
};

/// Converts the module with rondo.models.convert, which writes into `folder`. Of the settings that it
/// returns, only `model` and `weights` count. No process outlives the call.
Result<RunSpec> convertModel(const ModelSource& source, const std::string& folder,
                             const std::stop_token& stop);

}  // namespace rondo
