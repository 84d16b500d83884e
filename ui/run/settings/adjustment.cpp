#include "ui/run/settings/adjustment.h"

#include <algorithm>
#include <numeric>
#include <optional>
#include <utility>

#include "engine/algorithms/graph.h"
#include "engine/algorithms/pipeline/schedule_edits.h"
#include "engine/algorithms/pipeline/stage_plan.h"
#include "engine/algorithms/updates/client_choice.h"
#include "engine/base/functions.h"
#include "engine/base/user_path.h"
#include "engine/data/sources/data_files.h"
#include "engine/model/language_model.h"
#include "engine/settings/run_spec_json.h"
#include "engine/settings/validate.h"
#include "engine/spec/data_paths.h"
#include "engine/spec/sites.h"
#include "engine/spec/spec_visitor.h"
#include "ui/run/settings/json_paths.h"
#include "ui/run/settings/large_models.h"
#include "ui/run/settings/model_fitting.h"
#include "ui/run/settings/remedies.h"
#include "ui/run/settings/strategies.h"
#include "ui/run/settings/this_pc.h"

namespace rondo::ui {

namespace {

DataFacts factsOfData(const RunSpec& spec) {
    DataSpec data = dataOf(spec);
    changePaths(data, [](const std::string& path) { return resolvedPath(path); });
    return inspectData(data);
}

struct CheckedSpec {
    explicit CheckedSpec(const RunSpec& spec) : run(spec, factsOfData(spec)), problems(validate(run)) {}
    ResolvedRun run;
    Problems problems;
};

/// What an adjustment must not change: the setting, and the length of the list that it is in.
boost::json::array protectedValues(const RunSpec& spec, const std::string& path) {
    const boost::json::value json = toStandardJson(spec), kind = valueAt(json, path + ".kind");
    boost::json::array values;
    values.push_back(kind.is_null() ? valueAt(json, path) : kind);
    if (path == "algorithm") values.emplace_back(traitsOf(spec).variant);
    for (std::string_view outer = parentPath(path); !outer.empty(); outer = parentPath(outer))
        if (const boost::json::value list = valueAt(json, outer); list.is_array())
            values.emplace_back(list.get_array().size());
    return values;
}

bool replacesOwnModel(const RunSpec& before, const RunSpec& after) {
    return hasOwnModel(before) && !languageModelOf(before.model) &&
           (after.model != before.model || after.weights.startFrom != before.weights.startFrom);
}

/// Says whether a remedy may turn the first settings into the second.
using RemedyFilter = FunctionRef<bool(const RunSpec&, const RunSpec&)>;

std::optional<CheckedSpec> withProblemSolved(const CheckedSpec& now, const Problem& problem,
                                             RemedyFilter allows) {
    const RunSpec& spec = now.run.spec();
    for (const Remedy remedy : remediesFor(problem.where)) {
        RunSpec candidate = spec;
        remedy(candidate, now.run.data());
        if (candidate == spec || !allows(spec, candidate)) continue;
        if (CheckedSpec next(candidate); std::ranges::count(next.problems, problem) == 0) return next;
    }
    return std::nullopt;
}

/// Applies remedies until none of the allowed ones solves a problem other than those `left`.
CheckedSpec withRemedies(const RunSpec& spec, RemedyFilter allows, const Problems& left = {}) {
    constexpr int kMaxRemedies = 24;  // remedies that undo each other must not loop
    CheckedSpec now(spec);
    for (int applied = 0; applied < kMaxRemedies; ++applied) {
        std::optional<CheckedSpec> better;
        for (const Problem& problem : now.problems)
            if (!better && std::ranges::count(left, problem) == 0)
                better = withProblemSolved(now, problem, allows);
        if (!better) break;
        now = std::move(*better);
    }
    return now;
}

bool keepsSetting(const RunSpec& spec, const RunSpec& changed, const std::string& path) {
    return protectedValues(spec, path) == protectedValues(changed, path);
}
bool keepsStrategy(const RunSpec& spec, const RunSpec& changed) {
    return strategyOf(spec) == strategyOf(changed);
}
bool keepsPlace(const RunSpec& spec, const RunSpec& changed) {
    return spec.runOn == changed.runOn && spec.cluster.paced == changed.cluster.paced;
}

bool changesOnlyOptions(const RunSpec& spec, RunSpec changed) {
    if (!keepsStrategy(spec, changed) || traitsOf(spec).variant != traitsOf(changed).variant) return false;
    changed.algorithm = spec.algorithm;
    changed.requests = spec.requests;
    changed.serving = spec.serving;
    changed.batching = spec.batching;
    return changed == spec;
}

/// Whether an edit at `path` may bring this change along without asking.
bool followsFromEdit(const RunSpec& spec, RunSpec changed, const std::string& path) {
    if (path == "run_on" || !keepsStrategy(spec, changed) || !keepsPlace(spec, changed)) return false;
    if (replacesOwnModel(spec, changed) || !keepsSetting(spec, changed, path)) return false;
    // Only the user can say which of their samples may be public.
    if (!givenTestOf(spec.data) && givenTestOf(changed.data)) return false;
    if (path != "workers" && !isWithin(path, "algorithm") && !isWithin(path, "serving")) return true;
    // A mesh or a shard group sets the number of workers, and removed workers take their settings along.
    const bool resizes = path == "workers" || std::holds_alternative<HybridAlgorithm>(spec.algorithm);
    if (resizes || path == "algorithm.shard_group") changed.workers = spec.workers;
    if (resizes) {
        changed.cluster.overrides = spec.cluster.overrides;
        changed.cluster.groups.size = spec.cluster.groups.size;
        changed.faults = spec.faults;
    }
    return changesOnlyOptions(spec, std::move(changed));
}

/// Servers are numbered after the workers, so a fault on the link to a server has to move with it.
void keepFaultsOnServers(const RunSpec& before, RunSpec& next) {
    if (before.workers == next.workers || serversOf(before) == 0 || clientsOf(before)) return;
    std::erase_if(next.faults, [&](const FaultSpec& fault) {
        return fault.peer && *fault.peer >= next.workers && *fault.peer < before.workers;
    });
    for (FaultSpec& fault : next.faults)
        if (fault.peer && *fault.peer >= before.workers) *fault.peer += next.workers - before.workers;
}

/// The servers stay in a site that is renamed, and return to the switch if it is removed.
void keepServersInSite(const RunSpec& before, RunSpec& next, const std::string& path) {
    const int site = siteOfServers(before.cluster);
    ClusterSpec& cluster = next.cluster;
    if (site == kNone || !isWithin(path, "cluster.sites") || siteOfServers(cluster) != kNone) return;
    const bool isRenamed = cluster.sites.size() == before.cluster.sites.size();
    cluster.serverSite = isRenamed ? cluster.sites[static_cast<std::size_t>(site)].name : "";
}

/// Custom edges start as the previous graph, and each new worker is connected to its predecessor.
void continueGraph(const RunSpec& before, RunSpec& next) {
    const auto* old = std::get_if<GossipAlgorithm>(&before.algorithm);
    auto* gossip = std::get_if<GossipAlgorithm>(&next.algorithm);
    if (!old || !gossip || gossip->graph != GraphKind::Edges || gossip->edges != old->edges) return;
    for (std::int64_t added = before.workers; added < next.workers; ++added)
        gossip->edges.emplace_back(added - 1, added);
    constexpr std::int64_t kMaxCopiedWorkers = 128;
    if (old->graph == GraphKind::Edges || before.workers > kMaxCopiedWorkers) return;
    const Graph graph = makeGraph(*old, static_cast<int>(before.workers));
    for (int node = 0; node < graph.nodes(); ++node)
        for (const int neighbour : graph.neighbours[static_cast<std::size_t>(node)])
            if (node < neighbour) gossip->edges.emplace_back(node, neighbour);
}

/// A manual schedule or partition starts as the previous one.
void continuePipeline(const CheckedSpec& checked, RunSpec& next) {
    const RunSpec& before = checked.run.spec();
    const StagesSpec* old = stagesOf(before);
    StagesSpec* stages = stagesOf(next);
    if (!old || !stages) return;
    if (stages->schedule == ScheduleChoice::Interleaved && old->schedule != stages->schedule)
        stages->chunks = std::max<std::int64_t>(2, stages->chunks);

    // An order holds only for its own numbers of stages and micro-batches.
    const bool isReshaped =
        meshOf(before).pipeline != meshOf(next).pipeline || old->microBatches != stages->microBatches;
    if (isReshaped && checked.problems.empty() && !old->order.empty() && stages->order == old->order) {
        next = withSchedule(next, ScheduleChoice::OneFOneB);
        return;
    }
    const bool needsOrder = stages->schedule == ScheduleChoice::Hand && stages->order.empty() &&
                            old->schedule != ScheduleChoice::Hand;
    const bool needsPoints = stages->cut == CutBy::Hand && stages->cutAt.empty() && old->cut != CutBy::Hand;
    if (!checked.problems.empty() || !(needsOrder || needsPoints)) return;
    const StagePlan plan = planStages(before, checked.run.model());
    for (std::size_t part = 1; needsPoints && part < plan.parts.size(); ++part)
        stages->cutAt.push_back(plan.parts[part].first);
    if (needsOrder) stages->order = orderText(plan.schedule);
}

/// Choosing a GPT or Llama as the model brings the strategy "large model", and choosing another one ends it.
void switchModelSize(const RunSpec& before, RunSpec& next) {
    const bool wasLarge = languageModelOf(before.model).has_value();
    if (wasLarge == languageModelOf(next.model).has_value() ||
        wasLarge != (strategyOf(next) == Strategy::LargeModel))
        return;
    if (wasLarge)
        leaveLargeModel(next);
    else
        enterLargeModel(next);
}

/// Without sites or overrides, the window does not show the workers of a federated run, so slowed processes
/// follow the clients.
void giveClientsTheirProcesses(RunSpec& next, const std::string& path) {
    if (next.runOn == RunOn::Processes && isSlowed(next) && clientsOf(next) && path != "workers" &&
        !hasOwnMachines(next.cluster))
        next.workers = std::clamp<std::int64_t>(processesForClients(next), 1, RunLimits::workers);
}

/// The first time that a user types is that of the present batch or micro-batch.
void tieTimesToSamples(const RunSpec& before, RunSpec& next, const std::string& path) {
    TimesSpec& times = next.cluster.times;
    const TimesSpec& old = before.cluster.times;
    if (!isWithin(path, "cluster.times") || path == "cluster.times.samples" || serves(next)) return;
    if (!times.ofStages() && times.layers.empty()) return times.samples.reset();
    const std::int64_t microBatches = stagesOf(next) ? stagesOf(next)->microBatches : 1;
    if (!old.ofStages() && old.layers.empty() && !times.samples && microBatches > 0)
        times.samples = std::max<std::int64_t>(1, next.batch / microBatches);
}

/// Several sites, such as hospitals, and no client on the switch.
bool hasOneClientInEachSite(const RunSpec& spec) {
    const ClientsSpec* clients = clientsOf(spec);
    if (!clients || clients->clients < 2 || clients->clients > std::ssize(spec.cluster.sites)) return false;
    std::vector<int> sites = sitesOfWorkers(clusterOfClients(spec), clients->clients);
    std::ranges::sort(sites);
    return sites.front() != kNone && std::ranges::adjacent_find(sites) == sites.end();
}

/// A fraction that suits a hundred phones would leave such sites out of most rounds.
void trainAllSites(const RunSpec& before, RunSpec& next, const std::string& path) {
    if (path == "algorithm.fraction" || hasOneClientInEachSite(before) || !hasOneClientInEachSite(next))
        return;
    if (auto* federated = std::get_if<FederatedAlgorithm>(&next.algorithm)) federated->clients.fraction = 1;
    if (auto* large = std::get_if<LargeBatchAlgorithm>(&next.algorithm)) large->clients.fraction = 1;
}

}  // namespace

RunSpec adjusted(const RunSpec& before, RunSpec next, const std::string& path) {
    const CheckedSpec old(before);
    keepFaultsOnServers(before, next);
    keepServersInSite(before, next, path);
    continueGraph(before, next);
    continuePipeline(old, next);
    if (path == "model.kind") switchModelSize(before, next);
    if (next.runOn == RunOn::Lab) resetSimulatedCosts(next.cluster);
    if (path == "run_on") followPlaceWithThreads(before, next);
    tieTimesToSamples(before, next, path);
    giveClientsTheirProcesses(next, path);
    const auto follows = [&](const RunSpec& spec, const RunSpec& changed) {
        return followsFromEdit(spec, changed, path);
    };
    next = withRemedies(next, follows, old.problems).run.spec();
    giveClientsTheirProcesses(next, path);
    if (clientsOf(next) && old.problems.empty() && CheckedSpec(next).problems.empty())
        trainAllSites(before, next, path);
    return next;
}

RunSpec withOptionsFitted(const RunSpec& spec) {
    const auto keepsBatch = [](const RunSpec& now, const RunSpec& changed) {
        return changesOnlyOptions(now, changed) && meshOf(now).data == meshOf(changed).data;
    };
    return withRemedies(spec, keepsBatch).run.spec();
}

RunSpec withMeshForWorkers(RunSpec spec) {
    auto* mesh = std::get_if<HybridAlgorithm>(&spec.algorithm);
    if (!mesh) return spec;
    mesh->pipeline = std::gcd(mesh->pipeline, spec.workers);
    mesh->tensor = std::gcd(mesh->tensor, spec.workers / mesh->pipeline);
    mesh->data = spec.workers / (mesh->pipeline * mesh->tensor);
    return spec;
}

bool isConflict(const Problem& problem) {
    return !remediesFor(problem.where).empty();
}

std::optional<RunSpec> repaired(const RunSpec& spec, const std::string& path) {
    for (const auto& [strategy, place] :
         {std::pair(true, true), {true, false}, {false, true}, {false, false}}) {
        const auto allows = [&, strategy = strategy, place = place](const RunSpec& now,
                                                                    const RunSpec& changed) {
            return keepsSetting(now, changed, path) && !replacesOwnModel(now, changed) &&
                   (!strategy || keepsStrategy(now, changed)) && (!place || keepsPlace(now, changed));
        };
        if (const CheckedSpec best = withRemedies(spec, allows);
            std::ranges::none_of(best.problems, isConflict))
            return best.run.spec();
    }
    return std::nullopt;
}

RunSpec withWorkerLast(RunSpec spec, int worker) {
    const auto renumber = [worker, last = spec.workers - 1](std::int64_t& rank) {
        if (rank >= worker && rank <= last) rank = rank == worker ? last : rank - 1;
    };
    for (WorkerOverride& one : spec.cluster.overrides) renumber(one.worker);
    renumberSites(spec.cluster, [&](std::int64_t member) {
        renumber(member);
        return std::optional(member);
    });
    for (FaultSpec& fault : spec.faults) {
        renumber(fault.worker);
        if (fault.peer) renumber(*fault.peer);
    }
    if (auto* gossip = std::get_if<GossipAlgorithm>(&spec.algorithm))
        for (auto& edge : gossip->edges) {
            renumber(edge.first);
            renumber(edge.second);
        }
    return spec;
}

}  // namespace rondo::ui
