#pragma once

#include <cstdint>
#include <span>

#include "engine/comm/communicator.h"

namespace rondo {

/// Implemented by communicators that need only the timing of a ring, not its N(N−1) messages.
class RingShortcut {
  public:
    /// Returns when this rank would have finished N−1 ring steps, in each of which every member sends `bytes`
    /// to the next one. Every member calls it. `members` is in ring order; empty means all ranks.
    virtual void passAround(std::span<const Rank> members, double bytes) = 0;
    /// False if other transfers can take a part of the ring's links.
    virtual bool offersShortcut() const = 0;

  protected:
    ~RingShortcut() = default;
};

/// Takes the shortcut if the ring is large and the communicator, or the one it is a group of, offers it.
/// Otherwise returns false, and the caller sends the messages.
bool tookRingShortcut(Communicator& comm, double bytes);

/// The N−1 steps of a ring. Member m first sends chunk m + `shift`, and then always the one that it has just
/// received.
struct RingPass {
    FunctionRef<std::int64_t(int chunk)> bytesOfChunk;
    int shift = 0;
    /// How its messages are displayed.
    std::int32_t bucket = kNone, microBatch = kNone;
    Carries carries = Carries::Exchange;
};

/// Implemented by the simulated network. Unlike RingShortcut, which estimates, it gives exactly the times and
/// the traffic of the messages that it doesn't send.
class ComputesRings {
  public:
    /// Returns when this rank would have finished the N−1 steps of a ring over all ranks. If it returns
    /// false, it does so at once and for all ranks.
    virtual bool computeRing(const RingPass& pass) = 0;

  protected:
    ~ComputesRings() = default;
};

/// Computes the ring if the communicator can. Otherwise returns false, and the caller sends the messages.
bool computedRing(Communicator& comm, RingPass pass);

}  // namespace rondo
