#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "engine/base/result.h"

namespace rondo {

/// Without --starttime, sacct lists only the jobs since midnight.
inline constexpr std::string_view kSacctCommand =
    "sacct --allusers --parsable2 --starttime=now-30days "
    "--format=JobID,JobName,Submit,Start,Elapsed,State,AllocTRES";

/// Explains what to do if these bytes are a job trace in JSON, such as the output of `sacct --json`.
std::optional<Problem> jsonTraceProblem(const std::string& path, std::string_view bytes);

}  // namespace rondo
