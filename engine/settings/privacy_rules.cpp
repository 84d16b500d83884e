#include <cmath>

#include "engine/algorithms/updates/client_choice.h"
#include "engine/algorithms/updates/private_round.h"
#include "engine/core/plain_number.h"
#include "engine/model/model_plan.h"
#include "engine/settings/rules.h"

namespace rondo {

namespace {

void checkBudget(const NoisePrivacy& noise, const RunSpec& spec, RuleCheck& check) {
    const std::int64_t clients = clientsOf(spec)->clients;
    const std::string most =
        plainNumber(1 / static_cast<double>(clients)) + " = 1 / " + std::to_string(clients) + " clients";
    const bool small = noise.delta.value_or(kUsualDelta) * static_cast<double>(clients) < 1;
    check.require(small, "privacy.delta",
                  noise.delta ? plainNumber(*noise.delta) + ", expected less than " + most +
                                    ": else all data of one client could be given away"
                              : "none, expected one below " + most);
    if (!noise.budget) return;
    check.require(noise.delta.has_value() || !small, "privacy.delta",
                  "none, expected one below " + most + " with privacy.budget: an ε holds for a δ only");
    check.require(noise.multiplier > 0, "privacy.multiplier",
                  "0, expected more than 0 with privacy.budget: without noise no ε is enough");
    if (!noise.delta || !small || noise.multiplier <= 0) return;
    // Rounded up, so that the number it names is accepted.
    const double first = std::ceil(1000 * privacyLossOf(spec)->after(1)) / 1000;
    check.require(first <= *noise.budget, "privacy.budget",
                  plainNumber(*noise.budget) + ", expected at least " + plainNumber(first) +
                      ", which the first round spends; more noise or fewer clients in a round spend less");
}

/// True if training updates the running mean and variance of a batch normalisation.
bool trainsBatchStatistics(const RunSpec& spec) {
    try {
        const ModelPlan model = planModel(spec, expectedShape(spec.data));
        for (const LayerPlan& layer :
             std::span(model.layers).subspan(static_cast<std::size_t>(model.frozenLayers)))
            for (const OpPlan& op : layer.ops)
                if (std::holds_alternative<BatchNormPlan>(op.kind)) return true;
        return false;
    } catch (const BadInput&) {
        return false;  // other rules say why the model does not fit the data
    }
}

/// What would tell more of a client than its part in a sum with noise.
void checkPromise(const NoisePrivacy& noise, const RunSpec& spec, RuleCheck& check) {
    const std::string alone = " with noise: its promise counts on clients that are drawn anew for each round";
    check.require(clientsOf(spec)->late == LateUpdates::Drop, "algorithm.late_updates",
                  "accept, expected drop" + alone);
    if (const auto* federated = std::get_if<FederatedAlgorithm>(&spec.algorithm)) {
        check.require(federated->buffer == 0, "algorithm.buffer",
                      std::to_string(federated->buffer) + ", expected 0" + alone);
        check.require(federated->correction == ClientCorrection::None, "algorithm.correction",
                      std::string(nameOf(federated->correction)) +
                          ", expected none with noise: the model would also depend on what clients tell "
                          "without any");
    }
    check.require(noise.multiplier == 0 || !trainsBatchStatistics(spec), "model.norm",
                  "batch, expected group or none with differential privacy: the noise would make the running "
                  "variances of batch normalisation negative, and without noise they would reveal the data");
    if (noise.at == NoiseAt::Server || noise.secureAggregation) return;  // checkMasks has the same rules
    check.require(
        std::holds_alternative<NoCompression>(spec.compression), "compression.kind",
        std::string(nameOf(spec.compression)) +
            ", expected none with privacy.at clients: parts of the noise that are encoded don't add "
            "up to the whole; privacy.at server allows it");
    check.require(
        !std::holds_alternative<LittleAttack>(spec.attack), "attack.kind",
        "little, expected another one with privacy.at clients: the update that liars agree on takes "
        "the place of their noise");
}

}  // namespace

void checkNoise(const RunSpec& spec, RuleCheck& check) {
    const auto* noise = std::get_if<NoisePrivacy>(&spec.privacy);
    if (!noise) return;
    const ClientsSpec* clients = clientsOf(spec);
    check.require(
        clients, "privacy.kind",
        "noise, expected none unless algorithm.kind is federated or large_batch: it protects clients");
    if (!clients || chosenPerRound(*clients) == 0) return;
    checkBudget(*noise, spec, check);
    checkPromise(*noise, spec, check);
}

}  // namespace rondo
