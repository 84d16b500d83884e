#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "engine/base/result.h"
#include "engine/model/model_plan.h"
#include "engine/quantization/float_model.h"
#include "engine/quantization/model_footprint.h"
#include "engine/training/checkpoint/checkpoint.h"
#include "engine/training/checkpoint/tensor_file.h"
#include "engine/training/checkpoint/test_score.h"

namespace rondo {

/// What a file remembers of the run that has trained its model.
struct TrainedWith {
    std::string run;  ///< its name
    /// The file has paths as others may see them (sharedPath). readModel looks for the data beside the file,
    /// then in the present folder; data that is in neither has a path where nothing is.
    DataSpec data;
    std::int64_t seed = 1;  ///< of the data
    /// Measured on the training data, or on the test data under differential privacy; may be empty.
    ActivationRanges ranges = {};
    /// A file may lack it. A weights file holds only the shareable part.
    std::optional<DataSchema> schema = {};
    bool privateRun = false;  ///< trained with differential privacy, as far as the file says
    std::optional<TestScore> bestScore = {};  ///< of any model under the file's name; a file may lack it
};

/// Writes all parameters as a .safetensors file ("fc1.weight", "fc1.bias", …; little-endian, float32 or with
/// Precision::Half float16). Its metadata say which model it holds, so that no settings are needed to use it.
/// An existing file is replaced whole or not at all. Empty when it worked.
Problems writeWeights(const std::string& file, const ModelSpec& model, const ModelPlan& plan,
                      std::span<const float> weights, const std::optional<TrainedWith>& trained = {},
                      Precision precision = Precision::Float);

/// A model as a file has it.
struct SavedModel {
    ModelPlan plan;
    std::vector<float> weights;               ///< in the plan's order
    std::optional<TrainedWith> trained = {};  ///< none: the file doesn't say
    ModelSpec spec = {};                      ///< from which the plan was made
};

/// The model in a file of writeWeights or writeCheckpoint. `settings`: of the run that has written the file;
/// needed only for weights whose files don't say which model they hold. Its data replaces
/// what the file says of data. Throws BadInput.
SavedModel readModel(const std::string& file, const std::optional<RunSpec>& settings = {});

/// The whole model of a checkpoint: put together from its parts, or the mean where each worker has its own.
/// `input`: the shape of its samples. Throws BadInput if the model has another size.
SavedModel modelOf(const Checkpoint& checkpoint, const SampleShape& input);

/// The schema in a weights file or checkpoint; empty if it has none. Throws BadInput if it is damaged.
std::optional<DataSchema> schemaIn(const TensorFile& opened, const std::string& file);

/// The best score in a weights file or checkpoint, if it has one.
std::optional<TestScore> bestScoreIn(const TensorFile& file);

/// Whether the file is one of writeCheckpoint.
bool isCheckpoint(const TensorFile& file);
/// Whether readModel needs no settings for it.
bool saysItsModel(const TensorFile& file);

}  // namespace rondo
