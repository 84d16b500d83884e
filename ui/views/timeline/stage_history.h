#pragma once

#include <optional>
#include <vector>

#include "ui/run/store/run_store.h"
#include "ui/views/timeline/ideal_schedule.h"
#include "ui/views/timeline/stage_memory.h"

namespace rondo::ui {

/// What each stage of a pipeline did in a run, and what its ideal schedule would have been. Empty for other
/// runs. Thread: GUI only.
class StageHistory {
  public:
    explicit StageHistory(const RunStore& store) : store_(store) {}
    void reset();   ///< for another run
    void follow();  ///< reads new events of the store; cost in proportion to these

    bool any() const { return plan_.has_value(); }
    const StagePlan& plan() const { return *plan_; }
    bool isStage(int rank) const;
    int stageOf(int rank) const;
    const StageStatistics& statisticsOf(int rank) const {
        return ranks_[static_cast<std::size_t>(rank)].ledger;
    }
    const StageMemory& memoryOf(int rank) const { return ranks_[static_cast<std::size_t>(rank)].memory; }
    const IdealSchedule* ideal() const { return ideal_ ? &*ideal_ : nullptr; }
    /// The ideal schedule uses measured times of passes instead of those of the cost model.
    bool idealIsMeasured() const;

    /// When the replica of this rank began a step, ns: the first begin of its stages.
    std::optional<std::int64_t> beginOf(int step, int rank) const;
    /// Begin and end, ns, of the time that a rank's stage has for a step, as far as it is known.
    std::pair<std::int64_t, std::int64_t> timeFor(const StageStep& step, int rank) const;

  private:
    struct OfRank {
        StageStatistics ledger;
        StageMemory memory;
    };
    /// The times of all stages in this rank's pipeline for a step, as far as they are known.
    std::vector<StageStep> pipelineOf(int rank, int step) const;
    StageTimes measuredTimes() const;
    void playIdeal();

    const RunStore& store_;
    std::optional<StagePlan> plan_;
    std::optional<StageTimes> modelled_;
    std::vector<OfRank> ranks_;
    std::optional<IdealSchedule> ideal_;
    std::size_t playedAt_ = 0;  ///< the number of known steps when the ideal schedule was computed
    bool playedOver_ = false;
};

}  // namespace rondo::ui
