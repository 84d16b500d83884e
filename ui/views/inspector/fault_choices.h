#pragma once

#include <QString>
#include <vector>

#include "engine/spec/run_spec.h"
#include "ui/run/store/links.h"

namespace rondo::ui {

/// A fault that is offered for one worker or link.
struct FaultChoice {
    QString text;
    FaultSpec fault;
    bool possible = true;
    QString tip;  ///< its consequence, or why it isn't possible
};

/// The state on which the choices depend.
struct FaultSituation {
    const RunSpec& spec;  ///< of the run in progress, or else of the next one
    bool underWay = false;
    QString whyNothing;       ///< why no fault is possible now; empty if some are
    double stepSeconds = 0;   ///< an estimate, used in simulated time only
    std::int64_t atStep = 0;  ///< when the fault happens in the next run
};

/// All faults of a worker or a link. In simulated time they last for a number of steps, because a second may
/// hold a thousand steps or none.
std::vector<FaultChoice> faultChoices(int worker, const FaultSituation& situation);
std::vector<FaultChoice> faultChoices(LinkId link, const FaultSituation& situation);

}  // namespace rondo::ui
