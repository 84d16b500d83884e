#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/outside/profiler/traced_job.h"

namespace rondo::profiler {

/// How many levels of subfolders are searched.
inline constexpr int kTraceFolderDepth = 2;
bool hasTraceSuffix(std::string_view fileName);

/// True for a file that begins like a trace, or a folder with one. It reads only a few kB of a few files.
bool looksLikeTrace(const std::string& path);

/// Reads files, plain or gzipped, and folders of them. `onProgress` gets the fraction that has been read, and
/// may throw to cancel. Throws BadInput.
TracedJob readJob(const std::vector<std::string>& paths, const std::function<void(double)>& onProgress = {});

}  // namespace rondo::profiler
