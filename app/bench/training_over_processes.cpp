#include <cstdio>

#include "app/bench/bench.h"
#include "app/bench/local_processes.h"
#include "app/bench/python_peer.h"
#include "engine/base/platform/cores.h"

namespace rondo::cli::training_over_processes_bench {

namespace {

constexpr int kWorkers = 2;
const int kRounds = isBrief() ? 1 : 7;

boost::json::object measure(LocalProcesses& processes, const BenchModel& model, DdpPeer& ddp) {
    const std::int64_t steps = isBrief() ? 5 : model.steps;
    processes.samplesPerSecond(specOf(model, kWorkers, steps / 5));
    std::vector<double> rates, peers, ratios;
    for (int round = 0; round < kRounds; ++round) {
        // PyTorch between two of our runs: if the computer becomes slower meanwhile, both lose the same.
        double rate = processes.samplesPerSecond(specOf(model, kWorkers, steps));
        const double peer = ddp.samplesPerSecond(model, std::max<std::int64_t>(steps / 3, 10));
        rate = (rate + processes.samplesPerSecond(specOf(model, kWorkers, steps))) / 2;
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
    LocalProcesses processes(kWorkers);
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
        text += formatText("{:<5} {:9.0f} {:11.0f} ", o.at("model").as_string().c_str(),
                           numberAt(o, "workers"), numberAt(o, "samples_per_second"));
        text += o.as_object().contains("ratio_to_ddp_gloo")
                    ? formatText("{:15.0f} {:7.2f}×\n", numberAt(o, "ddp_gloo_samples_per_second"),
                                 numberAt(o, "ratio_to_ddp_gloo"))
                    : formatText("{:>15} {:>8}\n", "-", "-");
    }
    return text + formatText(
                      "Ring all-reduce over loopback WebSockets, with one process per worker.\nMedians of {} "
                      "alternating trials. Baseline: {}",
                      kRounds, r.at("peer").as_string().c_str());
}

const Measurement measurement{run, describe};

}  // namespace rondo::cli::training_over_processes_bench
