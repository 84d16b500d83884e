#include "engine/training/branch/resume_notices.h"

#include <algorithm>

#include "engine/algorithms/compression/gradient_codec.h"
#include "engine/base/text.h"
#include "engine/training/branch/branch_state.h"
#include "engine/training/checkpoint/federated_resume.h"
#include "engine/training/checkpoint/rank_states.h"
#include "engine/training/checkpoint/resume.h"

namespace rondo {

namespace {

using Notices = std::vector<std::string>;

bool hasOversizedWindow(const CongestionWindows& windows) {
    return std::ranges::any_of(
        windows, [](const auto& entry) { return entry.second.bytes > CongestionWindow::kMaxBytes; });
}

/// Clients that train locally begin each round with a new optimiser, and DGC keeps the momentum itself.
bool keepsSgdMomentum(const RunSpec& spec) {
    const auto* sgd = std::get_if<SgdOptimizer>(&spec.optimizer);
    return sgd && sgd->momentum > 0 && !traitsOf(spec).trainsLocally() &&
           !methodOf(spec.compression).keepsMomentum;
}

bool keepsOuterMomentum(const RunSpec& spec) {
    const auto* local = std::get_if<LocalSgdAlgorithm>(&spec.algorithm);
    return local && std::visit([](const auto& rule) { return rule.momentum > 0; }, local->outer);
}

/// The state of a federated server's optimiser; empty if it has none. The adaptive optimisers share theirs.
std::string_view serverOptimizerState(const RunSpec& spec) {
    const auto* federated = std::get_if<FederatedAlgorithm>(&spec.algorithm);
    if (!federated || std::holds_alternative<AverageRule>(federated->server)) return {};
    return std::holds_alternative<MomentumRule>(federated->server) ? "momentum" : "first and second moments";
}

/// In gossip, every compressor remembers what its neighbours have received.
bool hasCompressionState(const RunSpec& spec) {
    const CompressionMethod method = methodOf(spec.compression);
    return method.copiesKept > 0 || method.route == CompressedRoute::Reduce ||
           (method.route != CompressedRoute::None && !traitsOf(spec).replicasAgree);
}

void addUnusedState(const RunSpec& before, const RunSpec& now, Notices& notices) {
    const auto discard = [&](bool unused, const std::string& state) {
        if (unused) notices.push_back("The new settings cannot use " + state + ", so it was discarded.");
    };
    discard(keepsSgdMomentum(before) && !keepsSgdMomentum(now), "the optimiser's momentum");
    discard(keepsOuterMomentum(before) && !keepsOuterMomentum(now), "the outer optimiser's momentum");
    const std::string server(serverOptimizerState(before));
    discard(!server.empty() && server != serverOptimizerState(now),
            "the server optimiser's state (its " + server + ")");
    discard(traitsOf(before).correction == ClientCorrection::Scaffold &&
                traitsOf(now).correction != ClientCorrection::Scaffold,
            "SCAFFOLD's state (the control variates of the server and all clients)");
    discard(hasCompressionState(before) && !keepsCompressionState(before, now),
            "the earlier compression's state, such as its error feedback");
}

void addLostWorkers(const RunSpec& spec, std::int64_t lost, Notices& notices) {
    const AlgorithmTraits traits = traitsOf(spec);
    if (lost <= 0 || traits.hasClients()) return;
    const std::string workers = counted(lost, "removed worker");
    if (!traits.replicasAgree)
        notices.push_back("The local weights and optimiser state of " + workers + " were discarded.");
    if (hasCompressionState(spec))
        notices.push_back(traits.replicasAgree
                              ? "The compression state of " + workers +
                                    ", such as error feedback, was discarded."
                              : "The compression restarts, because the workers have other neighbours.");
}

/// Ranks in other processes begin with only the faults of their settings.
void addEndedFaults(const Checkpoint& checkpoint, const RunSpec& spec, Notices& notices) {
    if (!ranksAreProcesses(spec) || traitsOf(spec).hasClients()) return;
    const double now = secondsOf(stepTimes(checkpoint.progress).ended);
    const auto ended = std::ranges::count_if(faultsOf(checkpoint), [&](const FaultHappened& fault) {
        const auto plans = [&](const FaultSpec& planned) { return isPlanOf(planned, fault); };
        return fault.kind != FaultKind::Kill && secondsOf(fault.stamp.at) + fault.seconds > now &&
               std::ranges::none_of(spec.faults, plans);
    });
    if (ended > 0)
        notices.push_back("The run resumes without " + counted(ended, "fault") +
                          " that had not ended at the checkpoint.");
}

/// The samples in one step of all workers together; 0 with clients, whose work does not depend on the
/// workers.
std::int64_t batchOfAllWorkers(const RunSpec& spec) {
    return traitsOf(spec).hasClients() ? 0 : meshOf(spec).data * spec.batch;
}

std::string globalBatchChange(const Checkpoint& checkpoint, const RunSpec& spec) {
    const std::int64_t before = batchOfAllWorkers(checkpoint.spec), now = batchOfAllWorkers(spec),
                       replicas = meshOf(spec).data;
    if (before == now) return {};
    return " The global batch changes from " + std::to_string(before) + " to " + counted(now, "sample") +
           (before % replicas == 0 ? "; set batch to " + std::to_string(before / replicas) + " to keep it."
                                   : ".");
}

}  // namespace

std::string changedSettingsNotice(const Checkpoint& checkpoint, const RunSpec& spec) {
    std::string list;
    for (const SettingChange& change : changedTrainingSettings(checkpoint, spec))
        list +=
            (list.empty() ? "" : "; ") + change.path + " was " + change.before + " and is now " + change.now;
    if (list.empty()) return list;
    return "The settings differ from the checkpoint's: " + list + "." + globalBatchChange(checkpoint, spec);
}

Notices lostStateNotices(const Checkpoint& checkpoint, const RunSpec& spec, std::int64_t killedWorkers) {
    Notices notices = federatedResumeWarnings(checkpoint, spec);
    if (std::ranges::any_of(checkpoint.states.own, hasOversizedWindow, windowsIn) ||
        hasOversizedWindow(clientWindowsIn(checkpoint)))
        notices.emplace_back(
            "The checkpoint has TCP windows above 4 MiB. From here on, a long link has at most "
            "that much in flight, as on Linux, so its transfers may take longer.");
    if (checkpoint.stepsDone == 0 || spec.weights.modelled) return notices;
    addUnusedState(checkpoint.spec, spec, notices);
    addLostWorkers(checkpoint.spec, killedWorkers + checkpoint.states.workers - spec.workers, notices);
    addEndedFaults(checkpoint, spec, notices);
    return notices;
}

std::string restartNotice(const Checkpoint& checkpoint, const RunSpec& spec) {
    if (checkpoint.replay)
        return "The timing before the checkpoint cannot be reproduced with these settings, so the workers "
               "restart "
               "from the saved weights and repeat the work that was in flight.";
    const bool stale = traitsOf(checkpoint.spec).maxStaleness > 0 && traitsOf(spec).maxStaleness > 0;
    if (!stale || spec.runOn != RunOn::Virtual || checkpoint.stepsDone == 0) return {};
    return "The timing before the checkpoint cannot be reproduced, so all workers continue at step " +
           std::to_string(checkpoint.stepsDone) + " and the fast workers lose their lead.";
}

}  // namespace rondo
