#include <cstring>

#include "engine/base/result.h"
#include "engine/training/checkpoint/federated_state.h"
#include "tests/fuzz/targets.h"

namespace fuzz_federated_state {

using namespace rondo;
using namespace rondo::fuzz;

constexpr std::int64_t kClients = 4, kRounds = 2;

/// Any bytes are either refused, or give a state from which the clients' timeline can continue.
static void check(Input input) {
    std::vector<float> floats((input.size() + 3) / 4);
    if (!input.empty()) std::memcpy(floats.data(), input.data(), input.size());
    const RankState state{
        kRounds, {{std::string(kFederatedState), floats}, {std::string(kSitesState), floats}}, {}};
    try {
        readMemories(state, kFederatedState, kClients);
    } catch (const BadInput& problem) {
        require(!problem.problems().empty());
    }
    try {
        SitesState sites = *readSitesState(state, 2);
        SiteModels models({}, sites.models);
        models.beginRound(std::vector<float>(2));
        models.add(0, std::vector<float>(2), 1);
        require(models.endRound().size() == 2);
    } catch (const BadInput& problem) {
        require(!problem.problems().empty());
    }
    try {
        const FederatedState read = *readFederatedState(state, kClients);
        RunSpec spec;
        spec.algorithm = FederatedAlgorithm{.clients = {.clients = kClients, .fraction = 1}, .buffer = 2};
        ClientTimeline timeline(spec, {{1, 1, 1}});
        timeline.restore(read.rounds.timeline);
        for (const ClientFault& fault : read.faults) timeline.faults().resume(fault);
        timeline.next();
    } catch (const BadInput& problem) {
        require(!problem.problems().empty());
    } catch (const NoClientsLeft&) {
        return;
    }
}

static std::vector<std::string> seeds() {
    FederatedState state;
    const ClientTask task{.client = 1, .round = 1};
    state.rounds.timeline = {Picoseconds{5}, kRounds, 3, {{2, 0.5}}, {task}, {1}};
    state.rounds.inFlight[idOf(task)].update.values = {1, 2};
    state.clients[3].figures.rounds = 2;
    state.faults.push_back({{.kind = FaultKind::Pause, .worker = 1, .forSeconds = 2}, Picoseconds{4}, 1});
    state.privacy = {{kRounds, 0.5, 1}};
    RankState saved;
    saveFederatedState(state, saved);
    saveMemories({"top_k", {{1, {{1, 2}, {0, {{"error", {3}}}, {{"random", 4}}}}}}}, kSavedMemories, saved);
    saveSitesState({{"north"}, {{}}, {true, {0}}, {{1, 2}, {{kNone, {3, {1, 1}}}, {0, {4, {0, 1}}}}}}, saved);
    std::vector<std::string> all;
    for (const auto& entry : saved.floats) all.push_back(seedOf(std::as_bytes(std::span(entry.second))));
    return all;
}

RONDO_FUZZ_TARGET

}  // namespace fuzz_federated_state
