#pragma once

#include <optional>

#include "engine/data/dataset.h"
#include "engine/events/event.h"
#include "engine/results/class_scores.h"
#include "engine/training/tensors/replica.h"

namespace rondo {

struct Scores {
    double accuracy = 0, loss = 0;
    ConfusionMatrix confusion = ConfusionMatrix();  ///< for sequences, it counts tokens
    std::vector<std::uint8_t> predicted = {};       ///< by sample; empty for sequences
    std::vector<float> outputs = {};  ///< by sample in regression, which has only these and the loss
    std::optional<double> auc = {};   ///< for two classes
    std::vector<float> margins = {};  ///< by sample, for two classes: by how much the second output leads
    std::vector<float> losses = {};   ///< by sample, unless that is a sequence or has a target
};

/// Accuracy, mean loss and predictions over all samples. Leaves gradients unchanged. Cost: one forward pass
/// over the set.
Scores evaluate(const Replica& replica, const Samples& samples);
/// The same for a model that `outputsOf` computes. `seconds`: about how long one core would take for all
/// samples.
Scores evaluateOutputs(ModelPlan::Loss loss, const Samples& samples, double seconds,
                       FunctionRef<torch::Tensor(const torch::Tensor& inputs)> outputsOf);

/// The test loss of the exact least-squares solution on the training samples. Empty unless the model is a
/// linear regression, and for more than 500 features or five million values.
std::optional<double> exactTestLoss(const ModelPlan& model, const Dataset& data);

/// The model's predictions over the part of the plane where nearly all of `samples` are, for display; only
/// for samples with two features and up to 16 classes.
std::optional<DecisionBoundary> decisionBoundary(const Replica& replica, const Samples& samples);

/// The samples of clients are private, so their preview shows the server's.
inline const Samples& previewedSamples(const Dataset& data, bool hasClients) {
    return hasClients ? data.test : data.train;
}

/// The predicted classes of the first images; empty for other data.
std::vector<std::uint8_t> classifyPreview(const Replica& replica, const Samples& samples);

/// A few training samples for display: points, or the first pictures.
std::optional<DataPreview> previewOf(const Samples& samples);

}  // namespace rondo
