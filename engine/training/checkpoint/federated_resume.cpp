#include "engine/training/checkpoint/federated_resume.h"

#include <algorithm>
#include <cmath>

#include "engine/algorithms/federated/privacy_guarantee.h"
#include "engine/algorithms/updates/client_choice.h"
#include "engine/algorithms/updates/private_round.h"
#include "engine/base/plain_number.h"
#include "engine/base/text.h"
#include "engine/training/checkpoint/federated_state.h"
#include "engine/training/checkpoint/resume.h"

namespace rondo {

namespace {

/// Throws BadInput if it is missing or damaged.
FederatedState federatedStateIn(const Checkpoint& checkpoint) {
    const RankStates& states = checkpoint.states;
    std::optional<FederatedState> state;
    if (std::ssize(states.own) == states.workers + 1 && states.own.back().stepsDone == checkpoint.stepsDone)
        state = readFederatedState(states.own.back(), clientsOf(checkpoint.spec)->clients);
    if (!state) throw BadInput(Problem{"state.federated", "the checkpoint has no state of the server"});
    return *std::move(state);
}

bool holdsMemories(const RankState& state) {
    return std::ranges::any_of(state.floats, [](const auto& entry) { return entry.first == kSavedMemories; });
}

bool hasAllMemories(const RankStates& states) {
    return holdsMemories(states.own.back()) ||
           std::all_of(states.own.begin(), states.own.end() - 1, holdsMemories);
}

void checkPrivacyChange(const Checkpoint& checkpoint, const FederatedState& state, const RunSpec& spec,
                        Problems& problems) {
    const auto* now = std::get_if<DifferentialPrivacySpec>(&spec.privacy);
    if (!now) return;
    const std::string rounds = "the checkpoint's " + counted(checkpoint.stepsDone, "round");
    const double spent = accountantOf(spec, state.privacy)->after(checkpoint.stepsDone);
    if (now->budget && spent > *now->budget)
        problems.push_back({"privacy.max_epsilon", std::isfinite(spent)
                                                       ? plainNumber(*now->budget) + ", but " + rounds +
                                                             " already spent ε = " + roundedNumber(spent)
                                                       : "no limit can be met, because not all of " + rounds +
                                                             " had differential privacy; start a new run"});
    // These two decide whom the guarantee trusts.
    const auto* before = std::get_if<DifferentialPrivacySpec>(&checkpoint.spec.privacy);
    const std::string mustStay =
        "must stay as in the checkpoint, because the guarantee has to cover all rounds";
    if (before && before->at != now->at) problems.push_back({"privacy.added_by", mustStay});
    if (before && before->secureAggregation != now->secureAggregation)
        problems.push_back({"privacy.secure_aggregation", mustStay});
}

}  // namespace

Problems federatedResumeProblems(const Checkpoint& checkpoint, const RunSpec& spec) {
    const ClientsSpec *before = clientsOf(checkpoint.spec), *now = clientsOf(spec);
    if (!before || !now) return {};
    if (before->clients != now->clients)
        return {{"algorithm.clients", std::to_string(now->clients) + ", expected " +
                                          std::to_string(before->clients) + " as in the checkpoint"}};
    Problems problems;
    try {
        const FederatedState state = federatedStateIn(checkpoint);
        const auto inFlight = std::ssize(state.rounds.timeline.away);
        if (inFlight > 0 && traitsOf(spec).updateBuffer == 0 && now->late == LateUpdates::Drop)
            problems.push_back(
                {"algorithm", "the checkpoint has " + counted(inFlight, "update") +
                                  " in flight; keep algorithm.buffer or algorithm.late_updates as "
                                  "in the checkpoint"});
        checkPrivacyChange(checkpoint, state, spec, problems);
    } catch (const BadInput& damaged) {
        return damaged.problems();
    }
    return problems;
}

std::vector<std::string> federatedResumeWarnings(const Checkpoint& checkpoint, const RunSpec& spec) {
    std::vector<std::string> warnings;
    if (!clientsOf(spec)) return warnings;
    if (clientsRemember(checkpoint.spec) && clientsRemember(spec) && !hasAllMemories(checkpoint.states))
        warnings.emplace_back(
            "The checkpoint does not have the state of all clients: it stayed on a machine with private "
            "data, "
            "or was too large to gather. Control variates and error feedback restart from "
            "zero.");
    const bool wasPrivate = accountantOf(checkpoint.spec).has_value();
    const auto accountant = accountantOf(spec, privacyHistoryOf(checkpoint));
    if (wasPrivate && !accountant)
        warnings.emplace_back(
            "Differential privacy is off from here on, so the checkpoint's ε does not hold for "
            "the resumed model.");
    if (!whyEpsilonIsVoid(checkpoint, spec).empty() || !whyEpsilonIsVoid(spec).empty()) return warnings;
    if (accountant && !std::isfinite(accountant->after(checkpoint.stepsDone)))
        warnings.emplace_back("ε is infinite, because some rounds before the checkpoint had no noise.");
    else if (accountant)
        warnings.emplace_back(
            "ε includes the rounds before the checkpoint. Rounds that any other run has trained "
            "from this checkpoint spend additional privacy, which is not counted.");
    return warnings;
}

std::string whyEpsilonIsVoid(const Checkpoint& checkpoint, const RunSpec& spec) {
    if (checkpoint.stepsDone == 0) return {};
    const RunProgress& progress = checkpoint.progress;
    if (usesSecureNoise(spec) && accountantOf(checkpoint.spec) &&
        federatedStateIn(checkpoint).secureRounds < checkpoint.stepsDone)
        return "the noise of earlier rounds came from the seed, so anyone can remove it";
    if (!progress.epsilonVoidBecause.empty()) return progress.epsilonVoidBecause;
    return whyEpsilonIsVoid(checkpoint.spec, checkpoint.schema.value_or(DataSchema()), faultsOf(checkpoint));
}

PrivacyHistory privacyHistoryOf(const Checkpoint& checkpoint) {
    return clientsOf(checkpoint.spec) ? federatedStateIn(checkpoint).privacy : PrivacyHistory();
}

CongestionWindows clientWindowsIn(const Checkpoint& checkpoint) {
    if (!clientsOf(checkpoint.spec) || checkpoint.states.own.empty()) return {};
    return federatedStateIn(checkpoint).rounds.timeline.windows;
}

std::int64_t machineClientsOf(const Checkpoint& checkpoint) {
    if (!clientsOf(checkpoint.spec) || checkpoint.states.own.empty()) return 0;
    return StateReader(checkpoint.states.own.back(), "").count(kMachineClients, 1).value_or(0);
}

RankState federatedStateFor(const Checkpoint& checkpoint, int workers, Rank rank) {
    const RankStates& states = checkpoint.states;
    const bool server = rank.value >= workers;
    RankState state = server ? withoutOwn(states.own.back())
                             : RankState{checkpoint.stepsDone, {{"weights", weightsOfServers(states)}}, {}};
    if (!hasAllMemories(states)) return state;
    ClientMemories own;
    for (const RankState& holder : states.own) {
        auto saved =
            server ? std::nullopt : readMemories(holder, kSavedMemories, clientsOf(checkpoint.spec)->clients);
        if (!saved) continue;
        own.compression = saved->compression;
        for (auto& [client, memory] : saved->clients)
            if (homeOf(client, workers) == rank.value) own.clients[client] = std::move(memory);
    }
    saveMemories(own, kResumedMemories, state);
    return state;
}

}  // namespace rondo
