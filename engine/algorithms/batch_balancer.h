#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "engine/comm/communicator.h"
#include "engine/data/batches/batch_shares.h"

namespace rondo {

/// Chooses each replica's part of the global batch from measured compute times, starting with equal parts.
/// Every replica keeps at least one sample, so that it is still measured and can win its part back.
///
/// A step's fixed costs count as time per sample. That is intended: the parts then converge to those for
/// which all replicas compute equally long.
class SpeedTracker {
  public:
    /// The parts change only if that is expected to shorten the slowest replica's computation by this
    /// fraction.
    static constexpr double kMinGain = 0.1;
    /// Speed estimates are capped at this multiple of the median speed.
    static constexpr double kMaxSpeedup = 64;

    SpeedTracker(int replicas, std::int64_t batch);
    /// Takes each replica's seconds per sample, and averages them geometrically with the earlier estimate. A
    /// value that is not a plausible time, such as 0 or NaN, leaves the estimate unchanged.
    void update(std::span<const double> secondsPerSample);
    const std::vector<std::int64_t>& parts() const { return parts_; }

  private:
    std::vector<double> estimates_;  ///< seconds per sample; 0 until measured
    std::vector<std::int64_t> parts_;
};

/// One worker's side of `batch_split: speed` on real machines. Every few steps all workers send rank 0 their
/// median compute time per sample and get the parts back, so they switch at the same step. These messages are
/// control traffic. A new generation or a resumed run starts with equal parts again.
class BatchBalancer {
  public:
    static constexpr int kStepsBetweenUpdates = 5;

    explicit BatchBalancer(const RunSpec& spec);
    /// Records a step's compute time, without waiting and transfers.
    void record(double seconds, std::int64_t samples);
    bool isDue() const { return steps_ >= kStepsBetweenUpdates; }
    /// All workers call it before the same step. Throws CommError if rank 0 sends parts that do not add up to
    /// the global batch.
    void rebalance(Communicator& comm);
    const BatchShares& shares() const { return shares_; }

  private:
    std::vector<std::int64_t> decide(Communicator& comm, double own);
    std::vector<std::int64_t> ask(Communicator& comm, double own) const;

    const int replicas_, ranksPerReplica_;
    const std::int64_t globalBatch_;
    SpeedTracker tracker_;  ///< only rank 0 uses it
    BatchShares shares_;
    int steps_ = 0;  ///< since the last update
    std::vector<double> secondsPerSample_;
};

}  // namespace rondo
