#include <cstdio>
#include <stdexcept>

#include "app/bench/bench.h"
#include "app/room/room.h"
#include "engine/events/event_sink.h"

namespace rondo::cli::zero_bench {

namespace {

constexpr int kWorkers = 4;

RunSpec specOf(std::int64_t stage, std::size_t layers, std::int64_t width) {
    RunSpec spec;
    spec.runOn = RunOn::Processes;
    spec.workers = kWorkers;
    spec.batch = 8;
    spec.data = DigitsData{64, 16};
    spec.model = MlpModel{std::vector(layers, width)};
    spec.optimizer = AdamOptimizer{};
    spec.algorithm = ZeroAlgorithm{.stage = stage};
    spec.stop = {.steps = 2};
    spec.evaluateEvery = 0;
    return spec;
}

/// Trains on new processes, so that no run inherits memory from another.
Report trainOnProcesses(const RunSpec& spec) {
    Room::Options options;
    options.host.address = "127.0.0.1";
    NullSink sink;
    Room room(options, sink);
    room.open();
    room.dismiss();
    if (!room.startLocal(kWorkers, {})) throw std::runtime_error("the workers did not join");
    RunControl control(kWorkers, false);
    Report report = room.train(spec, control, {}).report;
    if (report.status != RunState::Finished) throw std::runtime_error(report.error);
    return report;
}

/// The last worker's entry. Below stage 3, worker 0 also sends the whole model to the coordinator.
RankMemory memoryOf(const Report& report) {
    const RankMemory& memory = report.memory.value().perRank.back();
    if (!memory.resident) throw std::runtime_error("this system does not report resident memory");
    return memory;
}

}  // namespace

static boost::json::object run() {
    const std::int64_t baseline = *memoryOf(trainOnProcesses(specOf(3, 1, 8))).resident;
    boost::json::array results;
    std::int64_t parameters = 0;
    for (std::int64_t stage = 0; stage <= 3; stage += isSmallest() ? 3 : 1) {
        std::fprintf(stderr, "stage %d …\n", static_cast<int>(stage));
        const Report report = trainOnProcesses(isBrief() ? specOf(stage, 24, 512) : specOf(stage, 25, 1448));
        const RankMemory memory = memoryOf(report);
        parameters = report.parameters;
        results.push_back({{"stage", stage},
                           {"owned_bytes", memory.owned()},
                           {"peak_bytes", memory.peak},
                           {"resident_bytes", *memory.resident},
                           {"sent_bytes_per_step", report.traffic.payloadBytes / kWorkers / report.steps}});
    }
    return {{"workers", kWorkers},
            {"parameters", parameters},
            {"baseline_bytes", baseline},
            {"results", std::move(results)}};
}

static std::string describe(const boost::json::value& r) {
    const double baseline = numberAt(r, "baseline_bytes") / 1e6;
    std::string text = "stage   owned   ledger peak   resident   less baseline   sent per step\n";
    for (const auto& row : r.at("results").as_array()) {
        const auto megabytes = [&](std::string_view key) { return numberAt(row, key) / 1e6; };
        text += formatText("{:5.0f} {:7.0f} {:13.0f} {:10.0f} {:15.0f} {:15.0f}\n", numberAt(row, "stage"),
                           megabytes("owned_bytes"), megabytes("peak_bytes"), megabytes("resident_bytes"),
                           megabytes("resident_bytes") - baseline, megabytes("sent_bytes_per_step"));
    }
    return text +
           formatText(
               "MB for one of {} worker processes, which train an MLP of {:.0f} MB with Adam.\nResident "
               "is the peak resident set size. The baseline, {:.0f} MB, is measured with a tiny model.",
               kWorkers, numberAt(r, "parameters") * 4 / 1e6, baseline);
}

const Measurement measurement{run, describe};

}  // namespace rondo::cli::zero_bench
