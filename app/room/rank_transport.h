#pragma once

#include <functional>
#include <memory>
#include <stop_token>

#include "engine/comm/probe/link_probe.h"
#include "engine/comm/rank_network.h"
#include "engine/events/event_sink.h"
#include "engine/training/messages/rank_messages.h"
#include "net/control/outbox.h"
#include "net/rendezvous/connect_world.h"
#include "net/rendezvous/peer_listener.h"
#include "net/wire/frame.h"

namespace rondo::cli {

/// The generation of a world whose only purpose is that a worker downloads the samples.
inline constexpr std::uint32_t kDownloadWorld = 0xFFFFFFFF;
/// The generation in the header of the commands that begin and end a probe of the links.
inline constexpr std::uint32_t kProbeWorld = 0xFFFFFFFE;

/// A rank message as a binary frame of the protocol. Header and body are encoded into one buffer.
template <class Message>
net::Outgoing rankFrame(const Message& message, std::uint32_t generation) {
    net::FrameHeader header;
    header.kind = net::FrameHeader::Kind::RankMessage;
    header.generation = generation;
    std::vector<std::byte> bytes(net::FrameHeader::kBytes);
    encode(message, bytes);
    header.payloadBytes = bytes.size() - net::FrameHeader::kBytes;
    const auto head = encode(header);
    std::copy(head.begin(), head.end(), bytes.begin());
    return net::Outgoing(std::move(bytes));
}

/// How a rank of this process reaches its peers.
struct RankPlace {
    net::PeerListener& listener;            ///< for peers that connect to this rank
    std::string host;                       ///< the coordinator's address, as seen from here
    std::optional<net::RelayAccess> relay;  ///< for peers that can't be connected to directly
    bool byRelayOnly = false;
    EventSink& events;  ///< gets RouteChosen for connections between machines and for relayed ones
    std::function<std::int64_t()> progress;  ///< see WorldPlan::progress
    /// Called once the rank is connected, unless that is over Gloo.
    std::function<void(std::shared_ptr<net::LinkMonitor>)> connected;
    Nanoseconds clockOffset{0};  ///< this computer's clock minus the host's
    bool expectsRelay = false;   ///< the probe has reached no other worker directly
};

/// Connects a rank with its peers: over WebSockets, or over Gloo if the world names a store. Throws
/// CommError.
std::unique_ptr<RankNetwork> connectRank(RankPlace place, const BeginWorld& world,
                                         std::function<Nanoseconds()> now, std::stop_token stop);

/// Connects a rank of the probe with its partners, and calls `work`. Throws CommError.
void connectProbe(net::PeerListener& listener, std::optional<net::RelayAccess> relay, const BeginWorld& world,
                  const std::stop_token& stop, FunctionRef<void(const ProbeRank&)> work);

}  // namespace rondo::cli
