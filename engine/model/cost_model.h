#pragma once

#include <cstdint>
#include <vector>

#include "engine/base/clock.h"
#include "engine/base/ids.h"
#include "engine/model/model_plan.h"
#include "engine/spec/run_spec.h"

namespace rondo {

struct LayerTimes {
    Picoseconds backwardInput{0}, backwardWeight{0};
};

/// Computation time in virtual time: arithmetic divided by device speed, or the times given in the settings.
/// A given time (forward_ms …) is that of one full batch, whatever the model; its backward pass is divided
/// among the layers in proportion to their arithmetic. Times given for each layer are those of one full batch
/// or micro-batch. With `times.samples` or `batch_split: speed`, given times scale with the samples. Loading,
/// partitioning and evaluating take no time.
class CostModel {
  public:
    /// Throws BadInput if the settings give times for some layers only.
    CostModel(const RunSpec& spec, const ModelPlan& model);

    Picoseconds forward(Rank rank, std::int64_t samples) const;
    /// For each layer in the model's order. The sums over layers are exact.
    std::vector<LayerTimes> backward(Rank rank, std::int64_t samples) const;
    Picoseconds update(Rank rank) const;
    /// Of encoding or decoding (CodecFlops). It follows the device speed even if other times are given.
    Picoseconds compression(Rank rank, double flops) const { return time(rank, flops * compressionCost_); }

    // The same for the layers [firstLayer, endLayer); adjacent ranges add up exactly. Given times are
    // returned whatever the range, since only the caller knows which share of a stage it is.
    Picoseconds forward(Rank rank, std::int64_t samples, int firstLayer, int endLayer) const;
    Picoseconds backwardInput(Rank rank, std::int64_t samples, int firstLayer, int endLayer) const;
    Picoseconds backwardWeight(Rank rank, std::int64_t samples, int firstLayer, int endLayer) const;
    Picoseconds update(Rank rank, std::int64_t parameters) const;

    /// Whether forward_ms and the like are given: the time of one batch on a worker, or of one micro-batch on
    /// a stage.
    bool typedIn() const { return typedIn_; }
    /// The factor on a given time for a pass over `samples` samples. With `times.stages`, that is a pass
    /// through the whole model.
    double givenTimeFactor(std::int64_t samples) const;
    double speedOf(Rank rank) const { return speeds_[rank.index()]; }

  private:
    Picoseconds time(Rank rank, double flops) const;
    struct Work {
        double (LayerPlan::*flops)() const;
        double LayerTimesSpec::*milliseconds;
    };
    static const Work kForward, kBackwardInput, kBackwardWeight;
    Picoseconds upTo(Rank rank, std::int64_t samples, const Work& work, int endLayer) const;
    Picoseconds range(Rank rank, std::int64_t samples, const Work& work, int first, int end) const;
    const ModelPlan& model_;
    std::vector<double> speeds_;
    double flopsPerSecond_, updateFlops_;  // of an update: for one parameter
    double compressionCost_;
    TimesSpec times_;
    bool typedIn_;
    double givenTimeStages_ = 1;   // that make up the model
    double givenTimeSamples_ = 0;  // for which times are given; 0 if they hold for any number
};

/// Floats of optimiser state for each weight.
int optimizerFloats(const OptimizerSpec& optimizer);

/// The fixed time that a pipeline stage of normal speed adds to each pass; 0 in runs without such stages.
double passOverheadMsOf(const RunSpec& spec);

}  // namespace rondo
