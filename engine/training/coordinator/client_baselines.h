#pragma once

#include <span>
#include <stop_token>
#include <string>

#include "engine/data/client_split.h"
#include "engine/model/model_plan.h"
#include "engine/results/report.h"

namespace rondo {

/// Trains the two baselines of a finished FedAvg run from its initial weights, and adds them to the report's
/// scores: one model on the pooled data, and one for each client alone. They make as many passes over their
/// data as the clients did. Returns a sentence if some are missing. After a stop, the report is unchanged.
std::string addBaselines(Report& report, const Dataset& data, const ClientSplit& split,
                         const ModelPlan& model, std::span<const float> initial, const std::stop_token& stop);

}  // namespace rondo
