#pragma once

#include <cstdint>
#include <string>

#include "engine/shared_cluster/jobs_spec.h"
#include "engine/spec/data_spec.h"

namespace rondo {

enum class TimeUnit { Auto, Nanos, Micros, Millis, Seconds, Minutes, Hours, Days };
constexpr auto namesOf(TimeUnit) {
    return nameList("auto", "nanoseconds", "microseconds", "milliseconds", "seconds", "minutes", "hours",
                    "days");
}

/// How a table of jobs is read. A column is given by its name or its number, and is guessed if it is empty.
struct TraceOptions {
    std::string arrival, devices, duration, start, end, name;
    std::string instances;  ///< "none" turns the guess off
    TimeUnit timeUnit = TimeUnit::Auto, durationUnit = TimeUnit::Auto;
    DateOrder dateOrder = DateOrder::Auto;
    std::int64_t maxJobs = JobsLimits::jobs;

    /// The settings are in the group `trace`.
    void describe(SpecVisitor&);
    bool operator==(const TraceOptions&) const = default;
};

}  // namespace rondo
