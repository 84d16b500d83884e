#include <cstdio>
#include <stdexcept>

#include "app/bench/bench.h"
#include "app/bench/python_peer.h"
#include "app/room/room.h"
#include "engine/base/platform/cores.h"
#include "engine/events/event_sink.h"

namespace rondo::cli::training_over_processes_bench {

namespace {

constexpr int kWorkers = 2;
const int kRounds = isBrief() ? 1 : 7;

/// Two worker processes of this computer that carry out one run after the other. Their start isn't part of
/// the rate, as it isn't in PyTorch's.
class Processes {
  public:
    Processes() : room_(options(), nullSink_) {
        room_.open();
        room_.dismiss();
        if (!room_.startLocal(kWorkers, {})) throw std::runtime_error("the workers did not join");
    }
    double samplesPerSecond(const BenchModel& model, std::int64_t steps) {
        RunSpec spec = specOf(model, kWorkers, steps);
        spec.runOn = RunOn::Processes;
        RunControl control(kWorkers, false);
        const TrainingResult result = room_.train(spec, control, {.run = run_++});
        if (result.report.status != RunState::Finished) throw std::runtime_error(result.report.error);
        return result.report.samplesPerSecond;
    }

  private:
    static Room::Options options() {
        Room::Options options;
        options.host.address = "127.0.0.1";
        return options;
    }
    NullSink nullSink_;
    Room room_;
    std::uint32_t run_ = 0;
};

boost::json::object measure(Processes& processes, const BenchModel& model, DdpPeer& ddp) {
    const std::int64_t steps = isBrief() ? 5 : model.steps;
    processes.samplesPerSecond(model, steps / 5);
    std::vector<double> rates, peers, ratios;
    for (int round = 0; round < kRounds; ++round) {
        // PyTorch between two of our runs: if the computer becomes slower meanwhile, both lose the same.
        double rate = processes.samplesPerSecond(model, steps);
        const double peer = ddp.samplesPerSecond(model, std::max<std::int64_t>(steps / 3, 10));
        rate = (rate + processes.samplesPerSecond(model, steps)) / 2;
        rates.push_back(rate);
        if (peer <= 0) continue;
        peers.push_back(peer);
        ratios.push_back(rate / peer);
    }
    boost::json::object result{{"model", model.name},
                               {"workers", kWorkers},
                               {"batch", kBenchBatch},
                               {"samples_per_second", median(rates)}};
    if (!peers.empty()) {
        result["ddp_gloo_samples_per_second"] = median(peers);
        result["ratio_to_ddp_gloo"] = median(ratios);
    }
    return result;
}

}  // namespace

static boost::json::object run() {
    const std::string script = ddpScript();
    Processes processes;
    DdpPeer ddp(script, kWorkers);
    boost::json::array results;
    for (const BenchModel& model : benchModels()) {
        std::fprintf(stderr, "%s, %d processes …\n", model.name, kWorkers);
        results.push_back(measure(processes, model, ddp));
    }
    return {{"over", "processes"},
            {"cores", platform::usableCores()},
            {"rounds", kRounds},
            {"peer", ddpWords(script)},
            {"results", std::move(results)}};
}

static std::string describe(const boost::json::value& r) {
    std::string text = "model processes   samples/s   DDP samples/s   vs DDP\n";
    for (const auto& o : r.at("results").as_array()) {
        text += formatText("%-5s %9.0f %11.0f ", o.at("model").as_string().c_str(), numberAt(o, "workers"),
                           numberAt(o, "samples_per_second"));
        text += o.as_object().contains("ratio_to_ddp_gloo")
                    ? formatText("%15.0f %7.2f×\n", numberAt(o, "ddp_gloo_samples_per_second"),
                                 numberAt(o, "ratio_to_ddp_gloo"))
                    : formatText("%15s %8s\n", "-", "-");
    }
    return text + formatText(
                      "Ring all-reduce over loopback WebSockets, with one process per worker.\nMedians of %d "
                      "alternating trials. Baseline: %s",
                      kRounds, r.at("peer").as_string().c_str());
}

const Measurement measurement{run, describe};

}  // namespace rondo::cli::training_over_processes_bench
