#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "engine/algorithms/shard_label.h"
#include "engine/algorithms/shard_layout.h"
#include "ui/run/store/span_lane.h"

namespace rondo::ui {

/// What one worker of a ZeRO run does and holds during one step, reconstructed from its spans. Times are in
/// ns since the run began.
class ShardActivity {
  public:
    /// A collective on one layer, from its first span to its last.
    struct Collective {
        ShardLabel label;
        std::int64_t begin = 0, end = 0;
        double progressAt(std::int64_t moment) const;
    };
    /// The worker at one moment.
    struct Moment {
        /// By layer; set while the worker holds a temporary copy of the whole layer. It is the fraction of
        /// the other workers' shards that has been all-gathered, or that has not been reduce-scattered yet.
        std::vector<std::optional<double>> parameters, gradients;
        std::optional<LaneSpan> computing;
        std::optional<ShardLabel> transferring;
    };

    ShardActivity() = default;
    /// `spans` are those of both lanes, in any order. Spans of layers that `layout` lacks are ignored.
    ShardActivity(std::vector<LaneSpan> spans, const ShardLayout& layout, bool reshardsAfterForward);

    Moment at(std::int64_t moment) const;
    std::span<const Collective> collectives() const { return collectives_; }

  private:
    /// A temporary copy of a whole layer.
    struct Copy {
        int layer = 0;
        std::int64_t begin = 0, end = 0;
        std::optional<std::size_t> collective = {};  ///< that fills or empties it
    };
    /// By layer, the index of the copy or collective that later spans continue.
    struct Unfinished {
        std::optional<std::size_t> parameters, gradients, collective;
    };
    void addCollective(const LaneSpan& span, Unfinished& layer, const StateSharding& sharding);
    void addComputation(const LaneSpan& span, Unfinished& layer, const StateSharding& sharding,
                        bool reshards);

    int layers_ = 0;
    std::vector<LaneSpan> computations_;
    std::vector<Collective> collectives_;
    std::vector<Copy> parameters_, gradients_;
};

}  // namespace rondo::ui
