#include "engine/base/platform/core_wait_watch.h"

#include <algorithm>
#include <filesystem>
#include <fstream>

namespace rondo::platform {

std::map<std::string, double> CoreWaitWatch::waitsOfThreads() {
    std::map<std::string, double> waits;
    std::error_code error;
    for (std::filesystem::directory_iterator task("/proc/self/task", error), end; !error && task != end;
         task.increment(error)) {
        double running = 0, waiting = 0;  // in nanoseconds
        if (std::ifstream(task->path() / "schedstat") >> running >> waiting)
            waits[task->path().filename()] = waiting * 1e-9;
    }
    return waits;
}

double CoreWaitWatch::fraction() const {
    double longest = 0;
    for (const auto& [thread, seconds] : waitsOfThreads())
        longest = std::max(longest, seconds - (before_.contains(thread) ? before_.at(thread) : 0));
    const std::chrono::duration<double> passed = std::chrono::steady_clock::now() - began_;
    constexpr double kMinFraction = 1e-3;
    return passed < std::chrono::seconds(1) ? 0 : std::clamp(longest / passed.count(), kMinFraction, 1.0);
}

}  // namespace rondo::platform
