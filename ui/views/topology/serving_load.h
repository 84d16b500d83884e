#pragma once

#include <optional>

#include "engine/serving/serving_figures.h"
#include "ui/views/topology/diagram_scene.h"

namespace rondo::ui {

/// The load on a serving system: at a moment, on average over a finished run, or as predicted.
struct ServingLoad {
    enum class Basis { Predicted, Moment, Mean };
    Basis basis = Basis::Predicted;
    std::optional<double> requestsPerSecond, responsesPerSecond, queue, busy, meanBatch, p95Ms;
    double peakQueue = 0;  ///< of the run so far
    /// The replicas that run and that are starting. For a mean, `running` is the most that ever ran.
    int running = 0, starting = 0;

    /// `predicted` is used for a scene without a run. O(ServingHistory::kMostPoints).
    static ServingLoad of(const DiagramScene& scene, const std::optional<ServingFigures>& predicted);
    /// For a worker that is busy for this fraction of the time.
    bool saturates(const RunSpec& spec, std::optional<double> utilisation) const;
};

/// What queueing theory predicts for the scene's settings; empty if they are invalid.
std::optional<ServingFigures> predictedServing(const DiagramScene& scene);

}  // namespace rondo::ui
