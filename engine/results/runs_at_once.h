#pragma once

#include <span>

#include "engine/spec/run_spec.h"

namespace rondo {

/// How many of these runs this computer can make side by side. It is 1 if one of them runs in real time,
/// since others would slow it down, or reads a user's files, whose memory is not known in advance.
int runsAtOnce(std::span<const RunSpec> specs);

}  // namespace rondo
