#pragma once

#include <cstdint>
#include <span>

#include "engine/data/batches/client_split.h"
#include "engine/results/report.h"

namespace rondo {

/// Fills in the report's score for each client from the class that the model predicts for each test sample,
/// or in regression from its `outputs`.
///
/// A client that the data names is scored on its own test samples. Otherwise the accuracy for each class is
/// weighted by the client's training labels, unless those are private. Cost: one pass over the labels.
void scoreClients(Report& report, const Dataset& data, const ClientSplit& split,
                  std::span<const std::uint8_t> predicted, std::span<const float> outputs = {});

/// Names the clients for which the federated model beats training alone, and those for which it loses. A
/// difference counts if it exceeds twice its standard error. Empty without baselines.
std::string describeGains(const Report& report);

}  // namespace rondo
