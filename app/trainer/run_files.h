#pragma once

#include <memory>
#include <optional>
#include <string>

#include "app/command_line/options.h"
#include "app/command_line/terminal_progress.h"
#include "engine/events/recording.h"
#include "engine/studies/input_prints.h"
#include "engine/training/coordinator/training_run.h"

namespace rondo::cli {

/// The settings of a run and a note on them. An example resumes with the version that wrote its checkpoint.
/// Throws BadInput.
std::pair<RunSpec, std::string> loadToTrain(const SettingsOptions& settings,
                                            const CheckpointOptions& checkpoints);

/// The checkpoint to resume from, which is read here, and the ones to write. Throws BadInput if it can't be
/// read, or if this kind of run can't be saved.
TrainingOptions trainingOptions(const RunSpec& spec, const CheckpointOptions& options);

/// The checkpoint in that file; null if `file` is empty. Throws BadInput.
std::shared_ptr<const Checkpoint> checkpointIn(const std::string& file);

/// Throws BadInput if weights are asked for although this run has none, or in a C file although the model
/// cannot be quantised.
void requireWeights(const RunSpec& spec, const OutputOptions& output);

/// What a run produces, as the options ask: progress on the terminal, the recording, report and weights.
class RunOutputs {
  public:
    /// Throws BadInput if the recording can't be written.
    explicit RunOutputs(const OutputOptions& options, WhenFull whenFull = WhenFull::Drop);
    /// The recording keeps the demo of this settings file, if it has one.
    void attachDemoOf(const std::string& file);
    /// The report lists them, so that a repetition can tell if they have changed.
    void reportInputs(std::vector<InputPrint> inputs) { inputs_ = std::move(inputs); }
    EventSink& events() { return *events_; }
    /// `training`, changed so that finish() learns of a checkpoint that could not be written.
    TrainingOptions watching(TrainingOptions training);
    /// After the run's last event: ends the recording, writes the other files, then prints the report.
    /// With `explains`, it trains variants of the run before the report. Returns the exit code.
    int finish(const TrainingResult& result, bool explains = false);

  private:
    // If the file could not be written, these return false and say so on standard error and in `notices`.
    bool finishRecording(std::vector<std::string>& notices);
    bool writeFinalWeights(const TrainingResult& result, std::vector<std::string>& notices) const;

    const OutputOptions& options_;
    std::unique_ptr<TerminalProgress> progress_;
    std::unique_ptr<Recorder> recorder_;
    std::optional<FanOut> events_;
    std::string checkpointProblem_;
    std::vector<InputPrint> inputs_;
};

}  // namespace rondo::cli
