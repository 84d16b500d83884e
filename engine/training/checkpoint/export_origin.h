#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "engine/training/checkpoint/weights_file.h"

namespace rondo {

/// What an export to ONNX, TorchScript or C says about its model, so that a later run can decide whether to
/// replace it. All three formats contain it as plain text.
struct ExportOrigin {
    std::string task;  ///< a hash of the architecture and the data, as this seed has split it
    std::int64_t seed = 1;
    std::optional<TestScore> bestScore = {};

    /// `schema` is that of `trained`, which may lack it.
    static ExportOrigin of(const ModelSpec& model, const TrainedWith& trained, const DataSchema& schema);
    /// Empty if these bytes of an export have none.
    static std::optional<ExportOrigin> foundIn(std::string_view bytes);

    /// "task=0123456789abcdef01234567;seed=1;best=0.9512;"
    std::string text() const;
    /// As isSameTask() in earlier_model.h.
    bool isSameTask(const ModelSpec& model, const TrainedWith& data) const;
};

}  // namespace rondo
