#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/platform/memory.h"
#include "engine/base/result.h"
#include "engine/model/model_plan.h"
#include "engine/spec/run_spec.h"

namespace rondo {

// Linux grants more memory than it has and kills a process that uses it. So the memory that a run surely
// needs of this computer is added up before anything is allocated. The ranks' part comes from the ledger.

struct MemoryNeed {
    std::string setting;  ///< that causes it
    std::string what;     ///< "10000000 samples"
    double bytes = 0;
};

/// The memory of the samples, if they are generated.
std::vector<MemoryNeed> memoryFor(const DataSpec& data);
/// The memory of `ranksHere` ranks in this process: weights, gradients, optimiser state, and activations kept
/// for the backward pass.
std::vector<MemoryNeed> memoryFor(const RunSpec& spec, const ModelPlan& model, std::int64_t samples,
                                  int ranksHere);
/// The memory of a trained model's answers to so many training samples, and of the copy of these that gets
/// them.
MemoryNeed memoryForAnswers(const SampleShape& shape, std::int64_t samples);
/// The memory of the clients' updates that a server keeps until a round is over, to judge them together,
/// or of the weights that gossiping workers keep of their neighbours.
std::vector<MemoryNeed> memoryForUpdates(const RunSpec& spec, const ModelPlan& model);
/// The memory of the evaluations in the report of a run with so many steps.
MemoryNeed memoryForHistory(const RunSpec& spec, std::int64_t steps);
/// The memory of a run with all ranks on this computer, as far as the settings determine it.
std::vector<MemoryNeed> memoryFor(const RunSpec& spec);

/// Bytes that this process can still allocate: limited by the computer with its swap space, by containers,
/// and by `ulimit -v`.
double freeMemory();

/// Throws BadInput if all needs together exceed `free`: names the largest one with its setting, and both
/// sums.
void requireMemory(const std::vector<MemoryNeed>& needs, double free = freeMemory());

/// For a run whose workers are processes on this computer: why they do not fit into `free` bytes, although a
/// simulation would. Empty if they do fit.
std::optional<Problem> whyProcessesDoNotFit(const RunSpec& spec,
                                            double free = platform::availableToProcesses());

/// From now on the message of std::bad_alloc says how much memory this process has used.
void explainFullMemory();

}  // namespace rondo
