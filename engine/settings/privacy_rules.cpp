#include <cmath>
#include <span>

#include "engine/algorithms/updates/client_choice.h"
#include "engine/algorithms/updates/private_round.h"
#include "engine/base/text.h"
#include "engine/settings/rules.h"

namespace rondo {

namespace {

bool supportsPrivacy(const AlgorithmTraits& traits) {
    return traits.privacy;
}

/// Refuses updates that are aggregated outside the round for which their client was sampled.
void requireWholeRounds(const RunSpec& spec, const char* why, RuleCheck& check) {
    const std::int64_t buffer = traitsOf(spec).updateBuffer;
    check.require(clientsOf(spec)->late == LateUpdates::Drop, "algorithm.late_updates", why,
                  "; use drop instead of accept");
    check.require(buffer == 0, "algorithm.buffer", why, "; use 0 instead of ", buffer);
}

void checkBudget(const DifferentialPrivacySpec& dp, const RunSpec& spec, RuleCheck& check) {
    const std::int64_t clients = clientsOf(spec)->clients;
    const double delta = dp.delta.value_or(kUsualDelta);
    const std::string limit = "use less than " + plainNumber(1 / static_cast<double>(clients)) + " = 1 / " +
                              counted(clients, "client");
    const bool small = delta * static_cast<double>(clients) < 1;
    check.require(small, "privacy.delta", dp.delta ? "" : "the default of ", delta,
                  " would allow one client's data to be revealed in full; ", limit);
    if (!dp.budget) return;
    check.require(dp.delta.has_value() || !small, "privacy.delta",
                  "privacy.max_epsilon needs an explicit δ; ", limit);
    check.require(dp.multiplier > 0, "privacy.noise_multiplier",
                  "without noise ε is infinite and exceeds privacy.max_epsilon; use more than 0");
    if (!dp.delta || !small || dp.multiplier <= 0) return;
    // Rounded up, so that the suggested value is accepted.
    const double first = std::ceil(1000 * accountantOf(spec)->after(1)) / 1000;
    check.require(first <= *dp.budget, "privacy.max_epsilon", "the first round already spends more than ",
                  *dp.budget, "; use at least ", first, ", more noise, or fewer clients per round");
}

}  // namespace

void checkDifferentialPrivacy(const ResolvedRun& run, RuleCheck& check) {
    const RunSpec& spec = run.spec();
    const auto* dp = std::get_if<DifferentialPrivacySpec>(&spec.privacy);
    if (!dp || !check.requireSupport(spec, supportsPrivacy, "privacy.kind", "differential privacy") ||
        chosenPerRound(*clientsOf(spec)) == 0)
        return;
    checkBudget(*dp, spec, check);
    check.require(
        !run.data().holdsOutTest || givenTestOf(spec.data), "data.test",
        "differential privacy does not protect test samples, and their categories are stored with the model. "
        "Add public test files, or give the fraction of your samples that may be public, such as 0.2");
    // Nothing may reveal more about a client than its part in the noisy sum.
    requireWholeRounds(spec, "differential privacy assumes that every round samples its clients afresh",
                       check);
    const ClientCorrection correction = traitsOf(spec).correction;
    check.require(correction == ClientCorrection::None, "algorithm.correction", correction,
                  " uses client statistics that differential privacy does not protect; use none");
    const auto* federated = std::get_if<FederatedAlgorithm>(&spec.algorithm);
    check.require(
        !federated || !federated->baselines, "algorithm.baselines",
        "the baselines train without noise, so differential privacy would not cover them; turn them off");
    if (dp->at == NoiseAddedBy::Server || dp->secureAggregation) return;  // which has the same two rules
    check.require(std::holds_alternative<NoCompression>(spec.compression), "compression.kind",
                  spec.compression,
                  " would distort the clients' noise shares; use none, or privacy.added_by server");
    check.require(
        !std::holds_alternative<AlieAttack>(spec.attack), "attack.kind", spec.attack,
        " would replace the attackers' noise shares; use another attack, or privacy.added_by server");
}

void checkSecureAggregation(const RunSpec& spec, RuleCheck& check) {
    if (!usesSecureAggregation(spec.privacy)) return;
    // With differential privacy, other rules already refuse some of the same settings.
    const bool alone = std::holds_alternative<SecureAggregationSpec>(spec.privacy);
    if (alone) check.requireSupport(spec, supportsPrivacy, "privacy.kind", "secure aggregation");
    if (!traitsOf(spec).privacy) return;
    const std::int64_t chosen = chosenPerRound(*clientsOf(spec));
    check.require(chosen >= 3 || chosen == 0, "algorithm.fraction", "selects ", counted(chosen, "client"),
                  ", but secure aggregation needs at least 3: a client could subtract its own update from a "
                  "sum of two");
    check.require(
        std::holds_alternative<NoCompression>(spec.compression), "compression.kind",
        "secure aggregation sums masked integers and cannot sum compressed updates; use none instead of ",
        spec.compression);
    check.require(
        !std::holds_alternative<AlieAttack>(spec.attack), "attack.kind", spec.attack,
        " is computed on the server from updates that secure aggregation hides; use another attack");
    if (!alone) return;
    requireWholeRounds(spec, "the masks of secure aggregation cancel only among the clients of one round",
                       check);
    check.require(
        traitsOf(spec).correction != ClientCorrection::Scaffold, "algorithm.correction",
        "the control variates of scaffold would reveal what secure aggregation hides; use none or fednova");
}

}  // namespace rondo
