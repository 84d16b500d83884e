#pragma once

#include <optional>

#include "engine/data/dataset.h"
#include "engine/events/event.h"
#include "engine/training/tensors/replica.h"

namespace rondo {

struct Scores {
    double accuracy = 0, loss = 0;
};

/// Accuracy and mean loss over all samples. Leaves gradients unchanged. Cost: one forward pass over the set.
Scores evaluate(const Replica& replica, const Samples& samples);

/// The model's predictions over the part of the plane where nearly all of `samples` are, for display; only
/// for samples with two features and up to 16 classes.
std::optional<DecisionBoundary> decisionBoundary(const Replica& replica, const Samples& samples);

/// The samples of clients are private, so their preview shows the server's.
inline const Samples& previewedSamples(const Dataset& data, bool hasClients) {
    return hasClients ? data.test : data.train;
}

/// The predicted classes of the first `count` samples. Not for sequences.
std::vector<std::uint8_t> predictedClasses(const Replica& replica, const Samples& samples,
                                           std::int64_t count);
/// The predicted classes of the first images; empty for other data.
std::vector<std::uint8_t> classifyPreview(const Replica& replica, const Samples& samples);

/// A few training samples for display: points, or the first pictures.
std::optional<DataPreview> previewOf(const Samples& samples);

}  // namespace rondo
