#pragma once

#include <optional>
#include <vector>

#include "engine/algorithms/federated/client_activity.h"
#include "ui/run/store/run_store.h"

namespace rondo::ui {

/// The ranks of a federated run in real time are the workers that host its clients. This is the same run with
/// a rank for each client, as in a simulation. It has no messages, because those use the workers' links.
class ClientLanes {
  public:
    ClientLanes(RunStarted started, const ResolvedRun& run, const Remembered& most);
    void take(const Event& event);
    /// Call it after each batch.
    void flush();
    /// Null until a task has come with the time of its download, which phones do not measure.
    const RunStore* store() const { return isTimed_ ? &store_ : nullptr; }
    void interrupt() { store_.interrupt(); }

  private:
    void endRound();

    RunStore store_;
    std::optional<ClientActivity> activity_;
    std::vector<ClientReturned> round_;
    std::vector<Event> batch_;
    bool isTimed_ = false;
};

}  // namespace rondo::ui
