#include <algorithm>
#include <cmath>

#include "engine/algorithms/compression/residual.h"
#include "engine/algorithms/updates/client_choice.h"
#include "engine/base/text.h"
#include "engine/settings/rules.h"
#include "engine/spec/sites.h"

namespace rondo {

namespace {

constexpr double kMaxStateBytes = 8e9;  // of all clients or sites together

/// Between rounds, clients keep their compression residuals and SCAFFOLD's control variates.
void checkClientState(const ResolvedRun& run, std::int64_t clients, RuleCheck& check) {
    const bool scaffold = traitsOf(run.spec()).correction == ClientCorrection::Scaffold;
    const double copies = (scaffold ? 1 : 0) + rememberedCopies(run.spec().compression);
    const double bytes =
        copies * 4 * static_cast<double>(clients) * static_cast<double>(run.model().parameters());
    check.require(bytes <= kMaxStateBytes, "algorithm.clients", counted(clients, "client"), " would keep ",
                  std::round(bytes / 1e8) / 10, " GB of state between rounds, but the limit is ",
                  kMaxStateBytes / 1e9, " GB; use fewer clients or a smaller model");
}

void checkSiteRounds(const ResolvedRun& run, RuleCheck& check) {
    const RunSpec& spec = run.spec();
    const AlgorithmTraits traits = traitsOf(spec);
    if (traits.siteRounds == 0) return;
    const auto require = [&](bool holds, const char* why, const char* remedy) {
        check.require(holds, "algorithm.site_rounds", why, "; use 0, or ", remedy);
    };
    require(spec.runOn == RunOn::Virtual, "the sites' aggregators exist only in a simulation",
            "run_on simulated");
    require(!spec.cluster.clientsOnWorkers, "workers that host clients have no aggregators",
            "turn off cluster.clients_on_workers");
    require(traits.updateBuffer == 0, "the sites keep in step, but a buffer lets rounds overlap",
            "set algorithm.buffer to 0");
    require(clientsOf(spec)->late == LateUpdates::Drop,
            "the sites keep in step, but late updates let rounds overlap",
            "set algorithm.late_updates to drop");
    require(traits.correction == ClientCorrection::None,
            "SCAFFOLD and FedNova assume that all clients of a round start from the same model",
            "set algorithm.correction to none");
    require(std::holds_alternative<NoPrivacy>(spec.privacy),
            "differential privacy and secure aggregation protect the sum of a whole round, not the smaller "
            "sum of a site",
            "turn privacy off");
    require(std::holds_alternative<NoDefence>(spec.defence),
            "robust aggregation compares all updates of a round, but a site sees only its own",
            "turn the defence off");
    const std::int64_t sites = std::ssize(aggregatingSites(spec));
    const double bytes = 12 * static_cast<double>(sites) * static_cast<double>(run.model().parameters());
    check.require(bytes <= kMaxStateBytes, "algorithm.site_rounds", "the models of ", counted(sites, "site"),
                  " would need ", std::round(bytes / 1e8) / 10, " GB, but the limit is ",
                  kMaxStateBytes / 1e9, " GB; use fewer sites or a smaller model");
}

}  // namespace

void checkClients(const ResolvedRun& run, RuleCheck& check) {
    const RunSpec& spec = run.spec();
    if (!spec.cluster.devices.empty())
        check.requireSupport(
            spec, [](const auto& t) { return t.hasClients(); }, "cluster.devices", "client devices");
    const AlgorithmTraits traits = traitsOf(spec);
    if (!traits.hasClients()) return;
    const ClientsSpec& clients = *clientsOf(spec);
    const bool simulated = spec.runOn == RunOn::Virtual;
    const std::int64_t chosen = chosenPerRound(clients), buffer = traits.updateBuffer;
    check.require(chosen > 0, "algorithm.fraction", clients.fraction, " of ",
                  counted(clients.clients, "client"), " selects no client; use at least ",
                  std::ceil(1e6 / static_cast<double>(clients.clients)) / 1e6);
    check.require(simulated || !clients.deadline, "algorithm.deadline_seconds",
                  "a deadline needs run_on simulated, where each device's time is known");
    check.require(clients.late == LateUpdates::Drop || clients.deadline, "algorithm.late_updates",
                  "no update is late without algorithm.deadline_seconds; set a deadline, or use drop instead "
                  "of accept");
    check.require(simulated || spec.cluster.devices.empty(), "cluster.devices",
                  "client devices need run_on simulated");
    check.require(
        !spec.cluster.clientsOnWorkers || (spec.cluster.devices.empty() && !clients.deadline && buffer == 0),
        "cluster.clients_on_workers", "clients on workers have no devices, deadline or buffer; use false");
    const auto onlyNames = [](const WorkerOverride& own) {
        return own == WorkerOverride{.worker = own.worker, .name = own.name};
    };
    check.require(
        !isSlowed(spec) || spec.runOn != RunOn::Lab || std::ranges::all_of(spec.cluster.overrides, onlyNames),
        "cluster.overrides",
        "a machine of a class trains other clients in each round, so overrides need run_on simulated");
    check.require(!spec.cluster.times.given(), "cluster.times",
                  "compute times do not apply to clients; use cluster.devices");
    check.require(!spec.cluster.shaped || spec.runOn != RunOn::Lab, "cluster.shaped",
                  "in a class, traffic shaping is not supported with clients; use false");
    check.require(
        !isSlowed(spec) || spec.runOn != RunOn::Processes || spec.workers >= processesForClients(spec),
        "workers", spec.workers, ", expected at least ", processesForClients(spec),
        clientsAreProcesses(spec)
            ? ", because with sites or overrides each client needs a slowed process of its own"
            : ", because with pacing or traffic shaping each client of a round needs a process of its own");
    check.require(!spec.weights.modelled, "model.weights",
                  "clients cannot train a shape_only model; use real");
    checkClientState(run, clients.clients, check);
    checkSiteRounds(run, check);
    check.require(
        traits.correction == ClientCorrection::None || std::holds_alternative<SgdOptimizer>(spec.optimizer),
        "algorithm.correction", traits.correction,
        " assumes local SGD steps; use optimizer.kind sgd, or correction none");
    check.require(buffer == 0 || simulated, "algorithm.buffer",
                  "buffered aggregation needs run_on simulated; otherwise use 0 instead of ", buffer);
    check.require(buffer <= chosen, "algorithm.buffer", buffer, ", expected at most the ",
                  counted(chosen, "client"), " training at a time");
    check.require(buffer == 0 || !clients.deadline, "algorithm.deadline_seconds",
                  "algorithm.buffer accepts updates whenever they arrive; remove the deadline");
}

}  // namespace rondo
