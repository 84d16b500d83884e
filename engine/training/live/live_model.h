#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "engine/comm/control/run_control.h"
#include "engine/data/dataset.h"
#include "engine/model/model_plan.h"
#include "engine/spec/run_spec.h"

namespace rondo {

/// Weight snapshots of the current or last run. The run stores them, and LiveInference reads them; neither
/// waits for the other.
///
/// Every run stores its initial, evaluated and final weights. A run in this process also takes snapshots
/// while requests arrive, at most ten times a second (WeightCopier).
///
/// Thread: any.
class LiveModel {
  public:
    using Clock = std::chrono::steady_clock;
    struct Snapshot {
        std::int32_t step = 0;  ///< steps completed when the snapshot was taken
        std::vector<float> weights;
    };
    using SnapshotPtr = std::shared_ptr<const Snapshot>;
    /// The run that the snapshots belong to.
    struct RunInfo {
        std::uint32_t run = 0;
        RunSpec spec;
        ModelPlan plan;
        std::shared_ptr<const Dataset> data;  ///< may be null
    };

    // Called by the run.
    /// Forgets the previous run. Until begin(), only the settings are known.
    void prepare(std::uint32_t run, const RunSpec& spec);
    void begin(RunInfo info);
    /// `rank` is the worker that owns these weights, or kNone for the global model. `atBoundary` is false for
    /// a snapshot taken in the middle of a step.
    void put(Rank rank, Snapshot snapshot, bool atBoundary = true);
    /// Ends the run. If `last` has no weights, the latest snapshot is kept.
    void finish(Snapshot last);

    // Snapshots on demand.
    /// Makes requests wake `control`, so that paused ranks take snapshots too; null detaches it.
    /// `workerModels` is the number of workers whose own weights are tracked, or 0 if all replicas agree.
    void attach(RunControl* control, int workerModels);
    bool snapshotsRequested() const { return requestedUntil_.load(std::memory_order_relaxed) > 0; }
    /// True if a snapshot should be taken after `step` steps. Marks an older snapshot as stale.
    bool snapshotDue(Rank rank, std::int32_t step);

    // Called by readers.
    struct State {
        std::shared_ptr<const RunInfo> info;  ///< null until the run has a model
        std::uint32_t run = 0;
        std::optional<RunSpec> settings;  ///< of the last run, while `info` is null
        int workerModels = 0;
    };
    State state() const;
    /// Asks the ranks to take snapshots for the next few seconds.
    void requestSnapshots();
    /// Returns null if there is no snapshot. With `fresh`, also if it is stale and either 0.2 s old or the
    /// run is paused.
    SnapshotPtr snapshotOf(Rank rank, bool fresh) const;
    /// Increases with every snapshot, start or end of a run, and call of wakeReaders().
    std::uint64_t version() const;
    /// Returns once version() differs from `seen`, or at `until`.
    void waitForChange(std::uint64_t seen, Clock::time_point until) const;
    void wakeReaders();

  private:
    struct Slot {
        SnapshotPtr snapshot;
        Clock::time_point at;
        bool stale = false;  ///< the rank's weights have changed since
        bool atBoundary = true;
    };
    void changed();  // mutex held
    mutable std::mutex mutex_;
    mutable std::condition_variable changed_;
    std::uint64_t version_ = 0;
    std::uint32_t run_ = 0;
    std::optional<RunSpec> settings_;
    std::shared_ptr<const RunInfo> info_;
    std::map<Rank, Slot> slots_;
    RunControl* control_ = nullptr;
    int workerModels_ = 0;
    std::atomic<Clock::rep> requestedUntil_ = 0;  ///< 0 if there is no recent request
};

}  // namespace rondo
