#pragma once

namespace rondo {
class RunControl;
}

namespace rondo::cli {

/// With RONDO_PAUSE_AT=N, a run in the terminal pauses after N steps, until a signal ends it. A test can so
/// interrupt it at a known step. Throws BadInput if N is not a number of steps.
void schedulePauseFromEnvironment(RunControl& control);

}  // namespace rondo::cli
