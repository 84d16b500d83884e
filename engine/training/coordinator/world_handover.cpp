// What the workers carry into the next world besides the model, and warnings about what they cannot.
#include <algorithm>

#include "engine/algorithms/compression/residual.h"
#include "engine/algorithms/updates/aggregation.h"
#include "engine/algorithms/updates/client_choice.h"
#include "engine/base/text.h"
#include "engine/training/coordinator/world.h"
#include "engine/training/ranks/client_memory.h"
#include "engine/training/ranks/interrupted_state.h"

namespace rondo {

namespace {

bool hasControlVariates(const RunSpec& spec) {
    return traitsOf(spec).correction == ClientCorrection::Scaffold;
}

std::string clientStateWords(const RunSpec& spec) {
    if (!hasControlVariates(spec)) return "error feedback";
    return rememberedCopies(spec.compression) > 0 ? "control variates and error feedback"
                                                  : "control variates";
}

/// What a worker's clients remembered after `done` rounds; none if its state does not say. Throws BadInput if
/// they do not fit the model.
std::optional<ClientMemories> memoriesAfter(const RankState& state, std::int64_t done, const RunSpec& spec,
                                            const ModelPlan& model) {
    const std::int64_t clients = clientsOf(spec)->clients;
    auto memories = readMemories(state, kSavedMemories, clients);
    if (!memories) memories = readMemories(state, kResumedMemories, clients);  // it has not begun to train
    if (!memories) return std::nullopt;
    if (auto before = readMemories(state, kMemoriesBeforeRound, clients); before && state.stepsDone == done)
        for (auto& [client, memory] : before->clients) memories->clients[client] = std::move(memory);
    const std::vector<BucketRange> buckets = planBuckets(model, spec.algorithm);
    ClientData trial;
    restoreMemories(*memories, spec, buckets, trial);
    return memories;
}

/// SCAFFOLD is unbiased only while the server's control variate is the weighted mean of the clients'.
void recomputeServerControl(RankState& server, const ClientMemories& memories,
                            std::span<const std::int64_t> samples) {
    std::vector<float>* saved = findFloats(server, "server.control");
    if (!saved) return;
    ServerControl control(samples);
    for (const auto& [client, memory] : memories.clients)
        if (!memory.control.empty())
            control.add(client, samples[static_cast<std::size_t>(client)], memory.control);
    std::ranges::fill(*saved, 0.0f);
    control.change(*saved);
}

bool hasMember(const std::vector<MemberId>& members, MemberId member) {
    return std::ranges::count(members, member) > 0;
}

}  // namespace

bool World::isCurrent(const Member& member, std::int64_t done) const {
    // A worker that has missed a synchronisation needs its result. In gossip, its neighbours bring it along.
    return member.server || traits_.layout == RankLayout::Neighbours ||
           member.endState->state.stepsDone / traits_.stepsPerRound == done / traits_.stepsPerRound;
}

void World::keepOwnEntries(WorldStart& next) {
    const bool compresses = !std::holds_alternative<NoCompression>(spec_.compression);
    if (!next.state || traits_.hasClients() || (!compresses && traits_.replicasAgree)) return;
    const auto isLocal = [this](std::string_view name) {
        return isOwn(name) || (!traits_.replicasAgree && name.starts_with("optimizer."));
    };
    for (Rank rank{0}; rank.index() < remote_.size(); ++rank.value) {
        const Member& member = members_[rank.index()];
        if (!member.survived() || isCurrent(member, next.first.value)) continue;
        if (const auto own = fetchState(rank))
            next.ownStates[member.id] = withEntriesOf(*next.state, *own, isLocal);
    }
}

std::optional<World::GatheredMemories> World::gatherMemories(std::int64_t done) {
    GatheredMemories all;
    for (Rank rank{0}; rank.index() < remote_.size(); ++rank.value) {
        Member& member = members_[rank.index()];
        try {
            if (const auto state = member.survived() ? fetchState(rank) : std::nullopt) {
                auto own = memoriesAfter(*state, done, spec_, run_.model);
                if (!own) return std::nullopt;
                if (!own->compression.empty()) all.memories.compression = own->compression;
                for (auto& [client, memory] : own->clients)
                    if (homeOf(client, spec_.workers) == rank.value)
                        all.memories.clients[client] = std::move(memory);
            }
        } catch (const BadInput& wrong) {
            lose(member, std::string(" sent a state that cannot be restored: ") + wrong.what());
        }
        all.exact = all.exact && member.survived();
    }
    return all;
}

void World::dealMemories(std::optional<GatheredMemories> gathered, WorldStart& next) const {
    const auto takesMemories = [this](MemberId id) {
        const Rank rank = rankOf(id);
        return (rank.value != kNone && members_[rank.index()].survived()) || !run_.pool.hasOwnData(id);
    };
    const std::string round = "From round " + std::to_string(next.first.value + 1) + " on, ";
    if (!gathered || !std::ranges::all_of(next.workers, takesMemories)) {
        next.warnings.push_back(round + "all clients continue without their earlier " +
                                clientStateWords(spec_) +
                                ". That state cannot be handed over if a machine has private data, "
                                "or if it is too large.");
        return;
    }
    for (Rank rank{0}; rank.index() < remote_.size(); ++rank.value)
        if (const Member& member = members_[rank.index()]; !member.survived())
            next.warnings.push_back(round + "the clients of " + run_.pool.nameOf(member.id) + " (" +
                                    std::to_string(clientsAt(rank, spec_).size()) + " of " +
                                    std::to_string(clientsOf(spec_)->clients) +
                                    ") continue without their earlier " + clientStateWords(spec_) +
                                    ". All other clients keep theirs.");
    ClientMemories& memories = gathered->memories;
    RankState& server = next.ownStates[members_.back().id] = members_.back().endState->state;
    if (!gathered->exact && hasControlVariates(spec_))
        recomputeServerControl(server, memories, run_.clientSamples);
    eraseEntry(server, kResumedMemories);
    saveMemories({}, kResumedMemories, server);

    std::vector<ClientMemories> shares(next.workers.size(), {memories.compression, {}});
    for (auto& [client, memory] : memories.clients)
        shares[static_cast<std::size_t>(homeOf(client, next.spec.workers))].clients[client] =
            std::move(memory);
    for (std::size_t rank = 0; rank < shares.size(); ++rank) {
        RankState& state = next.ownStates[next.workers[rank]] = next.state.value_or(RankState{});
        saveMemories(std::exchange(shares[rank], {}), kResumedMemories, state);
    }
    next.keepStates.clear();
}

std::string describeResizing(const RunSpec& before, const RunSpec& now, Step first, const std::string& why) {
    const AlgorithmTraits traits = traitsOf(before);
    std::string text = std::string(traits.hasClients() ? "From round " : "From step ") +
                       std::to_string(first.value + 1) + " on, the run has " +
                       counted(now.workers, "worker") + " instead of " + std::to_string(before.workers) +
                       " (" + why + ").";
    const std::int64_t batchBefore = before.batch * meshOf(before).data,
                       batchNow = now.batch * meshOf(now).data;
    if (!traits.hasClients() && traits.lockStep() && batchBefore != batchNow)
        text += " The global batch size changes from " + std::to_string(batchBefore) + " to " +
                std::to_string(batchNow) + ".";
    if (!now.missingParts.empty())
        text += " The samples of " + counted(now.missingParts.size(), "missing worker") + " are left out.";
    return text;
}

void World::warnOfChanges(WorldStart& next) const {
    if (next.spec.workers != spec_.workers)
        next.warnings.push_back(describeResizing(spec_, next.spec, next.first, why_));
    warnOfLostData(next);
    if (next.rolledBack || next.first.value == 0) return;
    warnOfLostState(next);
    if (!traits_.hasClients()) warnOfSkippedWork(next);
}

void World::warnOfLostData(WorldStart& next) const {
    for (const Rank rank : members_.back().figures.privateWorkers)
        if (const MemberId owner = members_[rank.index()].id; !hasMember(next.workers, owner))
            next.warnings.push_back("The private data of " + run_.pool.nameOf(owner) +
                                    " has left with it, so the model no longer trains on that data.");
}

void World::warnOfLostState(WorldStart& next) const {
    const bool errorFeedback = rememberedCopies(spec_.compression) > 0;
    for (Rank rank{0}; rank.index() < remote_.size(); ++rank.value) {
        const Member& member = members_[rank.index()];
        const std::string name = run_.pool.nameOf(member.id);
        if (member.survived() && hasMember(next.workers, member.id)) continue;
        if (!traits_.replicasAgree) {
            next.warnings.push_back("The local weights and optimiser state of " + name + " are lost.");
        } else if (hasDriver(spec_) && rank.value == 0) {
            next.warnings.push_back("The driver, " + name +
                                    ", is lost with its optimiser state and its last update.");
        } else if (errorFeedback && !traits_.hasClients()) {
            next.warnings.push_back("The error feedback of " + name +
                                    " is lost, so the gradients that it had not sent yet are never applied.");
        }
    }
}

void World::warnOfSkippedWork(WorldStart& next) const {
    const std::int64_t done = next.first.value;
    const std::string step = std::to_string(done + 1);
    if (traits_.synchrony != Synchrony::Synchronous || traits_.skipsSteps())
        return next.warnings.push_back(
            "Gradients in flight are discarded, and all workers continue with step " + step + ".");
    // A worker that lacks only the result of the last exchange gets it from another rank.
    const auto skips = [&](const Member& member) {
        if (member.server || !member.survived() || traits_.replicasAgree) return false;
        return member.endState->state.stepsDone < (isCurrent(member, done) ? done : done - 1);
    };
    if (std::ranges::any_of(members_, skips))
        next.warnings.push_back(
            "The workers were interrupted at different steps, so the slower ones skip ahead to step " + step +
            ".");
    for (const Member& member : members_)
        if (member.server && member.endState->state.stepsDone < done)
            next.warnings.push_back("The parameters on " + run_.pool.nameOf(member.id) +
                                    " miss the update of step " + std::to_string(done) + ".");
}

}  // namespace rondo
