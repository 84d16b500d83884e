#pragma once

#include <condition_variable>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "engine/base/functions.h"
#include "engine/comm/control/save_plan.h"
#include "engine/events/event.h"
#include "engine/training/checkpoint/checkpoint.h"

namespace rondo {

class CheckpointGuard;

/// Writes checkpoints on a thread of its own, so that training doesn't wait for the disk. A later checkpoint
/// replaces an earlier one for the same file that is still in the queue.
///
/// Thread: any, for everything public.
class CheckpointWriter {
  public:
    /// The result for one file.
    struct Outcome {
        std::string file;
        std::int64_t stepsDone = 0;
        bool asked = false;
        Problems problems;  ///< none: it is on the disk
    };
    /// `guard` decides where each checkpoint goes. `report` is called on the writer's thread.
    CheckpointWriter(CheckpointGuard& guard, std::function<void(const Outcome&)> report);
    /// Writes what is still in the queue.
    ~CheckpointWriter();
    CheckpointWriter(const CheckpointWriter&) = delete;
    CheckpointWriter& operator=(const CheckpointWriter&) = delete;

    /// `asked`: a user has asked for it and gets a notice.
    void write(const std::string& file, bool asked, Checkpoint checkpoint);
    /// Waits until the queue is empty and all results are reported. Not from the writer's thread.
    void settle() const;

  private:
    struct Job {
        std::string file;
        bool asked = false;
        Checkpoint checkpoint;
    };
    void serve();

    CheckpointGuard& guard_;
    const std::function<void(const Outcome&)> report_;
    mutable std::mutex mutex_;
    mutable std::condition_variable changed_;
    std::deque<Job> waiting_;
    bool writing_ = false;
    bool closing_ = false;
    std::thread thread_;  ///< started by the first checkpoint
};

/// Checkpoints that a run makes by itself: regularly, at its end unless it fails, and if it loses all
/// workers. Each one replaces the file, as far as CheckpointGuard allows.
struct CheckpointRule {
    std::string file;        ///< empty: none
    std::int64_t every = 0;  ///< steps, counted from the beginning of the run; 0: only at the end
    /// Gets the reason if the run ends well but its last checkpoint is not written. On the run's thread.
    std::function<void(const std::string&)> onFailure = {};
    /// If set, gets each checkpoint instead of the file, on any thread.
    std::function<void(Checkpoint)> take = {};
    std::string resumedFile = {};  ///< that the run continues; empty if there is none
};

/// Writes the checkpoints of a run and publishes a notice for each that the user should know of.
class CheckpointFiles {
  public:
    /// Called on any thread.
    using Tell = std::function<void(Notice::Kind, std::string)>;
    /// `dataAsFirstEdition` and `initialWeights`: those of all its checkpoints.
    CheckpointFiles(const CheckpointRule& rule, bool dataAsFirstEdition, std::vector<float> initialWeights,
                    std::shared_ptr<CheckpointGuard> guard, Tell tell);

    /// Sets the schema that all checkpoints carry. Call it before the first write.
    void describeData(const DataSchema& schema, const SampleShape& input) {
        schema_ = schema;
        input_ = input;
    }
    /// The same for the version of LibTorch.
    void nameLibTorch(std::string version) { libTorch_ = std::move(version); }
    /// For a resumed run that trains nothing: end() leaves the resumed file alone, and gives other files this
    /// checkpoint as it is.
    void keepUnchanged(std::shared_ptr<const Checkpoint> resumed) { unchanged_ = std::move(resumed); }
    void write(const Save& save, Checkpoint checkpoint) {
        complete(checkpoint);
        if (rule_.take) return rule_.take(std::move(checkpoint));
        writer_->write(save.file, save.asked, std::move(checkpoint));
    }
    /// Writes the rule's file for a run that has lost all workers, unless it would be no newer. `first` is
    /// the step at which the run began. A checkpoint that is not `complete` keeps the one that it replaces.
    void writeAfterLoss(Checkpoint checkpoint, std::int64_t first, bool complete);
    /// Waits for the queue, then returns the file written last; empty: none. Any thread.
    std::string latest() const;
    /// The run has ended: writes its last state for the requests in `open` and for the rule's file, unless
    /// the run has failed. `atEnd` makes that state and is only called if needed; none: the ranks have no
    /// common one. Returns once all is written. To be called last.
    void end(const std::vector<Save>& open, bool failed, FunctionRef<std::optional<Checkpoint>()> atEnd);

  private:
    void complete(Checkpoint& checkpoint) const;
    void report(const CheckpointWriter::Outcome& outcome);

    const CheckpointRule rule_;
    const bool dataAsFirstEdition_;
    const std::vector<float> initialWeights_;
    std::optional<DataSchema> schema_;
    std::optional<SampleShape> input_;
    std::string libTorch_;
    std::shared_ptr<const Checkpoint> unchanged_;
    const std::shared_ptr<CheckpointGuard> guard_;
    const Tell tell_;
    mutable std::mutex mutex_;
    std::string latest_;
    std::optional<std::int64_t> stepsInRuleFile_;  ///< once this run has written it
    std::string lastProblem_;                      ///< not reported twice in a row; the writer's thread
    std::optional<CheckpointWriter> writer_;
};

}  // namespace rondo
