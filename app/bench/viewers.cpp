#include <atomic>
#include <chrono>
#include <cstdio>
#include <memory>
#include <stdexcept>
#include <thread>

#include "app/bench/bench.h"
#include "app/room/room.h"
#include "engine/base/platform/cores.h"
#include "engine/events/event_sink.h"
#include "net/membership/member.h"

namespace rondo::cli::viewers_bench {

namespace {

const int kViewers = isBrief() ? 2 : 200;
constexpr int kWorkers = 1;  // two cores must suffice for it, the host and the viewers
const int kRounds = isBrief() ? 1 : 5;
const std::int64_t kSteps = isBrief() ? 10 : 1500;  // about half a second

/// Viewers that receive all events and drop them, on a thread of their own.
class Viewers {
  public:
    Viewers(const net::HostPlace& place, int count) {
        net::MemberOptions options;
        const auto url = net::readUrl("ws://127.0.0.1:" + std::to_string(place.port));
        if (!url) throw BadInput(url.problems());
        options.url = *url;
        options.code = place.code;
        options.role = net::Role::Viewer;
        for (int i = 0; i < count; ++i) {
            options.name = "viewer " + std::to_string(i);
            net::MemberHandlers handlers;
            handlers.joined = [this](const net::Welcome&) { ++joined_; };
            handlers.binaryMessage = [this](const net::FrameHeader&, std::span<const std::byte> body) {
                bytes_ += static_cast<std::int64_t>(body.size());
            };
            viewers_.push_back(std::make_unique<net::Member>(io_, options, handlers));
        }
        const auto due = std::chrono::steady_clock::now() + std::chrono::seconds(60);
        while (joined_ < count) {
            if (std::chrono::steady_clock::now() > due)
                throw std::runtime_error("the viewers did not join within 60 s");
            std::this_thread::sleep_for(std::chrono::milliseconds(5));
        }
    }
    std::int64_t bytes() const { return bytes_; }

  private:
    net::IoThread io_;
    std::atomic<int> joined_ = 0;
    std::atomic<std::int64_t> bytes_ = 0;
    std::vector<std::unique_ptr<net::Member>> viewers_;
};

RunSpec specOf(std::int64_t steps) {
    RunSpec spec;
    spec.name = "bench";
    spec.runOn = RunOn::Processes;
    spec.workers = kWorkers;
    spec.batch = 32;
    spec.model = MlpModel{{200, 200}};
    spec.data = DigitsData{4096, 32};
    spec.algorithm = SingleAlgorithm{};
    spec.stop.steps = steps;
    return spec;
}

}  // namespace

static boost::json::object run() {
    NullSink nullSink;
    Room::Options options;
    options.host.address = "127.0.0.1";
    options.viewers = true;
    Room room(std::move(options), nullSink);
    const net::HostPlace place = room.open();
    room.dismiss();
    if (!room.startLocal(kWorkers, {})) throw std::runtime_error("the worker did not join");
    std::uint32_t run = 0;
    const auto secondsAStep = [&](std::int64_t steps) {
        RunControl control(kWorkers, false);
        const TrainingResult result = room.train(specOf(steps), control, {.run = run++});
        if (result.report.status != RunState::Finished) throw std::runtime_error(result.report.error);
        return result.report.seconds / static_cast<double>(result.report.steps);
    };
    secondsAStep(kSteps / 5);
    std::vector<double> alone, watched, ratios;
    std::int64_t bytes = 0;
    for (int round = 0; round < kRounds; ++round) {
        std::fprintf(stderr, "Trial %d of %d …\n", round + 1, kRounds);
        // Without viewers, with, with, without: if the computer becomes slower meanwhile, both lose the same.
        double without = secondsAStep(kSteps), with = 0;
        {
            const Viewers viewers(place, kViewers);
            with = (secondsAStep(kSteps) + secondsAStep(kSteps)) / 2;
            bytes += viewers.bytes();
        }
        without = (without + secondsAStep(kSteps)) / 2;
        alone.push_back(without);
        watched.push_back(with);
        ratios.push_back(with / without);
    }
    return {{"viewers", kViewers},
            {"workers", kWorkers},
            {"cores", platform::usableCores()},
            {"rounds", kRounds},
            {"microseconds_a_step", 1e6 * median(alone)},
            {"microseconds_a_step_watched", 1e6 * median(watched)},
            {"ratio", median(ratios)},
            {"kilobytes_a_viewer_and_run", static_cast<double>(bytes) / 1e3 / kRounds / 2 / kViewers}};
}

static std::string describe(const boost::json::value& r) {
    return formatText(
        "A step takes {:.0f} µs with {} viewers and {:.0f} µs with none (ratio {:.3f}).\nEach viewer "
        "received {:.0f} kB per run. Medians of {} trials on {:.0f} cores.",
        numberAt(r, "microseconds_a_step_watched"), kViewers, numberAt(r, "microseconds_a_step"),
        numberAt(r, "ratio"), numberAt(r, "kilobytes_a_viewer_and_run"), kRounds, numberAt(r, "cores"));
}

const Measurement measurement{run, describe};

}  // namespace rondo::cli::viewers_bench
