#include <fcntl.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <chrono>
#include <cstdio>
#include <optional>
#include <stdexcept>

#include "app/bench/bench.h"
#include "app/room/room.h"
#include "engine/base/platform/memory.h"
#include "engine/base/platform/process.h"
#include "engine/events/event_sink.h"

namespace rondo::cli::join_bench {

namespace {

const int kWorkers = isBrief() ? 2 : 40;
const int kRounds = isBrief() ? 1 : 2;

using Clock = std::chrono::steady_clock;

/// To compare with: as many processes, all at once, that load LibTorch and end.
double secondsToStart(int count) {
    const std::string program = platform::executablePath();
    const auto begin = Clock::now();
    std::vector<pid_t> processes;
    for (int i = 0; i < count; ++i) {
        const pid_t process = ::fork();
        if (process < 0) throw std::runtime_error("cannot start another process");
        if (process == 0) {
            // `stdout` is a stream of our own, which freopen() cannot redirect.
            if (::dup2(::open("/dev/null", O_WRONLY), STDOUT_FILENO) < 0) ::_exit(126);
            ::execl(program.c_str(), "rondo-bench", "--version", nullptr);
            ::_exit(127);
        }
        processes.push_back(process);
    }
    bool well = true;
    for (const pid_t process : processes) {
        int status = 0;
        well = ::waitpid(process, &status, 0) == process && status == 0 && well;
    }
    if (!well) throw std::runtime_error("rondo-bench failed to start");
    return secondsSince(begin);
}

/// The memory of a process in MB, with its share of pages that it has in common with others.
std::optional<double> megabytesOf(pid_t process) {
    const auto bytes = platform::proportionalBytes(process);
    return bytes ? std::optional(*bytes / 1e6) : std::nullopt;
}

struct Joined {
    double seconds = 0;
    std::vector<double> megabytes;  ///< of each worker
};

Joined join(int count) {
    NullSink nullSink;
    Room::Options options;
    options.host.address = "127.0.0.1";
    Room room(std::move(options), nullSink);
    room.open();
    room.dismiss();
    Joined joined;
    const auto begin = Clock::now();
    if (!room.startLocal(count, {})) throw std::runtime_error("the workers did not join");
    joined.seconds = secondsSince(begin);
    for (const pid_t process : room.localProcesses())
        if (const auto megabytes = megabytesOf(process)) joined.megabytes.push_back(*megabytes);
    return joined;
}

}  // namespace

static boost::json::object run() {
    std::vector<double> starts, joins, ratios, megabytes;
    for (int round = 0; round < kRounds; ++round) {
        std::fprintf(stderr, "Trial %d of %d …\n", round + 1, kRounds);
        const double start = secondsToStart(kWorkers);
        const Joined joined = join(kWorkers);
        starts.push_back(start);
        joins.push_back(joined.seconds);
        ratios.push_back(joined.seconds / start);
        megabytes.insert(megabytes.end(), joined.megabytes.begin(), joined.megabytes.end());
    }
    return {{"workers", kWorkers},
            {"rounds", kRounds},
            {"seconds_until_ready", median(joins)},
            {"seconds_to_start_empty", median(starts)},
            {"ratio_to_start", median(ratios)},
            {"megabytes_per_worker", median(megabytes)}};
}

static std::string describe(const boost::json::value& r) {
    return formatText(
        "{} workers are ready after {:.2f} s. As many processes that only load LibTorch take {:.2f} s (ratio "
        "{:.2f}).\nEach worker uses {:.0f} MB (proportional set size). Medians of {} trials.",
        kWorkers, numberAt(r, "seconds_until_ready"), numberAt(r, "seconds_to_start_empty"),
        numberAt(r, "ratio_to_start"), numberAt(r, "megabytes_per_worker"), kRounds);
}

const Measurement measurement{run, describe};

}  // namespace rondo::cli::join_bench
