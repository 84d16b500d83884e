#include "engine/shared_cluster/trace_advice.h"

#include <algorithm>

#include "engine/base/names.h"
#include "engine/base/text_file.h"

namespace rondo {

std::optional<Problem> jsonTraceProblem(const std::string& path, std::string_view bytes) {
    constexpr std::size_t kSniffedBytes = 1 << 16;
    std::string text = textFrom(withoutCutCharacter(std::string(bytes.substr(0, kSniffedBytes))));
    std::erase_if(text, [](char c) { return c == ' ' || c == '\t' || c == '\n'; });
    const auto hasKey = [&](std::string_view key) {
        return text.find('"' + std::string(key) + "\":") != std::string::npos;
    };
    const bool foreignKeys = std::ranges::any_of(
        nameList("job_id", "jobid", "JobID", "submit", "submit_time", "submitted_time", "pbs_version"),
        hasKey);
    if (hasKey("arrival_seconds") || hasKey("devices") ||
        !(text.starts_with("[{") || (text.starts_with('{') && foreignKeys)))
        return std::nullopt;
    return Problem{path,
                   "this looks like a job trace in JSON, but Rondo reads traces only as tables. Convert it "
                   "to CSV with the columns submit_time, gpus and duration. For Slurm, run " +
                       std::string(kSacctCommand)};
}

}  // namespace rondo
