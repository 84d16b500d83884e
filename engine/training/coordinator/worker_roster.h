#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "engine/results/worker_numbers.h"
#include "engine/training/coordinator/worker_pool.h"

namespace rondo {

/// Who is who in a coordinated run. A rank lasts for one generation, but a worker keeps its place
/// (results/rank_places.h) for the whole run. Its overrides, gossip edges and faults belong to that place,
/// and each generation's settings are derived from them.
///
/// Thread: the coordinator's.
class WorkerRoster {
  public:
    WorkerRoster(RunSpec spec, WorkerNumbers numbers, std::span<const MemberId> servers);

    /// The settings of a generation with these workers, in the order of their ranks.
    RunSpec settingsFor(std::span<const MemberId> workers) const;
    /// Begins such a generation at step `first` and run time `now`. Returns the workers' numbers.
    std::vector<std::int32_t> seat(std::span<const MemberId> workers, Step first, double now);
    /// `successor` continues as the worker that `lost` was.
    void handOver(MemberId lost, MemberId successor);

    /// The member that has had the place last; none if no member has.
    std::optional<MemberId> memberAt(std::int64_t place) const;
    /// None for a member that has not trained.
    std::optional<std::int64_t> placeOf(MemberId member) const;

    // Faults. These functions take and return the ranks of the present generation.
    /// None if its worker or peer, which are given by their places, is not in this generation.
    std::optional<FaultSpec> withRanks(FaultSpec fault) const;
    /// A fault without a time strikes at its worker's next step.
    void plan(FaultSpec fault);
    /// Removes a planned fault.
    void cancel(FaultSpec fault);
    /// Keeps a fault that has struck from striking again. If it is still in effect at `now`, the next
    /// generation continues it. A pause that is interrupted is cut short, and its rest is planned.
    void noteStruck(FaultHappened& fault, double now);
    /// Takes over the faults that struck before a checkpoint, and drops the others that lie before it.
    void resume(std::vector<FaultHappened> struck, Step first, double now);

  private:
    std::vector<std::int64_t> placesFor(std::span<const MemberId> workers) const;
    std::int64_t placeOfRank(std::int64_t rank) const {
        return placeByRank_.at(static_cast<std::size_t>(rank));
    }
    FaultSpec withPlaces(FaultSpec fault) const;
    void applyRecovery(const FaultSpec& recovery);

    RunSpec spec_;  ///< by place, with the faults that are planned or in effect
    const WorkerNumbers numbers_;
    const std::int64_t servers_;
    std::vector<std::optional<MemberId>> members_;  ///< by place
    std::vector<std::int64_t> placeByRank_;
};

}  // namespace rondo
