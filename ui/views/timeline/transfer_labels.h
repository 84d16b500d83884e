#pragma once

#include <QStringList>
#include <map>
#include <optional>
#include <vector>

#include "engine/algorithms/shard_names.h"
#include "ui/run/store/run_store.h"
#include "ui/views/timeline/time_window.h"

namespace rondo::ui {

/// Says what the transfers in a window are, from the messages that travel during them: "push", "pull",
/// "all-reduce", "activations". Create one for each frame. The first name() reads all of the store's
/// messages.
class TransferLabels {
  public:
    TransferLabels(const RunStore& store, const TimeWindow& window)
        : store_(store), window_(window), shards_(ShardNames::of(store.resolved())) {}
    /// Empty if the events don't tell, or if the span also includes waiting.
    QString name(int rank, const LaneSpan& transfer);
    /// What to write on a span, longest first. Only ZeRO has labels for passes, which name their layer.
    QStringList label(int rank, const LaneSpan& span);

  private:
    const std::vector<const Message*>& messagesOf(int rank);

    const RunStore& store_;
    TimeWindow window_;
    std::optional<ShardNames> shards_;
    std::optional<std::vector<const Message*>> inWindow_;
    std::map<int, std::vector<const Message*>> byRank_;
};

/// The steps that a client of a federated run makes in one round; 0 if its number of samples is unknown.
std::int64_t localStepsOfClient(const RunStore& store, int client);

}  // namespace rondo::ui
