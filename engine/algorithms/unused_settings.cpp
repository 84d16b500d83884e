#include "engine/algorithms/unused_settings.h"

#include <algorithm>
#include <initializer_list>

#include "engine/algorithms/changed_settings.h"
#include "engine/comm/cluster_links.h"
#include "engine/core/text.h"

namespace rondo {

namespace {

/// Collects warnings. A setting is named once, by the first rule that covers it.
class UnusedList {
  public:
    explicit UnusedList(const RunSpec& spec) : changed_(changedSettings(spec)) {}

    /// A pattern is a path, in which `*` stands for a list index or for the rest of the path.
    void add(bool condition, std::initializer_list<std::string_view> patterns, const std::string& reason) {
        if (!condition) return;
        take(reason, [&](const ChangedSetting& setting) {
            return std::ranges::any_of(patterns,
                                       [&](auto pattern) { return matches(pattern, setting.path); });
        });
    }
    void addInapplicable(const std::string& reason) {
        take(reason, [](const ChangedSetting& setting) { return !setting.applies; });
    }
    Problems problems;

  private:
    static bool matches(std::string_view pattern, std::string_view path) {
        const std::size_t star = pattern.find('*');
        if (star == std::string_view::npos) return path == pattern;
        return path.starts_with(pattern.substr(0, star)) && path.ends_with(pattern.substr(star + 1));
    }
    void take(const std::string& reason, auto&& covers) {
        constexpr std::size_t kMaxNamed = 4;
        std::vector<std::string> paths;
        for (const ChangedSetting& setting : changed_)
            if (covers(setting)) paths.push_back(setting.path);
        if (paths.empty()) return;
        std::erase_if(changed_, covers);
        std::string names = paths.front();
        for (std::size_t i = 1; i < std::min(paths.size(), kMaxNamed); ++i)
            names += (i + 1 == paths.size() ? " and " : ", ") + paths[i];
        if (paths.size() > kMaxNamed) names += " and " + counted(paths.size() - kMaxNamed, "more setting");
        problems.push_back(
            {paths.front(), names + (paths.size() == 1 ? " has" : " have") + " no effect" + reason + "."});
    }
    std::vector<ChangedSetting> changed_;
};

bool usesCollective(const RunSpec& spec, Collective collective) {
    const auto* allReduce = serves(spec) ? nullptr : std::get_if<AllReduceAlgorithm>(&spec.algorithm);
    return allReduce && allReduce->collective == collective &&
           std::holds_alternative<NoCompression>(spec.compression);
}

void addUnusedDevices(const RunSpec& spec, UnusedList& unused) {
    const ClusterSpec& cluster = spec.cluster;
    unused.add(spec.runOn != RunOn::Virtual, {"cluster.device_gflops", "cluster.overrides.*.speed"},
               " with run_on " + std::string(nameOf(spec.runOn)) +
                   ": workers compute at their real speed. Use run_on virtual, or a fault of kind slow");
    const TimesSpec& times = cluster.times;
    unused.add(times.ofStages() || (times.updateMs && !serves(spec)) || !times.layers.empty(),
               {"cluster.device_gflops"}, ": cluster.times gives the compute times");
    unused.add(!cluster.devices.empty() && clientsOf(spec), {"cluster.device_gflops", "cluster.link.*"},
               ": cluster.devices gives the speeds and links of the clients");
    unused.add(
        serves(spec),
        {"cluster.times.*backward_input_ms", "cluster.times.*backward_weight_ms", "cluster.times.update_ms"},
        " with task serve, which computes only forward passes");
}

void addUnusedLinks(const RunSpec& spec, UnusedList& unused) {
    const ClusterSpec& cluster = spec.cluster;
    const auto network = [&](bool condition, const std::string& reason) {
        unused.add(condition,
                   {"cluster.link.*", "cluster.groups.latency_us", "cluster.groups.gbit_per_s",
                    "cluster.overrides.*.latency_us", "cluster.overrides.*.gbit_per_s"},
                   reason);
        unused.add(condition && !usesCollective(spec, Collective::Hierarchical), {"cluster.groups.size"},
                   reason);
    };
    const std::int64_t ranks = spec.workers + serversOf(spec);
    if (spec.runOn != RunOn::Virtual && !cluster.shaped) {
        const bool canShape =
            (spec.runOn == RunOn::Processes || spec.runOn == RunOn::Lab) && !clientsOf(spec);
        network(true, " with run_on " + std::string(nameOf(spec.runOn)) +
                          (usesCollective(spec, Collective::Auto) ? ", except on the choice of the collective"
                                                                  : "") +
                          ": the network is not simulated. Use run_on virtual" +
                          (canShape ? ", or set cluster.shaped" : ""));
    }
    network(ranks == 1, ": a single worker sends nothing");
    network(cluster.times.messageMs.has_value(),
            ": cluster.times.message_ms gives the time of every message");
    unused.add(clientsOf(spec) != nullptr,
               {"cluster.link.second_gbit_per_s", "cluster.link.jitter_us", "cluster.groups.*"},
               " in a federated run, where each client has one link to the server");
    unused.add(cluster.groups.size == 0, {"cluster.groups.*"}, " while cluster.groups.size is 0");
    unused.add(cluster.groups.size >= ranks && !usesCollective(spec, Collective::Hierarchical),
               {"cluster.groups.*"}, ": all ranks are in one group");

    // A message is as slow as the slowest NIC or rack link on its way, so an advantage needs a partner.
    const ClusterLinks links(cluster);
    std::vector<double> rates, latencies;
    for (int rank = 0; rank < ranks; ++rank) {
        rates.push_back(links.nic(rank).bytesPerSecond);
        latencies.push_back(links.nic(rank).latency);
    }
    std::ranges::sort(rates, std::greater{});
    std::ranges::sort(latencies);
    if (ranks < 2) return;
    const LinkTerms standard = links.nic(static_cast<int>(ranks));
    for (std::size_t i = 0; i < cluster.overrides.size(); ++i) {
        const LinkTerms own = links.nic(static_cast<int>(cluster.overrides[i].worker));
        if (own.bytesPerSecond > rates[1] && rates[1] <= standard.bytesPerSecond &&
            own.bytesPerSecond > standard.bytesPerSecond)
            unused.add(true, {"cluster.overrides." + std::to_string(i) + ".gbit_per_s"},
                       ": a message travels at the lower bandwidth of its two ends, and no other is as fast");
        if (own.latency < latencies[1] && latencies[1] >= standard.latency && own.latency < standard.latency)
            unused.add(true, {"cluster.overrides." + std::to_string(i) + ".latency_us"},
                       ": a message has the higher latency of its two ends, and no other is as low");
    }
}

void addUnusedOfAlgorithm(const RunSpec& spec, UnusedList& unused) {
    if (const auto* allReduce = std::get_if<AllReduceAlgorithm>(&spec.algorithm)) {
        unused.add(spec.workers == 1, {"algorithm.collective", "algorithm.average"},
                   ": a single worker sends nothing");
        unused.add(!allReduce->overlap, {"algorithm.bucket_mb"},
                   " without algorithm.overlap: all gradients are sent as one bucket");
        unused.add(!std::holds_alternative<NoCompression>(spec.compression), {"algorithm.collective"},
                   ": each compression method has a fixed collective");
    }
    if (const auto* server = std::get_if<ParameterServerAlgorithm>(&spec.algorithm)) {
        unused.add(server->mode != ServerMode::Stale, {"algorithm.staleness"},
                   " unless algorithm.mode is stale");
        unused.add(server->mode != ServerMode::Async, {"algorithm.divide_by"},
                   " unless algorithm.mode is async");
    }
    if (const StagesSpec* stages = stagesOf(spec)) {
        unused.add(stages->freezeLayers == 0, {"algorithm.freeze_after"},
                   " while algorithm.freeze_layers is 0");
        unused.add(spec.stop.steps && stages->freezeAfter >= *spec.stop.steps, {"algorithm.freeze_layers"},
                   ": the run ends before the step in algorithm.freeze_after");
    }
    const auto* quantize = std::get_if<QuantizeCompression>(&spec.compression);
    unused.add(quantize && quantize->levels, {"compression.bits"}, ": compression.levels replaces it");
    unused.add(spec.distill.from.empty(), {"distill.*"}, " without a teacher in distill.from");
    unused.add(std::holds_alternative<NoAttack>(spec.attack), {"attack.*"}, " while attack.kind is none");
    unused.add(spec.weights.modelled, {"optimizer.learning_rate"},
               " with modelled weights, which don't learn");
    for (std::size_t i = 0; i < spec.faults.size(); ++i)
        if (spec.stop.steps && spec.faults[i].atStep.value_or(0) >= *spec.stop.steps)
            unused.add(true, {"faults." + std::to_string(i) + ".at_step"},
                       ": the run ends after " + counted(*spec.stop.steps, "step") + ", before the fault");
}

void addUnusedOfServing(const RunSpec& spec, UnusedList& unused) {
    unused.add(true,
               {"batch", "split.*", "optimizer.*", "algorithm.*", "compression.*", "stop.*", "evaluate_every",
                "model.frozen"},
               " with task serve, which doesn't train");
    unused.add(spec.batching.mostBatch == 1, {"serving.longest_wait_ms"},
               " while serving.most_batch is 1: no request waits for others");
    if (const auto* replicas = std::get_if<ReplicaServing>(&spec.serving))
        unused.add(replicas->elastic.least == 0 && replicas->vanishSeconds == 0, {"serving.elastic.*"},
                   " while serving.elastic.least is 0: all replicas always run");
}

}  // namespace

Problems unusedSettings(const RunSpec& spec) {
    UnusedList unused(spec);
    if (serves(spec))
        addUnusedOfServing(spec, unused);
    else
        addUnusedOfAlgorithm(spec, unused);
    addUnusedDevices(spec, unused);
    addUnusedLinks(spec, unused);
    unused.addInapplicable(" with the other settings of this run");
    return std::move(unused.problems);
}

}  // namespace rondo
