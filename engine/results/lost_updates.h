#pragma once

#include <string>

#include "engine/results/report.h"

// What the report of a federated run says about updates that never reached the model.

namespace rondo {

/// As the data names it, or "client 3".
std::string clientName(const RunSpec& spec, const DataSchema& data, std::size_t client);

/// True if the run had rounds, but aggregated no update.
bool lostEveryUpdate(const Report& report);
/// Says how many updates were lost, and to what. Empty if at least a quarter of them were aggregated.
std::string lostUpdatesSentence(const Report& report);

/// Names the clients whose updates were rejected as NaN or infinite. Empty if there are none, or if the run
/// can also lose updates in another way.
std::string rejectedClientsSentence(const Report& report);

}  // namespace rondo
