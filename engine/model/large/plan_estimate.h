#pragma once

#include <cstdint>
#include <string_view>

#include "engine/model/large/parallel_plan.h"
#include "engine/model/rank_memory.h"

namespace rondo {

/// Where the time of a step goes on the busiest stage, in seconds.
struct StepBreakdown {
    double compute = 0;  ///< forward and backward passes
    double recompute = 0;
    double tensorTransfer = 0, pipelineTransfer = 0;
    double dataTransfer =
        0;  ///< gradients and, with ZeRO, parameters, as far as computation does not hide them
    double bubble = 0;
    double update = 0;
    double expertTransfer = 0, contextTransfer = 0;

    /// One of the kinds of communication, as a subject of a sentence.
    struct Transfer {
        double StepBreakdown::*seconds;
        std::string_view name;
    };
    const Transfer& longestTransfer() const;
    double transfers() const {
        return tensorTransfer + pipelineTransfer + dataTransfer + expertTransfer + contextTransfer;
    }
    double seconds() const { return compute + recompute + transfers() + bubble + update; }
};

/// The fraction by which a real peak often exceeds the estimate. The manual compares it with measurements.
inline constexpr double kMemoryError = 0.2;

struct PlanEstimate {
    StepBreakdown time;
    double mfu = 0, tokensPerSecond = 0;
    RankMemory memory;  ///< of the stage that needs the most, with the GPU's capacity
    std::int64_t fullestStage = 0;
    std::int64_t defaultsPeak = 0;  ///< see peakWithPyTorchDefaults()

    double stepSeconds() const { return time.seconds(); }
    bool fits() const { return memory.fits(); }
    /// True if it fits, but by less than the error of the estimate.
    bool lacksHeadroom() const {
        return fits() && memory.capacity &&
               (1 + kMemoryError) * static_cast<double>(memory.peak) > static_cast<double>(*memory.capacity);
    }
    /// True if it fits, but PyTorch's defaults would leave no room for CUDA's context.
    bool needsFusedUpdate() const {
        constexpr std::int64_t kContextBytes = 1'000'000'000;
        return fits() && memory.capacity && defaultsPeak > memory.peak &&
               defaultsPeak + kContextBytes > *memory.capacity;
    }
    bool isTight() const { return lacksHeadroom() || needsFusedUpdate(); }
};

/// The step time is within 5% of the simulated step. The plan must be valid.
PlanEstimate estimatePlan(const LargeRun& run);

/// Model FLOPs utilisation: the arithmetic of a step without recomputation, as a fraction of what all GPUs
/// could do at their peak in that time.
double mfuOf(const LargeRun& run, double stepSeconds);

}  // namespace rondo
