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

/// The bytes that a member of a ring sends first. In each later step it sends as many as it has just
/// received.
using FirstRingBytes = FunctionRef<std::int64_t(int member)>;

/// Implemented by the simulated network. Unlike RingShortcut, which estimates, it gives exactly the times and
/// the traffic of the messages that it doesn't send.
class ComputesRings {
  public:
    /// Returns when this rank would have finished the N−1 steps of a ring over all ranks. If it returns
    /// false, it does so at once and for all ranks.
    virtual bool computeRing(FirstRingBytes firstBytes) = 0;

  protected:
    ~ComputesRings() = default;
};

/// Computes the ring if the communicator can. Otherwise returns false, and the caller sends the messages.
bool computedRing(Communicator& comm, FirstRingBytes firstBytes);

}  // namespace rondo
