#pragma once

#include <string>
#include <vector>

#include "engine/algorithms/updates/privacy_history.h"
#include "engine/comm/slow_start.h"
#include "engine/training/checkpoint/checkpoint.h"

namespace rondo {

// Resuming a federated run. Its state is in federated_state.h.

/// What prevents these settings from resuming a checkpoint of the same algorithm, in addition to
/// resumeProblems(): a damaged state, another number of clients, updates in flight that would be lost, and
/// privacy settings that promise more than the earlier rounds allow. Empty for runs without clients.
Problems federatedResumeProblems(const Checkpoint& checkpoint, const RunSpec& spec);

/// Warnings for the user about what the resumed run cannot continue or guarantee.
std::vector<std::string> federatedResumeWarnings(const Checkpoint& checkpoint, const RunSpec& spec);

/// Why ε is not known to hold for the checkpoint's rounds in a run that resumes it with `spec`
/// (privacy_guarantee.h); empty if it is.
std::string whyEpsilonIsVoid(const Checkpoint& checkpoint, const RunSpec& spec);

/// The privacy that the checkpoint's rounds have spent; empty for runs without clients.
PrivacyHistory privacyHistoryOf(const Checkpoint& checkpoint);
/// Empty unless the checkpoint is of a simulated federated run over long links.
CongestionWindows clientWindowsIn(const Checkpoint& checkpoint);
/// The most clients that one machine has trained on its own data in those rounds; 0 if none has.
std::int64_t machineClientsOf(const Checkpoint& checkpoint);

/// The state with which a rank resumes, for any number of workers. Each worker gets the global model and the
/// memories of the clients whose homeOf() it is. If any memories are missing, all clients start without one,
/// because SCAFFOLD's control variates only work together.
RankState federatedStateFor(const Checkpoint& checkpoint, int workers, Rank rank);

}  // namespace rondo
