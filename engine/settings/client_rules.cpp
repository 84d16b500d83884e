#include <cmath>

#include "engine/algorithms/updates/client_choice.h"
#include "engine/compress/residual.h"
#include "engine/core/text.h"
#include "engine/model/model_plan.h"
#include "engine/settings/rules.h"

namespace rondo {

namespace {

std::string plainDecimal(double value) {
    std::string text = std::to_string(value);
    text.erase(text.find_last_not_of('0') + 1);
    if (text.back() == '.') text.pop_back();
    return text;
}

/// Clients remember what compression left out, and what SCAFFOLD takes off, from round to round.
void checkMemory(const RunSpec& spec, const ClientsSpec& clients, RuleCheck& check) {
    constexpr double kMostRemembered = 8e9;  // bytes of all clients together
    const auto* federated = std::get_if<FederatedAlgorithm>(&spec.algorithm);
    const bool scaffold = federated && federated->correction == ClientCorrection::Scaffold;
    const double copies = (scaffold ? 1 : 0) + rememberedCopies(spec.compression);
    if (copies == 0) return;
    const double bytes = copies * 4 * static_cast<double>(clients.clients) *
                         static_cast<double>(planModel(spec, expectedShape(spec.data)).parameters());
    check.require(
        bytes <= kMostRemembered, "algorithm.clients",
        std::to_string(clients.clients) + " would remember " + plainDecimal(std::round(bytes / 1e8) / 10) +
            " GB from round to round, expected at most " + plainDecimal(kMostRemembered / 1e9) + " GB");
}

void checkFederated(const FederatedAlgorithm& federated, const RunSpec& spec, RuleCheck& check) {
    check.require(
        federated.correction == ClientCorrection::None ||
            std::holds_alternative<SgdOptimizer>(spec.optimizer),
        "algorithm.correction",
        "given, expected none unless optimizer.kind is sgd: it reckons with the length of each step");
    const std::string buffer = std::to_string(federated.buffer);
    check.require(federated.buffer == 0 || spec.runOn == RunOn::Virtual, "algorithm.buffer",
                  buffer + ", expected 0 unless run_on is virtual");
    const std::int64_t chosen = chosenPerRound(federated.clients);
    check.require(federated.buffer <= chosen, "algorithm.buffer",
                  buffer + ", expected at most the " + counted(chosen, "client") + " that train at a time");
    check.require(federated.buffer == 0 || !federated.clients.deadline, "algorithm.deadline_seconds",
                  "given, expected none with a buffer, which takes answers whenever they come");
}

}  // namespace

void checkClients(const RunSpec& spec, RuleCheck& check) {
    const ClientsSpec* const given = clientsOf(spec);
    if (!given) {
        check.require(spec.cluster.devices.empty(), "cluster.devices",
                      "given, expected none unless algorithm.kind is federated or large_batch");
        return;
    }
    const ClientsSpec& clients = *given;
    const bool inVirtualTime = spec.runOn == RunOn::Virtual;
    check.require(chosenPerRound(clients) > 0, "algorithm.fraction",
                  plainDecimal(clients.fraction) + " of " + counted(clients.clients, "client") +
                      " chooses none, expected at least " +
                      plainDecimal(1.0 / static_cast<double>(clients.clients)));
    check.require(inVirtualTime || !clients.deadline, "algorithm.deadline_seconds",
                  "given, expected only with run_on virtual, where it is known how long each device takes");
    check.require(clients.late == LateUpdates::Drop || clients.deadline, "algorithm.late_updates",
                  "accept, expected drop without algorithm.deadline_seconds: no update is late");
    check.require(inVirtualTime || spec.cluster.devices.empty(), "cluster.devices",
                  "given, expected only with run_on virtual");
    check.require(spec.cluster.overrides.empty(), "cluster.overrides",
                  "given, expected none where clients train: cluster.devices says what they are");
    check.require(!spec.cluster.times.given(), "cluster.times", "given, expected none where clients train");
    check.require(!spec.cluster.shaped, "cluster.shaped", "true, expected false where clients train");
    check.require(!spec.weights.modelled, "model.weights", "modelled, expected real where clients train");
    check.require(methodOf(spec.compression).route != CompressedRoute::Reduce, "compression.kind",
                  std::string(nameOf(spec.compression)) +
                      ", expected another one where clients train: it sends sums over all workers");
    checkMemory(spec, clients, check);
    if (const auto* federated = std::get_if<FederatedAlgorithm>(&spec.algorithm))
        checkFederated(*federated, spec, check);
}

}  // namespace rondo
