#include "engine/algorithms/pipeline/play_schedule.h"
#include "engine/algorithms/pipeline/schedule_csv.h"
#include "tests/fuzz/targets.h"

namespace fuzz_schedule {

using namespace rondo;
using namespace rondo::fuzz;

/// Covers Rondo's notation and PyTorch's CSV format. A schedule that was understood is the same when it is
/// written and read again. One that can be played can be played for several steps too, and with its first
/// parts frozen, which only removes work that others wait for.
static void check(Input input) {
    const auto schedule = parseSchedule(textOf(input));
    if (!schedule) return;
    const auto back = parseSchedule(toText(*schedule));
    require(back && back->stages == schedule->stages && back->placement == schedule->placement);
    const auto played = playSchedule(*schedule, PassTimes{});
    if (!played) return;
    require(played->bubbleRate >= 0 && played->bubbleRate < 1);
    const auto imported = parseCsvSchedule(*toCsv(*schedule));
    require(imported && imported->schedule.stages == schedule->stages &&
            imported->schedule.placement == schedule->placement);
    const auto times = StageTimes::even(schedule->stageCount(), schedule->chunks, {});
    require(playSteps(*schedule, times, 2).ok());
    const auto frozen = playSchedule(freeze(*schedule, schedule->partCount() / 2), times);
    require(frozen && frozen->makespan <= played->makespan);
}

static std::vector<std::string> seeds() {
    return {"F0 F1 BW0 BW1\nF0 BW0 F1 BW1\n",
            "F0 B0 W0 / F0 B0 W0 / F0 BW0  # three",
            toText(*makeSchedule(ScheduleKind::Interleaved, 2, 4, 2)),
            toText(*makeSchedule(ScheduleKind::ZbH2, 3, 4)),
            toText(*makeSchedule(ScheduleKind::DualPipeV, 2, 4)),
            *toCsv(*makeSchedule(ScheduleKind::DualPipeV, 2, 4)),
            *toCsv(*makeSchedule(ScheduleKind::ZbV, 3, 2)),
            "title\r\n0UNSHARD;\"1F0\";;1I0;1SEND_B0;1W0\r\n0F0 0B0\r\n"};
}

RONDO_FUZZ_TARGET

}  // namespace fuzz_schedule
