#pragma once

#include <QString>

#include "ui/pages/shared_cluster/cluster_document.h"
#include "ui/views/curves/metrics_values.h"

// What the Cluster page says about settings and results.

namespace rondo::ui {

/// A problem after the labels of its place: "Job 2, Devices: Expected 1 to 8, not 9."
QString clusterProblemText(const Problem& problem, const ClusterDocument& document);

/// What the last of the settings' moves cost and when it pays off, or why it was not made.
QString lastMoveText(const SimulatedJobs& jobs);

/// The simulation's notes, such as moves that were not made. `ofSettings` adds those on settings of runs that
/// the cluster ignores.
QString clusterNotesText(const SimulatedJobs& jobs, bool ofSettings);

/// Mean completion time, makespan and utilisation; only their names if `jobs` is null.
HeadlineMetrics clusterMetrics(const SimulatedJobs* jobs);

}  // namespace rondo::ui
