#pragma once

#include <QString>
#include <cstddef>
#include <span>
#include <vector>

#include "engine/events/event.h"
#include "ui/run/store/links.h"

namespace rondo::ui {

/// The time in which a fault had effect, in run seconds: from `begin` to before `end`, which is infinite for
/// a permanent one. `fault`: its index among the run's faults.
struct FaultTime {
    double begin = 0, end = 0;
    std::size_t fault = 0;
};
/// Ordered by `begin`. A worker publishes its fault at its next step, so events may come in another order.
std::vector<FaultTime> timesOf(std::span<const FaultHappened> faults);

bool isOfLink(FaultKind kind);
bool activeAt(const FaultHappened& fault, double seconds);
/// A fault of the link between these two ranks, in either direction.
bool strikes(const FaultHappened& fault, LinkId link);
/// A fault of this worker, not of one of its links.
bool strikes(const FaultHappened& fault, int rank);
/// The worker had left the run by then.
bool isGone(std::span<const FaultHappened> faults, int rank, double seconds);

/// The factor by which a fault lengthens the transfers over a link at that time.
double slowdownAt(std::span<const FaultHappened> faults, LinkId link, double seconds);

}  // namespace rondo::ui
