#include <cstdio>
#include <stdexcept>

#include "app/bench/bench.h"
#include "app/room/room.h"
#include "engine/events/event_sink.h"
#include "engine/results/time_shares.h"

namespace rondo::cli::paced_bench {

namespace {

constexpr int kWorkers = 4;

struct PacedCase {
    const char* name;
    RunSpec spec;
};

/// The speeds are those that the window's This PC starts with.
RunSpec pacedRun(const AlgorithmSpec& algorithm) {
    RunSpec spec;
    spec.runOn = RunOn::Processes;
    spec.workers = kWorkers;
    spec.data = DigitsData{1280, 64};
    spec.model = MlpModel{.hidden = {64}};
    spec.algorithm = algorithm;
    spec.cluster.paced = spec.cluster.shaped = true;
    spec.cluster.deviceGflops = 0.05;
    spec.cluster.link.gbitPerS = 0.05;
    spec.stop = {.steps = isBrief() ? 2 : 20};
    return spec;
}

RunSpec pacedPipeline(ScheduleChoice schedule) {
    RunSpec spec = pacedRun(PipelineAlgorithm{});
    *stagesOf(spec) = {.schedule = schedule, .microBatches = 8, .cut = CutBy::Time};
    spec.model = MlpModel{.hidden = {48, 192, 192, 192}};
    return spec;
}

/// Six workers in pairs behind uplinks of 20, 10 and 5 Mbit/s, with a model of 0.2 MB.
RunSpec pacedSites(const AlgorithmSpec& algorithm, bool dealtInTurn, const char* serverSite = "") {
    RunSpec spec = pacedRun(algorithm);
    spec.workers = 6;
    spec.cluster.deviceGflops = 1;
    spec.cluster.sites = {{"north", {0, 1}, 0.02}, {"east", {2, 3}, 0.01}, {"south", {4, 5}, 0.005}};
    for (std::int64_t first = 0; SiteSpec & site : spec.cluster.sites) {
        if (dealtInTurn) site.workers = {first, first + 3};
        ++first;
    }
    spec.cluster.serverSite = serverSite;
    spec.stop = {.steps = isBrief() ? 2 : 6};
    return spec;
}

std::vector<PacedCase> pacedCases() {
    RunSpec fixed = pacedPipeline(ScheduleChoice::GPipe);
    fixed.cluster.times = {.forwardMs = 6, .backwardInputMs = 6, .backwardWeightMs = 6, .updateMs = 2};
    RunSpec federated = pacedRun(FederatedAlgorithm{});
    *clientsOf(federated) = {.clients = 20, .fraction = 0.2};
    std::vector<PacedCase> cases{{"ring", pacedRun(AllReduceAlgorithm{})},
                                 {"1F1B", pacedPipeline(ScheduleChoice::OneFOneB)}};
    if (isSmallest()) return cases;
    cases.insert(cases.end(),
                 {{"GPipe", pacedPipeline(ScheduleChoice::GPipe)},
                  {"GPipe, fixed times", fixed},
                  {"parameter server", pacedRun(ParameterServerAlgorithm{})},
                  {"gossip", pacedRun(GossipAlgorithm{})},
                  {"ZeRO-3", pacedRun(ZeroAlgorithm{.stage = 3})},
                  {"FedAvg", federated},
                  {"sites, ring in order", pacedSites(AllReduceAlgorithm{}, false)},
                  {"sites, ring dealt", pacedSites(AllReduceAlgorithm{}, true)},
                  {"sites, server", pacedSites(ParameterServerAlgorithm{}, false)},
                  {"sites, server inside", pacedSites(ParameterServerAlgorithm{}, false, "south")}});
    return cases;
}

Report reportOfRun(const RunSpec& spec) {
    NullSink sink;
    RunControl control(static_cast<int>(spec.workers), spec.runOn == RunOn::Virtual);
    Report report = trainAsSet(spec, control, sink).report;
    if (report.status != RunState::Finished) throw std::runtime_error(report.error);
    return report;
}

std::string rowText(const boost::json::value& row) {
    std::string text =
        formatText("{:<20} {:9.1f} {:9.1f} {:+8.1f}%", row.at("name").as_string().c_str(),
                   1e3 * numberAt(row, "simulated_step_seconds"), 1e3 * numberAt(row, "paced_step_seconds"),
                   100 * (numberAt(row, "ratio") - 1));
    if (!row.at("paced_bubble").is_null())
        text += formatText(" {:15.1f}% {:12.1f}%", 100 * numberAt(row, "simulated_bubble"),
                           100 * numberAt(row, "paced_bubble"));
    return text + (row.at("same_weights").as_bool() ? "" : "  The weights differ!");
}

}  // namespace

static boost::json::object run() {
    boost::json::array results;
    for (const auto& [name, spec] : pacedCases()) {
        std::fprintf(stderr, "%s …\n", name);
        const Report simulated = reportOfRun(asSimulation(spec)), paced = reportOfRun(spec);
        results.push_back(
            {{"name", name},
             {"simulated_step_seconds", simulated.seconds / static_cast<double>(simulated.steps)},
             {"paced_step_seconds", paced.seconds / static_cast<double>(paced.steps)},
             {"ratio", paced.seconds / simulated.seconds},
             {"simulated_bubble", jsonNumber(timeSharesOf(simulated).bubble)},
             {"paced_bubble", jsonNumber(timeSharesOf(paced).bubble)},
             {"same_weights", paced.weightsSha256 == simulated.weightsSha256}});
    }
    return {{"workers", kWorkers}, {"results", std::move(results)}};
}

static std::string describe(const boost::json::value& r) {
    std::string text = "                     simulated     paced     error simulated bubble  paced bubble\n";
    for (const auto& row : r.at("results").as_array()) text += rowText(row) + '\n';
    return text + formatText(
                      "Milliseconds per step of {} workers, or 6 in sites: in simulated time, and on paced "
                      "and shaped "
                      "processes.",
                      kWorkers);
}

const Measurement measurement{run, describe};

}  // namespace rondo::cli::paced_bench
