#pragma once

#include "engine/algorithms/federated/client_timeline.h"
#include "engine/algorithms/ports/remote_clients.h"
#include "engine/base/result.h"
#include "engine/data/batches/client_split.h"
#include "engine/data/dataset.h"
#include "engine/model/model_plan.h"

namespace rondo {

// What changes in a federated run whose clients are phones.

/// The settings for a run with at least `phones` seats: in real time, on one worker, and with the
/// phones' split for simulated clients too. Problems name the settings that a phone cannot follow.
Result<RunSpec> withPhones(RunSpec spec, std::int64_t phones);
/// A sentence for each of these settings that real phones do not follow.
std::vector<std::string> settingsIgnoredByPhones(const RunSpec& spec);
/// Why a phone cannot train this model on drawn digits.
Problems phoneModelProblems(const ModelPlan& model);
/// Throws BadInput with those problems.
RemoteTask phoneTaskOf(const RunSpec& spec, const ModelPlan& model, const Samples& test);
/// The built-in digits vary in size and position, which drawings do not. Without this, a model that is
/// trained on handwriting loses about 25 points of test accuracy on them.
Dataset withTheLookOfDrawings(Dataset digits);
/// Leaves each simulated client as many samples as a phone has, so that it cannot outweigh one.
ClientSplit withPhoneSizedClients(const ClientSplit& split);
/// Removes the empty seats from a round, and gives the others their outcomes and times.
void applyRemoteRound(RoundPlan& plan, const RemoteRound& remote, Picoseconds begin);

}  // namespace rondo
