#pragma once

#include <boost/json/value.hpp>
#include <string_view>
#include <vector>

#include "engine/events/event.h"
#include "engine/model/resolved_run.h"

namespace rondo {

// The numbers that a lesson can quote from a run: the keys of its report and of results/metrics.h, and these.
// R is a rank; servers follow the workers. Times are in seconds, and a step of a federated run is a round.
//
//     model_bytes            the size of the parameters
//     step_seconds           seconds / steps
//     step_bytes             the payload that all ranks send in a step
//     per_step.R.compute     the time that a rank computes in an average step,
//     per_step.R.transfer    transfers data without computing,
//     per_step.R.waiting     and does neither
//     per_step.R.sent        the payload bytes that it sends
//     per_step.R.received    and receives
//     idle.R                 the fraction of the run in which it waits
//     activation_bytes.S     the most bytes of activations that pipeline stage S stores at once

/// What is known before the run: `spec`, `parameters` and `model_bytes`.
boost::json::value metricsOf(const ResolvedRun& run);
/// True if metricsOf(run) has this path, so that quoting it reveals no result.
bool followsFromSettings(std::string_view path);

/// All metrics of a finished run.
boost::json::value metricsOf(const ResolvedRun& run, const boost::json::value& report);

/// The first steps of a simulated run, computed without training and quickly enough to follow a slider.
///
/// Besides the metrics above it has `steps`, `seconds`, `samples_per_second`, `traffic`, `time_split`,
/// `staleness`, `bubble_fraction`, `mean_bubble`, `peak_activations`, `max_activations`, `second_eigenvalue`
/// and `predicted`, but no loss or accuracy. If the run stops at an accuracy or after a time, the totals of
/// the whole run are missing. A federated or serving run has one round or batch, and only the metrics that
/// theory predicts.
struct RunPreview {
    std::vector<Event> events;  ///< empty if these settings have no preview, as with faults
    boost::json::value metrics;
};
/// Thread: any.
RunPreview previewOf(const ResolvedRun& run);

}  // namespace rondo
