#pragma once

#include <span>
#include <stop_token>
#include <string>

#include "engine/data/batches/client_split.h"
#include "engine/model/model_plan.h"
#include "engine/results/report.h"

namespace rondo {

/// Trains the baselines of a finished FedAvg run, and adds them to the report's scores. Two start from the
/// `initial` weights, and make as many passes over their data as the clients did: one model on the pooled
/// data, and one for each client alone. A personalised model is the `final` one after one more round of a
/// client's local training. Returns a sentence if some are missing. After a stop, the report is unchanged.
std::string addBaselines(Report& report, const Dataset& data, const ClientSplit& split,
                         const ModelPlan& model, std::span<const float> initial, std::span<const float> final,
                         const std::stop_token& stop);

}  // namespace rondo
