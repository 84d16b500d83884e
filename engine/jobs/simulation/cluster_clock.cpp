#include "engine/jobs/simulation/cluster_clock.h"

#include <algorithm>

namespace rondo {

void ClusterClock::callAt(Nanoseconds time, std::int32_t tie, Scheduler::Target& target,
                          std::uint32_t argument) {
    if (time > limit())
        throw BadInput(Problem{"jobs", ticksPerNanosecond_ == 1
                                           ? "the jobs would exceed the limit of 136 years of simulated time"
                                           : "the jobs would exceed 50 days of simulated time, which is the "
                                             "limit if a job has a run or a state to migrate"});
    scheduler_.callAt(Picoseconds{time.count() * ticksPerNanosecond_}, tie, target, argument);
}

bool sendsMessages(const JobsPlan& plan) {
    const MigrationSpec& migration = plan.spec.migration;
    const bool migrates = migration.policy != MigrationPolicy::None || !migration.moves.empty();
    return std::ranges::any_of(
        plan.jobs, [&](const PlannedJob& job) { return job.run || (migrates && job.stateBytes > 0); });
}

void ClusterTimer::set(Nanoseconds due) {
    due_ = due;
    if (due >= scheduled_) return;
    // A time beyond the limit is an error only if the timer is still set when the limit is reached.
    scheduled_ = clock_.now() < clock_.limit() ? std::min(due, clock_.limit()) : due;
    clock_.callAt(scheduled_, static_cast<std::int32_t>(order_), *this, ++event_);
}

void ClusterTimer::happen(std::uint32_t event) {
    if (event != event_) return;
    scheduled_ = kNever;
    if (due_ > clock_.now()) return set(due_);
    clear();
    call_();
}

}  // namespace rondo
