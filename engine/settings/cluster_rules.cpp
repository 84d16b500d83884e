#include <algorithm>
#include <set>

#include "engine/model/gpu_use.h"
#include "engine/model/worker_threads.h"
#include "engine/settings/rules.h"
#include "engine/settings/validate.h"
#include "engine/spec/link_sharing.h"
#include "engine/spec/sites.h"

namespace rondo {

void checkCluster(const RunSpec& spec, RuleCheck& check) {
    // Thousands of threads would freeze the computer for minutes.
    const std::int64_t maxWorkers = 256 - serversOf(spec);
    check.require(ranksAreFibers(spec) || spec.workers <= maxWorkers, "workers", spec.workers,
                  ", expected at most ", maxWorkers,
                  traitsOf(spec).hasClients() ? "" : " unless run_on is simulated");
    const std::int64_t maxThreads = std::max<std::int64_t>(1, 1024 / std::max<std::int64_t>(1, spec.workers));
    check.require(!mayUseThreads(spec) || spec.runOn == RunOn::Lab || spec.workerThreads <= maxThreads,
                  "worker_threads", spec.workerThreads.value_or(1), ", expected at most ", maxThreads,
                  " with this many workers on one computer");
    const std::string withoutGpu = whyNoGpu(spec);
    check.require(!usesGpu(spec) || withoutGpu.empty(), "device", "cuda is not possible, because ",
                  withoutGpu, "; use auto or cpu");
    check.require(!spec.cluster.shaped || spec.runOn == RunOn::Processes || spec.runOn == RunOn::Lab,
                  "cluster.shaped", "traffic shaping needs run_on processes or class");
    check.require(!spec.cluster.paced || spec.runOn == RunOn::Processes, "cluster.paced",
                  "pacing needs run_on processes");
    check.require(!spec.cluster.paced || !serves(spec), "cluster.paced",
                  "pacing applies only to training; use false");
    std::set<std::int64_t> overridden;
    for (std::size_t i = 0; i < spec.cluster.overrides.size(); ++i) {
        const std::int64_t worker = spec.cluster.overrides[i].worker;
        const std::string where = "cluster.overrides." + std::to_string(i) + ".worker";
        check.require(worker < spec.workers, where, worker, ", expected 0 to ", spec.workers - 1);
        check.require(overridden.insert(worker).second, where, "worker ", worker,
                      " is listed twice; merge its overrides");
    }
    for (std::size_t i = 0; i < spec.faults.size(); ++i) {
        const FaultSpec& fault = spec.faults[i];
        const std::string where = "faults." + std::to_string(i);
        check.require(fault.atStep.has_value() != fault.atSecond.has_value(), where,
                      "set either at_step or at_second, but not both");
        for (Problem& problem : validate(spec, fault, where)) check.problems.push_back(std::move(problem));
    }
    const TimesSpec& times = spec.cluster.times;
    check.require(
        times.layers.empty() || !times.ofStages(), "cluster.times.layers",
        "per-layer times cannot be combined with forward_ms, backward_input_ms or backward_weight_ms");
    check.require(!times.given() || hasModelledCompute(spec), "cluster.times",
                  "compute times need run_on simulated, or processes with cluster.paced");
    check.require(!times.messageMs || !spec.cluster.paced || spec.cluster.shaped, "cluster.times.message_ms",
                  "on processes, a fixed message time needs cluster.shaped");
    check.require(
        !spec.cluster.clientsOnWorkers || (traitsOf(spec).hasClients() && spec.runOn == RunOn::Virtual),
        "cluster.clients_on_workers", "it needs federated clients and run_on simulated");
    if (!needsFairSharing(spec.cluster)) return;
    check.require(spec.cluster.link.sharing == LinkSharing::Fair, "cluster.link.sharing",
                  "a shared medium or a relayed worker needs fair instead of fifo");
    const std::string_view whyNot = whyShapingCannotShare(spec);
    // The rules for sites say the same.
    check.require(whyNot.empty() || sitesHaveEffect(spec), "cluster.shaped", whyNot,
                  "; use run_on simulated, or turn shaping off");
}

namespace {

void checkLinkFault(const RunSpec& spec, const FaultSpec& fault, const std::string& where, RuleCheck& check) {
    const std::int64_t ranks = spec.workers + serversOf(spec);
    check.require(fault.peer && *fault.peer < ranks && *fault.peer != fault.worker, where + ".peer",
                  fault.kind, " needs the rank at the other end of the link, from 0 to ", ranks - 1,
                  fault.peer ? ", not " + std::to_string(*fault.peer) : "");
    const bool real = spec.runOn == RunOn::Processes || spec.runOn == RunOn::Lab;
    check.require(spec.runOn == RunOn::Virtual || real, where + ".kind", fault.kind,
                  " needs run_on simulated, processes or class, because threads have no links and Gloo "
                  "manages its own");
    check.require(
        !real || fault.kind != FaultKind::DegradeLink || spec.cluster.shaped, where + ".kind", fault.kind,
        " needs run_on simulated or cluster.shaped, because the bandwidth of a real link is unknown");
}

void checkClientFault(const RunSpec& spec, const FaultSpec& fault, const std::string& where,
                      RuleCheck& check) {
    const std::int64_t clients = clientsOf(spec)->clients;
    check.require(fault.worker < clients, where + ".worker", fault.worker, ", expected a client from 0 to ",
                  clients - 1);
    check.require(fault.peer.value_or(clients) == clients, where + ".peer",
                  "a client's only link leads to the server; remove the peer, or use ", clients);
    check.require(spec.runOn == RunOn::Virtual || fault.kind != FaultKind::DegradeLink, where + ".kind",
                  fault.kind,
                  " needs run_on simulated, because the bandwidth of a real client's link is unknown");
}

}  // namespace

Problems validate(const RunSpec& spec, const FaultSpec& fault, const std::string& where) {
    const AlgorithmTraits traits = traitsOf(spec);
    RuleCheck check;
    const bool ofLink = fault.kind == FaultKind::CutLink || fault.kind == FaultKind::DegradeLink;
    if (traits.hasClients()) {
        checkClientFault(spec, fault, where, check);
    } else {
        check.require(fault.worker < spec.workers, where + ".worker", fault.worker, ", expected 0 to ",
                      spec.workers - 1);
        if (ofLink) checkLinkFault(spec, fault, where, check);
    }
    check.require(ofLink || !fault.peer, where + ".peer", "a ", fault.kind, " fault has no peer; remove it");
    check.require(!traits.shardsModel() || fault.kind != FaultKind::Restart, where + ".kind",
                  "restart is not supported with model parallelism, where no worker can repeat a step alone");
    check.require(!traits.sharding || fault.kind != FaultKind::Restart, where + ".kind",
                  "restart is not supported with ZeRO, where no worker can repeat a step alone; use pause");
    if (fault.kind == FaultKind::Pause || fault.kind == FaultKind::Restart)
        check.require(fault.forSeconds.has_value(), where + ".for_seconds", "a ", fault.kind,
                      " fault needs a duration");
    if (fault.kind == FaultKind::Kill) {
        const bool canReplace =
            spec.runOn == RunOn::Processes && traits.trains && traits.collective && spec.workers > 1;
        check.require(
            !fault.forSeconds || canReplace, where + ".for_seconds",
            "kill is permanent, except in all-reduce with run_on processes; remove the duration, or "
            "use restart");
        check.require(
            traits.trains || (spec.workers > 1 && std::holds_alternative<ReplicaServing>(spec.serving)),
            where + ".kind",
            "kill would leave nothing to serve requests; use serving.kind replicas with at least 2 workers");
        check.require(!traits.trains || traits.hasClients() || ranksAreProcesses(spec) || fault.worker != 0,
                      where + ".worker",
                      "worker 0 evaluates the model and cannot be killed; choose another worker, or set "
                      "run_on to processes");
    }
    return std::move(check.problems);
}

}  // namespace rondo
