#include "engine/results/large_model_report.h"

#include "engine/model/large/plan_estimate.h"

namespace rondo {

LargeModelReport throughputOf(const LargeRun& run, double samplesPerSecond) {
    if (samplesPerSecond <= 0) return {run.plan.gpus()};
    return {run.plan.gpus(), mfuOf(run, static_cast<double>(run.plan.globalBatch()) / samplesPerSecond),
            samplesPerSecond * static_cast<double>(run.model.sequence)};
}

}  // namespace rondo
