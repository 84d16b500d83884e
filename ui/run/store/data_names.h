#pragma once

#include <QString>

#include "engine/results/metrics.h"

namespace rondo::ui {

class RunStore;

// Names come from the run's report, or until then from the data's files. They are empty where there is only a
// number.

QString clientName(const RunStore& store, int client);
QString labelName(const RunStore& store, int label);
/// The name, or "Client 3".
QString clientTitle(const RunStore& store, int client);

/// From the run's results, or until then from the data's files.
Metric mainScoreOf(const RunStore& store);

}  // namespace rondo::ui
