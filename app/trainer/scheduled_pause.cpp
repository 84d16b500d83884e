#include "app/trainer/scheduled_pause.h"

#include <charconv>
#include <cstdint>
#include <cstdlib>
#include <string_view>

#include "engine/base/result.h"
#include "engine/comm/control/run_control.h"

namespace rondo::cli {

void schedulePauseFromEnvironment(RunControl& control) {
    const char* const variable = std::getenv("RONDO_PAUSE_AT");
    if (!variable) return;
    const std::string_view digits = variable;
    std::int32_t steps = 0;
    if (std::from_chars(digits.begin(), digits.end(), steps).ptr != digits.end() || steps < 1)
        throw BadInput(Problem{"RONDO_PAUSE_AT", "expected a number of steps of at least 1"});
    control.pauseAfter(steps);
}

}  // namespace rondo::cli
