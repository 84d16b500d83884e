#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <span>
#include <vector>

#include "engine/base/ids.h"
#include "engine/base/rank_state.h"
#include "engine/data/batches/client_split.h"
#include "engine/spec/run_spec.h"

namespace rondo {

/// Spreads the samples of ranks that have their own evenly over an epoch: at any time all ranks have used the
/// same share of theirs, and they finish the epoch together. Cost: O(n log n) for n samples, once.
class Turns {
  public:
    Turns() = default;
    explicit Turns(std::span<const std::int64_t> amounts);
    int ranks() const { return static_cast<int>(begins_.size()) - 1; }
    /// Where this rank's samples begin in a list that has the samples of rank 0, then those of rank 1, and so
    /// on.
    std::int64_t beginOf(Rank rank) const { return begins_[rank.index()]; }
    /// How many samples of this rank are among the first `used` samples of an epoch.
    std::int64_t usedBy(Rank rank, std::int64_t used) const;

  private:
    std::vector<std::int64_t> begins_{0};  ///< by rank, then the end of the list
    std::vector<std::int64_t> places_;     ///< of the list's samples in the epoch
};

/// The most steps of a run, which would take weeks. Longer runs end there.
inline constexpr std::int64_t kMostSteps = 2'000'000'000;

/// The order in which each epoch uses the samples. It is drawn once, and all ranks share one list. Thread:
/// any.
class EpochOrders {
  public:
    using Order = std::shared_ptr<const std::vector<std::int64_t>>;
    /// `own`: the samples of each rank, if ranks have their own.
    EpochOrders(std::int64_t samples, std::uint64_t seed, const ClientSplit& own = {});
    /// The samples of an epoch in order. If ranks have their own, those of rank 0 come first, then those of
    /// rank 1, and so on.
    Order order(std::int64_t epoch);
    std::int64_t samples() const { return samples_; }  ///< of an epoch
    /// Null if ranks share all samples.
    const Turns* turns() const { return turns_.ranks() > 0 ? &turns_ : nullptr; }

  private:
    std::vector<std::int64_t> byOwner(const std::vector<std::int64_t>& drawn) const;
    const std::int64_t all_;  ///< samples, including those that no rank has
    const std::uint64_t seed_;
    const Turns turns_;
    const std::int64_t samples_;
    std::vector<std::int32_t> owners_;  ///< by sample; kNone: no rank has it
    std::mutex mutex_;
    std::map<std::int64_t, Order> latest_;  // two epochs at most: a fast rank may be one ahead
};

/// Which samples a rank uses in which step. The order of an epoch depends on seed and epoch only, and rank r
/// takes the r-th slice of each global batch, so the samples of a global batch don't depend on the number of
/// ranks that share it. The last batch of an epoch may be smaller; it is divided like the others, into slices
/// whose sizes differ by at most one. With split `same`, a mistake to study, every rank takes slice 0.
///
/// If ranks have their own samples, a global batch is as large, and each rank computes those of its samples
/// that belong to it: `batchPerRank` on average, more on a rank that has more. So an epoch has as many steps,
/// uses each sample once, and ends for all ranks at the same time.
///
/// If ranks join or leave, a new plan continues where the last one ended: with the rest of that epoch, then
/// with whole epochs. So an epoch uses each sample once, however often the number of ranks changes.
class BatchPlan {
  public:
    struct Start {
        Step step;        ///< the first of this plan
        DataPlace place;  ///< before that step
    };
    /// Throws BadInput if the place is outside of the data. If ranks have their own samples, `ranks` must be
    /// their number in `orders`.
    BatchPlan(EpochOrders& orders, std::int64_t batchPerRank, int ranks, const SplitSpec& split = IidSplit{},
              const Start& start = {Step{0}, {}});

    std::int64_t stepsPerEpoch() const { return stepsPerEpoch_; }  ///< of a whole epoch
    std::int64_t samples() const { return orders_.samples(); }
    std::int64_t epochOf(Step step) const { return at(step).epoch; }
    /// The place in the data after that step. After the last step of an epoch it is the beginning of the
    /// next.
    DataPlace placeAfter(Step step) const;
    /// The number of steps after which `epochs` epochs are over, including steps before this plan; at most
    /// kMostSteps. If they were over before this plan, only the steps before it.
    std::int64_t stepsUntil(std::int64_t epochs) const;

    struct Slice {
        std::span<const std::int64_t> samples;  ///< of this rank; valid until the next call. May be empty.
        std::int64_t globalBatch = 0;           ///< samples of all ranks together
        bool newEpoch = false;                  ///< another epoch than in the previous call
    };
    /// This rank's samples in a step, which must belong to this plan.
    Slice slice(Rank rank, Step step);

  private:
    struct GlobalBatch {
        std::int64_t epoch = 0, begin = 0, count = 0;
    };
    GlobalBatch at(Step step) const;
    std::int64_t stepsFor(std::int64_t samples) const;

    EpochOrders& orders_;
    std::int64_t globalBatch_, stepsPerEpoch_;
    int ranks_;
    bool same_;
    Start start_;
    std::int64_t startSteps_;  ///< in the rest of the epoch in which the plan starts
    std::int64_t epoch_ = -1;
    EpochOrders::Order order_;
};

}  // namespace rondo
