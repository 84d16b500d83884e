#pragma once

#include <cstdint>
#include <vector>

#include "engine/base/clock.h"
#include "engine/spec/serving_spec.h"

namespace rondo {

/// When the requests come, in run time, ascending.
///   steady   at equal intervals
///   poisson  `count` independent, uniform times in count / rate seconds. Given its number of requests, this
///            is a Poisson process; that the rate is met exactly makes the mean wait less random
///   burst    the same with a rate that changes: each `burst_every_seconds` end with a burst
///   file     the times of the file, up to `count`. They may have a title, and a decimal comma
/// Throws BadInput that names the file and the line: no number, negative, or earlier than the one before.
std::vector<Picoseconds> arrivalTimes(const RequestsSpec& requests, std::uint64_t seed);

/// Requests a second over a long time; 0 for those of a file.
double meanRate(const RequestsSpec& requests);

}  // namespace rondo
