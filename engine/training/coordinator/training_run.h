#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "engine/comm/control/run_control.h"
#include "engine/events/event_sink.h"
#include "engine/model/model_plan.h"
#include "engine/results/report.h"
#include "engine/spec/run_spec.h"
#include "engine/training/checkpoint/checkpoint_files.h"
#include "engine/training/ranks/data_source.h"

namespace rondo {

class LiveModel;
class RemoteClients;

struct TrainingResult {
    Report report;
    ModelPlan model;
    /// At the end; empty for modelled weights. A failed run has its last complete model, if there is one.
    std::vector<float> weights;
    /// Enough samples for calibrateRanges: training samples, or test samples under differential privacy.
    Samples firstSamples = {};
    std::int64_t weightsStep = 0;  ///< of a failed run: the number of steps behind `weights`
    bool abandoned = false;        ///< it failed because all workers were lost, and none returned
};

/// What a branch takes over from its parent, besides the checkpoint (branch_run.h).
struct BranchStart {
    BranchReport report;
    std::vector<Event> past;  ///< published after RunStarted
    std::int64_t killedWorkers = 0;
};

struct TrainingOptions {
    std::uint32_t run = 0;
    DataSource source = loadData;
    CheckpointRule checkpoints = {};
    std::shared_ptr<const Checkpoint> resume = nullptr;  ///< to continue from; null: from the beginning
    LiveModel* live = nullptr;  ///< receives weight snapshots for live inference; may be null
    std::shared_ptr<const BranchStart> branch = nullptr;  ///< needs `resume`
    RemoteClients* phones = nullptr;         ///< needs the settings of withPhones() (federated/phone_run.h)
    std::string resumeNote = {};             ///< a notice about the settings that `resume` continues with
    std::vector<std::int32_t> threads = {};  ///< by worker, to repeat a recorded run in this process
    /// The seconds after which a class starts without the last few machines that are receiving the data.
    std::optional<double> startWithoutAfter = {};
    std::string deviceNote = {};  ///< a warning about a GPU that the run was meant to use, but does not
    std::vector<std::string> gpusOfMachines = {};  ///< the names of those that the machines of a class offer
    /// Gets the result before RunEnded is published, on the run's thread. Returns a warning, if it has one.
    std::function<std::string(const TrainingResult&)> beforeEnd = {};
};

/// Throws BadInput if a run with these settings can't make the wanted checkpoints, can't continue from the
/// given one, or is to begin with weights in a file that isn't there. The run checks the same; callers that
/// start processes for it can find out before.
void requireCheckpoints(const RunSpec& spec, const TrainingOptions& options);

/// Runs training from start to end, on the calling thread and those it starts. Events go to `sink` as they
/// happen; the last one is always RunEnded. A run that fails (exception of a rank, deadlock) returns a report
/// of status failed with all that was measured. Throws BadInput, after a RunEnded and without a RunStarted,
/// for unusable data, for a checkpoint that doesn't fit the settings, and for wanted checkpoints that such a
/// run can't make.
///
/// A run that continues from a checkpoint publishes the earlier evaluations again, and has the same report as
/// a run without a break. A checkpoint that can't be written is a Notice; the run continues.
TrainingResult runTraining(const RunSpec& spec, RunControl& control, EventSink& sink,
                           const TrainingOptions& options = {});

}  // namespace rondo
