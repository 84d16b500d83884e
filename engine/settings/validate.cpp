#include "engine/settings/validate.h"

#include "engine/algorithms/robustness/data_poisoning.h"
#include "engine/data/sources/data_files.h"
#include "engine/estimate/stage_traffic.h"
#include "engine/model/cost_model.h"
#include "engine/serving/serving_costs.h"
#include "engine/settings/large_model_rules.h"
#include "engine/settings/rules.h"
#include "engine/spec/link_sharing.h"

namespace rondo {

namespace {

/// Only the model can tell whether it can be partitioned as requested, and whether each layer has a time.
Problems partitionProblems(const RunSpec& spec, const ModelPlan& model) {
    try {
        // The constructors refuse settings that do not fit the model.
        if (serves(spec)) {
            const ServingCosts costs(spec, model);
        } else if (cutsModel(spec) || !spec.cluster.times.layers.empty() || spec.weights.frozen > 0) {
            const CostModel costs(spec, model);
        }
        if (cutsModel(spec)) {
            const StagePlan plan = planStages(spec, model);
            const StageTraffic traffic(plan, model);
        }
    } catch (const BadInput& bad) {
        return bad.problems();
    }
    return {};
}

}  // namespace

Problems validate(const ResolvedRun& run) {
    const RunSpec& spec = run.spec();
    if (isOutside(spec))
        return {{"origin",
                 "these are the settings of a script or trace, which they cannot start; open the script or "
                 "trace itself, or use rondo-cli launch or trace"}};
    if (Problems problems = regressionProblems(spec, run.data().shape); !problems.empty()) return problems;
    RuleCheck check;
    try {
        run.model();
    } catch (const BadInput& bad) {  // all other rules need the model's plan
        checkModel(run, check);
        check.problems.insert(check.problems.end(), bad.problems().begin(), bad.problems().end());
        return std::move(check.problems);
    }
    if (involvesLargeModel(spec)) checkLargeModel(run, check);
    if (!check.problems.empty()) return std::move(check.problems);
    checkServing(spec, check);
    if (traitsOf(spec).trains) {
        checkStop(spec, check);
        checkAlgorithm(spec, check);
        checkStages(spec, check);
        checkSplit(run, check);
        checkClients(run, check);
        checkOptimizer(spec, check);
        checkCompression(spec, check);
        checkSecureAggregation(spec, check);
        checkDifferentialPrivacy(run, check);
        checkDistillation(run, check);
    }
    checkRobustness(run, check);
    checkBatchNorm(run, check);
    checkImageTransforms(run, check);
    checkModel(run, check);
    checkCluster(spec, check);
    checkSites(spec, check);
    return check.problems.empty() ? partitionProblems(spec, run.model()) : std::move(check.problems);
}

Problems validate(const RunSpec& spec) {
    return validate(resolveRun(spec));
}

Problems regressionProblems(const RunSpec& spec, const SampleShape& shape) {
    if (!shape.isRegression() || serves(spec)) return {};
    const char* const why = " needs classes, but this run predicts a number (regression); ";
    RuleCheck check;
    check.require(!poisons(spec.attack), "attack.kind", spec.attack, why,
                  "use another attack, such as sign_flip");
    check.require(spec.distill.from.empty(), "distill.teacher", "distillation", why, "remove the teacher");
    return std::move(check.problems);
}

Problems savingProblems(const RunSpec& spec) {
    const AlgorithmTraits traits = traitsOf(spec);
    RuleCheck check;
    check.require(traits.trains, "task", "a checkpoint needs task train, because serve learns nothing");
    return std::move(check.problems);
}

bool dropSharedNetwork(ClusterSpec& cluster) {
    if (!describesClass(cluster) && !cluster.clientsOnWorkers && !cluster.mediumGbitPerS) return false;
    ClusterSpec kept{.memoryGb = cluster.memoryGb,
                     .shaped = cluster.shaped,
                     .groups = {.size = cluster.groups.size},
                     .devices = cluster.devices,
                     .times = cluster.times,
                     .paced = cluster.paced,
                     .sites = cluster.sites,
                     .serverSite = cluster.serverSite};
    for (const WorkerOverride& own : cluster.overrides)
        if ((own.memoryGb && !cluster.clientsOnWorkers) || !own.name.empty())
            kept.overrides.push_back({.worker = own.worker, .memoryGb = own.memoryGb, .name = own.name});
    cluster = std::move(kept);
    return true;
}

void resetSimulatedCosts(ClusterSpec& cluster) {
    cluster.passOverheadMs.reset();
    cluster.compressionCost = ClusterSpec().compressionCost;
}

RunSpec withMachinesAsClients(RunSpec spec) {
    ClientsSpec* clients = clientsOf(spec);
    if (!clients || clients->clients != ClientsSpec().clients ||
        std::holds_alternative<ColumnSplit>(spec.split))
        return spec;
    clients->clients = spec.workers;
    if (clients->fraction == ClientsSpec().fraction) clients->fraction = 1;
    return spec;
}

OnMachines onMachines(RunSpec spec) {
    std::vector<std::string> leftOut;
    // A class can shape fair links, unless they stand for a simulated cluster.
    const bool keepsShaping = spec.cluster.shaped && !spec.cluster.paced;
    if (!keepsShaping && dropSharedNetwork(spec.cluster)) leftOut.emplace_back("the cluster's network");
    const auto leaveOut = [&](bool given, auto& setting, const char* path) {
        if (!given) return;
        setting = {};
        leftOut.emplace_back(path);
    };
    // Shaping that came with pacing stands for a simulated cluster as well.
    leaveOut(spec.cluster.paced && spec.cluster.shaped, spec.cluster.shaped, "cluster.shaped");
    leaveOut(spec.cluster.paced, spec.cluster.paced, "cluster.paced");
    leaveOut(!spec.cluster.devices.empty(), spec.cluster.devices, "cluster.devices");
    leaveOut(spec.cluster.times.given(), spec.cluster.times, "cluster.times");
    resetSimulatedCosts(spec.cluster);
    if (ClientsSpec* clients = clientsOf(spec)) {
        leaveOut(clients->deadline.has_value(), clients->deadline, "algorithm.deadline_seconds");
        clients->late = LateUpdates::Drop;
    }
    spec.cluster.slowMotion = 1;
    spec.runOn = RunOn::Lab;
    if (Problems problems = validate(spec); !problems.empty()) throw BadInput(std::move(problems));
    return {std::move(spec), std::move(leftOut)};
}

}  // namespace rondo
