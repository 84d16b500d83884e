#pragma once

#include <array>
#include <map>
#include <optional>
#include <tuple>
#include <vector>

#include "engine/account/step_network.h"
#include "engine/estimate/step_account.h"

namespace rondo {

/// The time that a step spends on one resource, or on several that are alike, such as the links of a ring.
struct StepPiece {
    StepResource kind = StepResource::Compute;
    double seconds = 0;
    std::vector<int> ranks = {};          ///< that compute, or wait in the bubble; the largest share first
    std::vector<NetworkLink> links = {};  ///< likewise; empty if the link is unknown
    double flopsPerSecond = 0;            ///< 0 if the settings give times instead
    /// Of latency, that of one message. Of slow start and the window, one round trip.
    double secondsEach = 0;
    /// The messages that the step waits for in one direction of a link.
    struct Direction {
        double seconds = 0, messages = 0, bytes = 0, bytesPerSecond = 0;
    };
    std::array<Direction, 2> directions = {};  ///< incoming and outgoing

    void scale(double factor);
};

/// Collects the time of some steps by resource.
class PieceLedger {
  public:
    explicit PieceLedger(const StepNetwork& network) : network_(network) {}

    void addWork(StepResource kind, int rank, double flopsPerSecond, double seconds);
    void addBandwidth(std::optional<LinkDirection> link, StepPiece::Direction transfer);
    /// `count` messages or round trips on a path with this `latency`.
    void addDelay(StepResource kind, double latency, double count, double seconds);

    /// Merges the links that have the same bandwidth and load, and the ranks that have the same speed and the
    /// same `busySeconds`, if those are given.
    std::vector<StepPiece> pieces(const std::map<int, double>& busySeconds) const;

  private:
    struct Booked {
        StepPiece piece;
        double count = 0;
    };
    using Key = std::tuple<StepResource, long, long>;
    Booked& bookedFor(const Key& key);

    const StepNetwork& network_;
    std::map<Key, Booked> booked_;
};

}  // namespace rondo
