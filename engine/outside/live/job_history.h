#pragma once

#include "engine/outside/live/job_records.h"

namespace rondo::live {

/// The ranks of one start of a job.
struct Attempt {
    std::vector<const RankProcess*> ranks;  ///< ascending; never empty
    /// Those that take at least half as many steps as any other. The first one's clock is the job's.
    std::vector<const RankProcess*> stepping;
    std::int64_t stepsBefore = 0;  ///< in earlier attempts
    std::int64_t steps = 0;        ///< for which no more records are expected

    const RankProcess& reference() const { return *stepping.front(); }
    std::int32_t world() const { return ranks.front()->world; }
    /// A step's number across all attempts, limited to what an event can hold.
    std::int32_t numberOf(std::int64_t step) const;
    /// Null if the rank has left no records.
    const RankProcess* rank(std::int32_t number) const;
    bool onGpu() const;
    /// Null unless some rank could not record all its calls.
    const RankProcess* blindRank() const;
    /// The mean over the ranks that have a loss. NaN if none has, or if a rank's record is missing.
    double lossAt(std::int64_t step, bool isOver) const;
};

/// How far a job has come. It points into the records, and is valid until they change.
struct JobHistory {
    explicit JobHistory(const JobRecords& records);

    std::vector<Attempt> attempts;
    Micros zero = 0, now = 0;
    bool isOver = false;       ///< all launchers have exited, or nothing has been heard for minutes
    bool isLost = false;       ///< the latter
    bool awaitsRanks = false;  ///< the latest launcher has started none
    int exitCode = 0;
    /// The ranks that are still in init_process_group(), ascending, and for how long the first has been
    /// there.
    std::vector<std::pair<std::int32_t, const Arrival*>> arriving;
    Micros arrivingFor = 0;

    Nanoseconds sinceStart(Micros time) const;
};

}  // namespace rondo::live
