#pragma once

#include <algorithm>

#include "engine/base/functions.h"
#include "engine/comm/transfer_log.h"

namespace rondo {

/// Splits the time between the computations of a serving rank into transfer and waiting, for ranks whose
/// messages don't pass through a communicator. A transfer during a computation counts as compute.
class ReplicaActivity {
  public:
    using Publish = FunctionRef<void(const ExchangePart&)>;

    ReplicaActivity() { log_.open(Picoseconds{0}, TransferLog::Unreported::Waiting); }

    /// One of its messages is on the wire.
    void transfers(Picoseconds begin, Picoseconds end, Rank peer) {
        log_.received(begin, end, peer);
        onWireUntil_ = std::max(onWireUntil_, end);
    }
    /// Publishes what the rank did since its previous computation.
    void computes(Picoseconds begin, Picoseconds end, Publish publish) {
        for (const ExchangePart& part : log_.close(begin)) {
            if (part.transfer) transferred_ += part.end - part.begin;
            publish(part);
        }
        log_.open(end, TransferLog::Unreported::Waiting);
        log_.received(end, onWireUntil_, Rank{kNone});
    }
    /// Publishes the rest of the run, and returns the seconds of all transfers.
    double finish(Picoseconds now, Publish publish) {
        computes(now, now, publish);
        return secondsOf(transferred_);
    }

  private:
    TransferLog log_;
    Picoseconds onWireUntil_{0}, transferred_{0};
};

}  // namespace rondo
