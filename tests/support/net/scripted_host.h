#pragma once

#include "app/room/host_worker_pool.h"
#include "app/room/rank_transport.h"
#include "engine/events/event.h"
#include "tests/support/net/test_room.h"

namespace rondo::test {

/// The worker pool of a host on loopback, whose members send what a test wants them to send.
struct ScriptedHost {
    struct EventLog final : EventSink {
        using EventSink::publish;
        void publish(std::span<Event> batch) override {
            const std::lock_guard lock(mutex);
            for (const Event& event : batch) events.push_back(event);
        }
        std::mutex mutex;
        std::vector<Event> events;
    };

    explicit ScriptedHost(net::HostOptions options = net::test::quickHost())
        : room(std::move(options),
               {.memberChanged =
                    [this](const net::MemberInfo& info) {
                        const auto before = std::exchange(states[info.member], info.state);
                        if (info.state == net::MemberState::Ready && before == net::MemberState::Joining)
                            pool->ready(info);
                    },
                .memberGone = [this](const net::MemberInfo& info) { pool->gone(info); },
                .binaryMessage =
                    [this](MemberId member, const net::FrameHeader& header, std::span<const std::byte> body) {
                        pool->received(member, header, body);
                    },
                .wanted = [this](MemberId member, const net::Want& want) { pool->wanted(member, want); },
                .drained = [this](MemberId member) { pool->drained(member); }}) {
        pool = std::make_unique<cli::HostWorkerPool>(*room.host, inbox, events, nullptr);
    }
    ~ScriptedHost() { room.host.reset(); }

    /// Begins a world of these members, in the order of their ranks; `generation` as the coordinator counts.
    std::vector<BeginWorld> begin(const std::vector<MemberId>& members, std::uint32_t run,
                                  std::uint32_t generation) {
        std::vector<BeginWorld> world(members.size());
        for (std::size_t i = 0; i < world.size(); ++i) {
            world[i].run = run;
            world[i].generation = generation;
            world[i].rank = Rank{static_cast<std::int32_t>(i)};
            world[i].runBegan = pool->now();
        }
        pool->arrange(members, world);
        for (std::size_t i = 0; i < world.size(); ++i) pool->order(members[i], world[i]);
        return world;
    }
    /// The next report of a member, waited for up to a minute.
    std::optional<MemberMessage> next() { return inbox.take(std::chrono::seconds(60)); }

    std::map<MemberId, net::MemberState> states;
    WorkerInbox inbox;
    EventLog events;
    std::unique_ptr<cli::HostWorkerPool> pool;
    net::test::TestRoom room;
};

/// Sends what a worker's program would send.
inline void sendAs(net::test::TestMember& member, std::uint32_t world, const RankReport& report) {
    member.member->send(cli::rankFrame(report, world));
}

inline void sendAs(net::test::TestMember& member, const std::vector<Event>& events) {
    std::vector<std::byte> bytes;
    for (const Event& event : events) encode(event, bytes);
    net::FrameHeader header;
    header.kind = net::FrameHeader::Kind::Events;
    header.payloadBytes = bytes.size();
    member.member->send(header, bytes);
}

}  // namespace rondo::test
