#pragma once

#include <optional>

#include "engine/results/rank_places.h"

namespace rondo {

/// Replaces the ranks in a run's events by the numbers that its report uses: each worker keeps one number,
/// and the servers follow all workers.
class EventNumbering {
  public:
    /// `end` has the report, which says how many workers took part. Without one, workers that join follow the
    /// servers.
    explicit EventNumbering(const std::optional<RunEnded>& end);

    /// Takes the events in the order of their recording. False for a fault of a client where the ranks are
    /// the clients' hosts, because it would blame one of them.
    [[nodiscard]] bool translate(Event& event);

  private:
    void begin(const RunStarted& started);
    Rank numberAt(Rank place) const;

    std::optional<int> reportedWorkers_;
    bool hostsClients_ = false;
    RankPlaces places_;
};

}  // namespace rondo
