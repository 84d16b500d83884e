#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "engine/base/rank_state.h"
#include "engine/comm/communicator.h"
#include "engine/model/running_statistics.h"
#include "engine/spec/run_spec.h"

namespace rondo {

/// One worker's copy of the shared weights θ of local SGD, and the optimiser that updates them. Its gradient
/// is Δ = mean(θ − local weights). With momentum μ, rate η and u ← μu + Δ, SGD subtracts ηu from θ, and
/// Nesterov subtracts η(Δ + μu), as in PyTorch. Running statistics of batch normalisation are only averaged.
///
/// It holds θ, Δ and, with momentum, u. For a shape-only model it only counts the rounds.
class OuterOptimizer {
  public:
    OuterOptimizer(const LocalSgdAlgorithm& spec, const ModelPlan& model);

    /// Call it before the first local step. Unless a state was restored, all workers have these weights, and
    /// they become θ.
    void begin(Values weights, Step first);
    /// θ − weights, in a buffer that the caller sums over the workers. An all-reduce that fails halfway
    /// therefore leaves the weights intact.
    Values delta(Values weights);
    /// Updates θ with that buffer's sum over `workers` workers, and copies θ to `weights`.
    void update(int workers, Values weights);
    /// True between delta() and update(), also in a state that was saved then.
    bool awaitsSum() const { return awaitsSum_; }

    void save(RankState& state) const;
    /// Throws BadInput if the state has entries of another size, or has local weights but no θ.
    void restore(const RankState& state);

  private:
    const std::int64_t period_, parameters_;
    const RunningStatistics statistics_;
    const bool nesterov_;
    const float rate_, momentum_;
    std::vector<float> shared_, velocity_, delta_;
    std::optional<std::int64_t> rounds_;
    bool awaitsSum_ = false;
};

/// Null unless the run uses local SGD.
std::unique_ptr<OuterOptimizer> makeOuterOptimizer(const RunSpec& spec, const ModelPlan& model);

/// Implemented by workers whose state is saved and handed over. The workers of a dry run have none.
class KeepsOuterOptimizer {
  public:
    virtual OuterOptimizer* outerOptimizer() = 0;

  protected:
    ~KeepsOuterOptimizer() = default;
};

/// The synchronisations that led to a worker's state; empty unless it is a state of local SGD.
std::optional<std::int64_t> outerRoundsIn(const RankState& state);

}  // namespace rondo
