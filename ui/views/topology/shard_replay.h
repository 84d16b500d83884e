#pragma once

#include <map>
#include <optional>
#include <vector>

#include "ui/views/topology/diagram.h"
#include "ui/views/topology/shard_activity.h"

namespace rondo::ui {

/// A ZeRO step at the scene's moment. A scene without one, such as a finished run or a preview, gets a
/// snapshot from the middle of a collective.
class ShardReplay {
  public:
    ShardReplay(const DiagramScene& scene, ShardLayout layout);
    const ShardLayout& layout() const { return layout_; }

    /// Follows the scene. The store is only searched when another step is needed.
    void update();
    /// All empty if the step's spans are unknown.
    ShardActivity::Moment momentOf(int rank);
    std::vector<TravellingMessage> messages() const;

  private:
    int latestStep() const;
    void load(int step);
    const ShardActivity& activityOf(int rank);
    std::int64_t stillMoment();

    const DiagramScene& scene_;
    ShardLayout layout_;
    std::optional<int> step_;
    quint64 eventsSeen_ = 0;
    bool settled_ = false;  ///< a later step had ended when this one was loaded, so no span can be missing
    std::int64_t moment_ = 0;
    int leader_ = 0;  ///< the worker whose activity chooses the snapshot
    std::map<int, ShardActivity> activities_;
    std::vector<Message> messages_;
};

}  // namespace rondo::ui
