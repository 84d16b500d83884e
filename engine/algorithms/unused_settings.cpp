#include "engine/algorithms/unused_settings.h"

#include <algorithm>
#include <initializer_list>
#include <utility>

#include "engine/algorithms/changed_settings.h"
#include "engine/base/text.h"
#include "engine/comm/cluster_links.h"
#include "engine/model/language_model.h"
#include "engine/model/worker_threads.h"
#include "engine/spec/link_sharing.h"
#include "engine/spec/sites.h"

namespace rondo {

namespace {

/// Whether another value of an unused setting could have an effect.
enum class Scope { AnyValue, ThisValue };

/// Collects warnings. A setting is named once, by the first rule that covers it.
class UnusedList {
  public:
    explicit UnusedList(std::vector<ChangedSetting> settings) : changed_(std::move(settings)) {}

    /// A pattern is a path, in which `*` stands for a list index or for the rest of the path.
    void add(bool condition, std::initializer_list<std::string_view> patterns, const std::string& reason,
             Scope scope = Scope::AnyValue) {
        if (!condition) return;
        const auto covers = [&](const ChangedSetting& setting) {
            return std::ranges::any_of(patterns,
                                       [&](auto pattern) { return matches(pattern, setting.path); });
        };
        for (const ChangedSetting& setting : changed_)
            if (scope == Scope::AnyValue && covers(setting))
                reasons[setting.path] = "No effect" + reason + ".";
        take(reason, covers);
    }
    /// For properties of the cluster that runs with and without a feature share, and that need no warning.
    void addQuietly(bool condition, std::string_view path, const std::string& reason) {
        const std::size_t warnings = problems.size();
        add(condition, {path}, reason);
        problems.resize(warnings);
        pathsOfProblems.resize(warnings);
    }
    void addInapplicable(const std::string& reason) {
        take(reason, [](const ChangedSetting& setting) { return !setting.applies; });
    }
    Problems problems;
    std::vector<std::vector<std::string>> pathsOfProblems;
    std::map<std::string, std::string> reasons;  ///< by path, of the settings where no value has an effect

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
        pathsOfProblems.push_back(std::move(paths));
    }
    std::vector<ChangedSetting> changed_;
};

bool usesCollective(const RunSpec& spec, Collective collective) {
    return traitsOf(spec).collective == collective && std::holds_alternative<NoCompression>(spec.compression);
}

void addUnusedDevices(const RunSpec& spec, UnusedList& unused) {
    const ClusterSpec& cluster = spec.cluster;
    const bool canPace = spec.runOn == RunOn::Processes && !serves(spec);
    unused.addQuietly(!traitsOf(spec).trains || std::holds_alternative<NoCompression>(spec.compression),
                      "cluster.compression_cost", " without compression");
    unused.addQuietly(!mayUseThreads(spec), "worker_threads", " unless real workers train at full speed");
    unused.addQuietly(serves(spec) || !stagesOf(spec) || traitsOf(spec).represented,
                      "cluster.pass_overhead_ms", " unless algorithm.kind is pipeline or hybrid");
    unused.add(!hasModelledCompute(spec),
               {"cluster.device_gflops", "cluster.overrides.*.speed", "cluster.compression_cost",
                "cluster.pass_overhead_ms"},
               " with run_on " + std::string(nameOf(spec.runOn)) +
                   ": workers compute at their real speed. Set run_on to simulated, " +
                   (canPace ? "turn on cluster.paced, " : "") + "or add a slow fault");
    unused.add(!cluster.paced || !cluster.shaped, {"cluster.slow_motion"},
               " unless processes are slowed down by both cluster.paced and cluster.shaped");
    const TimesSpec& times = cluster.times;
    const AlgorithmTraits traits = traitsOf(spec);
    const bool givesPasses = times.givesPasses();
    unused.add((givesPasses || (times.updateMs && traits.trains)) && !chargesCompression(spec),
               {"cluster.device_gflops"}, ", because cluster.times sets the compute times");
    unused.add(!givesPasses, {"cluster.times.samples"}, " unless cluster.times gives the time of a pass");
    unused.addQuietly(!times.ofStages() || !traits.trains, "cluster.times.stages",
                      " unless a training run has cluster.times.forward_ms or the backward times");
    unused.add(!cluster.devices.empty() && traits.hasClients(), {"cluster.device_gflops"},
               ", because cluster.devices sets the clients' speeds and links");
    unused.add(
        !cluster.devices.empty() && traits.hasClients(),
        {"cluster.overrides.*.speed", "cluster.overrides.*.latency_us", "cluster.overrides.*gbit_per_s"},
        ", because cluster.devices sets the clients' speeds and links");
    unused.add(
        !traits.trains,
        {"cluster.times.*backward_input_ms", "cluster.times.*backward_weight_ms", "cluster.times.update_ms"},
        " in inference serving, which runs only forward passes");
}

void addUnusedLinks(const RunSpec& spec, UnusedList& unused) {
    const ClusterSpec& cluster = spec.cluster;
    const Scope scope = usesCollective(spec, Collective::Auto) ? Scope::ThisValue : Scope::AnyValue;
    unused.addQuietly(!hasModelledLinks(spec) || cluster.times.messageMs || serves(spec),
                      "cluster.link.sharing", " unless a training run has simulated or shaped links");
    const auto network = [&](bool condition, const std::string& reason) {
        unused.add(condition,
                   {"cluster.link.*", "cluster.groups.latency_us", "cluster.groups.gbit_per_s",
                    "cluster.overrides.*.latency_us", "cluster.overrides.*gbit_per_s",
                    "cluster.overrides.*.relayed", "cluster.server_link.*", "cluster.medium_gbit_per_s"},
                   reason, scope);
        unused.add(condition && !usesCollective(spec, Collective::Hierarchical), {"cluster.groups.size"},
                   reason);
    };
    const AlgorithmTraits traits = traitsOf(spec);
    const std::int64_t ranks = spec.workers + traits.servers;
    if (!hasModelledLinks(spec)) {
        const bool canShape =
            spec.runOn == RunOn::Processes || (spec.runOn == RunOn::Lab && !traits.hasClients());
        network(true,
                " with run_on " + std::string(nameOf(spec.runOn)) +
                    (usesCollective(spec, Collective::Auto) ? ", except on which collective is chosen" : "") +
                    ": the network is not simulated. Set run_on to simulated" +
                    (canShape ? ", or turn on cluster.shaped" : ""));
    }
    network(ranks == 1, ", because a single worker sends no messages");
    network(cluster.times.messageMs.has_value(),
            ", because cluster.times.message_ms sets the delay of every message");
    const char* const ofClients = " in federated learning, where each client has one link to the server";
    unused.add(traits.hasClients(), {"cluster.link.second_gbit_per_s", "cluster.link.jitter_us"}, ofClients);
    unused.add(traits.hasClients() && !cluster.clientsOnWorkers, {"cluster.overrides.*.relayed"}, ofClients);
    unused.add(traits.hasClients(), {"cluster.groups.*"}, ofClients);
    unused.add(cluster.groups.size == 0, {"cluster.groups.*"}, " while cluster.groups.size is 0");
    unused.add(cluster.groups.size >= ranks && !usesCollective(spec, Collective::Hierarchical),
               {"cluster.groups.*"}, ", because all ranks are in the same rack", Scope::ThisValue);

    unused.add(!traits.trains, {"cluster.medium_gbit_per_s", "cluster.overrides.*.relayed"},
               " in inference serving");
    // A simulated class keeps its host's link under every strategy, and relayed messages use it too.
    const bool keepsServerLink = describesClass(cluster) || needsFairSharing(cluster);
    unused.add(traits.servers == 0 && !keepsServerLink, {"cluster.server_link.*"},
               ", because this strategy has no server");
    if (sharesFairly(linksInEffect(spec))) return;  // a fast link serves several peers at once

    // A message is as slow as the slowest NIC or rack link on its way, so an advantage needs a partner.
    const ClusterLinks links = ClusterLinks::of(spec);
    std::vector<double> rates, latencies;
    for (int rank = 0; rank < ranks; ++rank) {
        rates.push_back(links.nic(rank).bytesPerSecond);
        latencies.push_back(links.nic(rank).latency);
    }
    std::ranges::sort(rates, std::greater{});
    std::ranges::sort(latencies);
    if (ranks < 2) return;
    const LinkTerms standard = links.nic(kNone);
    for (std::size_t i = 0; i < cluster.overrides.size(); ++i) {
        const LinkTerms own = links.nic(static_cast<int>(cluster.overrides[i].worker));
        if (own.bytesPerSecond > rates[1] && rates[1] <= standard.bytesPerSecond &&
            own.bytesPerSecond > standard.bytesPerSecond)
            unused.add(true, {"cluster.overrides." + std::to_string(i) + ".gbit_per_s"},
                       ": the slower end limits a link's bandwidth, and all other ranks are slower",
                       Scope::ThisValue);
        if (own.latency < latencies[1] && latencies[1] >= standard.latency && own.latency < standard.latency)
            unused.add(true, {"cluster.overrides." + std::to_string(i) + ".latency_us"},
                       ": the slower end sets a link's latency, and all other ranks are slower",
                       Scope::ThisValue);
    }
}

void addUnusedOfAlgorithm(const RunSpec& spec, UnusedList& unused) {
    const AlgorithmTraits traits = traitsOf(spec);
    if (traits.collective) {
        unused.add(spec.workers == 1, {"algorithm.collective", "algorithm.average"},
                   ", because a single worker sends no messages");
        unused.add(!traits.overlaps(), {"algorithm.bucket_mb"},
                   " without algorithm.overlap: all gradients are sent as one bucket");
        unused.add(!std::holds_alternative<NoCompression>(spec.compression), {"algorithm.collective"},
                   ", because each compression method uses a fixed collective");
    }
    if (const auto sharding = traits.sharding) {
        unused.add(!sharding->parameters(), {"algorithm.prefetch", "algorithm.reshard_after_forward"},
                   " unless algorithm.stage is 3, because only that stage shards the parameters");
        unused.add(!sharding->optimizer(), {"algorithm.shard_group"}, " in stage 0, which shards nothing");
        unused.add(sharding->ranks == 1,
                   {"algorithm.stage", "algorithm.prefetch", "algorithm.reshard_after_forward"},
                   ", because sharding needs at least two workers in a group");
    }
    unused.add(traits.stepsPerRound > 1 && spec.stop.steps && *spec.stop.steps < traits.stepsPerRound,
               {"algorithm.period", "algorithm.outer.*"},
               ", because the run ends before its first synchronisation", Scope::ThisValue);
    unused.add(traits.localSteps > 0, {"algorithm.local_epochs"}, " unless algorithm.local_steps is 0");
    if (traits.layout == RankLayout::Servers) {
        unused.add(traits.synchrony != Synchrony::BoundedStaleness,
                   {"algorithm.staleness", "algorithm.read_my_writes"}, " unless algorithm.mode is stale");
        unused.add(traits.synchrony != Synchrony::Asynchronous,
                   {"algorithm.divide_by", "algorithm.shared_budget"}, " unless algorithm.mode is async");
    }
    if (const StagesSpec* stages = stagesOf(spec)) {
        unused.add(stages->freezeLayers == 0, {"algorithm.freeze_after"},
                   " while algorithm.freeze_layers is 0");
        unused.add(spec.stop.steps && stages->freezeAfter >= *spec.stop.steps, {"algorithm.freeze_layers"},
                   ", because the run ends before it reaches algorithm.freeze_after", Scope::ThisValue);
    }
    unused.add(traits.layout == RankLayout::Neighbours, {"compression.error_feedback"},
               " in gossip, where the next message always includes what the last one left out");
    const auto* quantize = std::get_if<QuantizeCompression>(&spec.compression);
    unused.add(quantize && quantize->levels, {"compression.bits"},
               ", because compression.levels overrides it");
    unused.add(spec.distill.from.empty(), {"distill.*"}, " unless distill.teacher is set");
    unused.add(std::holds_alternative<NoAttack>(spec.attack), {"attack.*"}, " while attack.kind is none");
    unused.add(spec.weights.modelled,
               {"optimizer.learning_rate", "optimizer.weight_decay", "optimizer.warmup_steps",
                "optimizer.schedule", "optimizer.decay_*", "optimizer.final_fraction"},
               " on a shape-only model, which has no weights to train");
    unused.add(spec.weights.modelled && !traits.shardsModel() && !traits.sharding, {"optimizer.clip_norm"},
               " on a shape-only model, which has no gradients to clip");
    for (std::size_t i = 0; i < spec.faults.size(); ++i)
        if (spec.stop.steps && spec.faults[i].atStep.value_or(0) >= *spec.stop.steps)
            unused.add(
                true, {"faults." + std::to_string(i) + ".at_step"},
                ": the run ends after " + counted(*spec.stop.steps, "step") + ", before the fault occurs",
                Scope::ThisValue);
}

void addUnusedOfLargeModels(const RunSpec& spec, UnusedList& unused) {
    const bool onGpus = traitsOf(spec).represented.has_value();
    unused.add(languageModelOf(spec.model).has_value(), {"data.*"},
               " on a GPT or Llama, which reads no dataset");
    unused.add(!onGpus, {"cluster.gpu.*"}, " unless algorithm.kind is large_model");
    unused.add(onGpus,
               {"cluster.device_gflops", "cluster.link.*", "cluster.groups.*",
                "cluster.overrides.*.latency_us", "cluster.overrides.*gbit_per_s",
                "cluster.overrides.*.relayed", "cluster.server_link.*", "cluster.medium_gbit_per_s"},
               " with large_model, whose GPUs and network are set in cluster.gpu");
}

void addUnusedOfServing(const RunSpec& spec, UnusedList& unused) {
    unused.add(true,
               {"batch", "batch_split", "accumulation", "split.*", "optimizer.*", "algorithm.*",
                "compression.*", "stop.*", "evaluate_every", "model.frozen"},
               " in inference serving, which does not train the model");
    unused.add(spec.batching.maxBatch == 1, {"serving.max_wait_ms"},
               " while serving.max_batch is 1: requests are not batched");
    if (const auto* replicas = std::get_if<ReplicaServing>(&spec.serving))
        unused.add(replicas->elastic.least == 0 && replicas->mtbfSeconds == 0, {"serving.autoscaling.*"},
                   " while serving.autoscaling.min_replicas is 0, which turns autoscaling off");
}

UnusedList findUnused(const RunSpec& spec, std::vector<ChangedSetting> settings) {
    UnusedList unused(std::move(settings));
    // doubtsAbout() says this once for all sites.
    if (const std::string why = whySitesHaveNoEffect(spec); !why.empty())
        for (const char* path :
             {"cluster.sites.*gbit_per_s", "cluster.sites.*.latency_us", "cluster.server_site"})
            unused.addQuietly(true, path, ' ' + why);
    addUnusedOfLargeModels(spec, unused);
    if (traitsOf(spec).trains)
        addUnusedOfAlgorithm(spec, unused);
    else
        addUnusedOfServing(spec, unused);
    addUnusedDevices(spec, unused);
    if (!traitsOf(spec).represented) addUnusedLinks(spec, unused);
    unused.addInapplicable(" in this configuration");
    return unused;
}

UnusedList findUnused(const RunSpec& spec) {
    return findUnused(spec, changedSettings(spec));
}

}  // namespace

Problems unusedSettings(const RunSpec& spec) {
    return findUnused(spec).problems;
}

Problems unusedSettingsAt(const RunSpec& spec, const std::string& path) {
    const UnusedList unused = findUnused(spec);
    const auto isAtPath = [&path](const std::string& one) {
        return one == path || one.starts_with(path + '.');
    };
    Problems found;
    for (std::size_t i = 0; i < unused.problems.size(); ++i)
        if (std::ranges::any_of(unused.pathsOfProblems.at(i), isAtPath)) found.push_back(unused.problems[i]);
    return found;
}

std::map<std::string, std::string> reasonsForNoEffect(const RunSpec& spec,
                                                      const std::vector<std::string>& paths) {
    std::vector<ChangedSetting> settings;
    settings.reserve(paths.size());
    for (const std::string& path : paths) settings.push_back({path});
    auto reasons = findUnused(spec, std::move(settings)).reasons;
    // A switch that turns its whole group off can turn it on again.
    std::erase_if(reasons, [](const auto& one) { return one.second.find(one.first) != std::string::npos; });
    return reasons;
}

}  // namespace rondo
