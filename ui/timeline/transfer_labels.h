#pragma once

#include <QString>
#include <map>
#include <optional>
#include <vector>

#include "ui/store/run_store.h"
#include "ui/timeline/time_window.h"

namespace rondo::ui {

/// Says what the transfers in a window are, from the messages that travel during them: "push", "pull",
/// "all-reduce", "activations". Create one for each frame. The first label() reads all of the store's
/// messages.
class TransferLabels {
  public:
    TransferLabels(const RunStore& store, const TimeWindow& window) : store_(store), window_(window) {}
    /// Empty if the events don't tell, or if the span also includes waiting.
    QString label(int rank, const LaneSpan& transfer);

  private:
    const std::vector<const Message*>& messagesOf(int rank);

    const RunStore& store_;
    TimeWindow window_;
    std::optional<std::vector<const Message*>> inWindow_;
    std::map<int, std::vector<const Message*>> byRank_;
};

}  // namespace rondo::ui
