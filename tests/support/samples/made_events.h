#pragma once

#include <iostream>
#include <string>
#include <vector>

#include "engine/events/event.h"
#include "engine/events/event_blocks.h"
#include "engine/settings/run_spec_json.h"

namespace rondo::test {

/// A run of `steps` steps as events: a step takes 0.1 s of run time and the loss falls from 2.
inline std::vector<Event> madeRun(int steps, bool ended = true) {
    std::vector<Event> events;
    RunSpec spec;
    spec.stop.steps = steps;
    RunStarted started;
    started.spec = toText(spec);
    started.workers = 4;
    started.plannedSteps = steps;
    events.push_back(started);
    RunStateChanged running;
    running.state = RunState::Running;
    events.push_back(running);
    for (int i = 0; i < steps; ++i) {
        StepCompleted step;
        step.stamp.at = Nanoseconds{(i + 1) * 100'000'000LL};
        step.step = i;
        step.loss = 2.0 / (i + 1);
        events.push_back(step);
    }
    if (!ended) return events;
    RunEnded end;
    end.stamp.at = Nanoseconds{steps * 100'000'000LL};
    end.report =
        R"({"status":"finished","test_accuracy":0.953,"seconds":12.0,"steps":)" + std::to_string(steps) + "}";
    events.push_back(end);
    return events;
}

/// Writes events as the training process does, one block a call.
inline void writeEvents(const std::vector<Event>& events) {
    BlockWriter writer;
    for (const Event& event : events) writer.add(event);
    std::cout << writer.takeBlock() << std::flush;
}

inline std::string streamOf(const std::vector<Event>& events, std::size_t eventsPerBlock = 3) {
    std::string bytes = BlockWriter::header();
    BlockWriter writer;
    for (std::size_t i = 0; i < events.size(); ++i) {
        writer.add(events[i]);
        if ((i + 1) % eventsPerBlock == 0) bytes += writer.takeBlock();
    }
    return bytes + writer.takeBlock();
}

/// A room as its host publishes it.
inline RoomChanged madeRoom(const std::string& code = "K7M-Q2X") {
    RoomChanged room;
    room.open = true;
    room.url = "ws://192.168.1.20:7077";
    room.others = "ws://10.0.0.7:7077";
    room.code = room.pageCode = code;
    room.joinLine = "rondo-cli worker --join " + room.url + " --code " + code;
    return room;
}

/// The same with encryption, where the page has a code of its own.
inline RoomChanged madeEncryptedRoom() {
    RoomChanged room = madeRoom("K7M-Q2X-ABCDE-FGHJK");
    room.url = "wss://192.168.100.200:7077";
    room.joinLine = "rondo-cli worker --join " + room.url + " --code " + room.code;
    room.pageCode = "W9P-4ZR";
    return room;
}

inline MemberChanged madeMember(std::uint32_t number, const std::string& name,
                                MemberChanged::State state = MemberChanged::State::Ready) {
    MemberChanged member;
    member.member = number;
    member.name = name;
    member.state = state;
    member.cores = 8;
    member.gflops = 52.4;
    member.roundTrip = std::chrono::microseconds(740);
    member.clockOffset = -std::chrono::minutes(126);
    member.clockUncertainty = std::chrono::microseconds(80);
    member.address = "192.168.1." + std::to_string(20 + number);
    return member;
}

/// A class of so many machines: most are ready or train, one is joining, one was lost, one has left.
inline std::vector<Event> madeClass(int machines) {
    using State = MemberChanged::State;
    std::vector<Event> events{madeRoom()};
    for (int i = 1; i <= machines; ++i) {
        MemberChanged member = madeMember(static_cast<std::uint32_t>(i), "desk-" + std::to_string(i),
                                          i <= 4 ? State::Training : State::Ready);
        if (i <= 4) member.rank = Rank{i - 1};
        member.gflops = 40 + i % 7 * 3.5;
        member.roundTrip = std::chrono::microseconds(400 + i % 11 * 90);
        if (i == machines && machines > 2) {
            member = madeMember(member.member, member.name, State::Joining);
            member.cores = 0;
            member.gflops = 0;
            member.roundTrip = member.clockOffset = member.clockUncertainty = Nanoseconds{0};
        }
        if (i == machines - 1 && machines > 6) {
            member.state = State::Lost;
            member.detail = "has sent no byte for 5 s";
        }
        if (i == machines - 2 && machines > 6) {
            member.state = State::Left;
            member.detail = "left";
        }
        events.push_back(member);
    }
    return events;
}

/// A federated run with so many clients, two labels each, of which five answer in each round: four count, one
/// drops out.
inline std::vector<Event> madeClients(int clients, int rounds) {
    RunSpec spec;
    spec.runOn = RunOn::Virtual;
    spec.algorithm = FederatedAlgorithm{.clients = {.clients = clients, .fraction = 5.0 / clients}};
    spec.stop.rounds = 100;
    RunStarted started;
    started.spec = toText(spec);
    started.workers = clients;
    started.virtualTime = true;
    ClientsDescribed described;
    described.classes = 10;
    described.divergence = 0.8;
    for (int client = 0; client < clients; ++client)
        for (int label = 0; label < 10; ++label)
            described.samples.push_back(label == client % 10  ? 60 + client % 40
                                        : label == client % 7 ? 20
                                                              : 0);
    for (int client = 0; client < clients; ++client)
        described.devices.push_back(static_cast<std::uint8_t>(client % 3));
    std::vector<Event> events{started, RunStateChanged{{}, RunState::Running, ""}, described};
    for (int round = 0; round < rounds; ++round)
        for (int i = 0; i < 5; ++i) {
            ClientReturned returned;
            returned.client = (round * 7 + i * 13) % clients;
            returned.round = round;
            returned.outcome = i == 4 ? ClientReturned::Outcome::Dropped : ClientReturned::Outcome::Counted;
            returned.bytesDown = 800'000;
            returned.bytesUp = i == 4 ? 0 : 800'000;
            returned.joules = 1.5;
            if (i < 4) {
                returned.updateNorm = 1.25;
                returned.cosine = 0.5;
            }
            events.push_back(returned);
        }
    return events;
}

/// Ten clients in two rounds, of which 2, 5, 6 and 9 send their updates with the wrong sign and ten times as
/// long. The defence leaves out 2, 5, 9, and the honest 0 and 7: "3 of 4 liars found, 1 missed, 2 honest left
/// out".
inline std::vector<Event> madeLiars() {
    std::vector<Event> events = madeClients(10, 0);
    RunSpec spec;
    spec.runOn = RunOn::Virtual;
    spec.algorithm = FederatedAlgorithm{.clients = {.clients = 10, .fraction = 1}};
    spec.attack = SignFlipAttack{};
    spec.liars.share = 0.4;
    spec.defence = MultiKrumDefence{};
    spec.assumedAttackers.share = 0.4;
    spec.stop.rounds = 2;
    std::get<RunStarted>(events.front()).spec = toText(spec);
    events.push_back(LiarsDescribed{{}, {2, 5, 6, 9}});
    for (int round = 0; round < 2; ++round)
        for (int client = 0; client < 10; ++client) {
            const bool lies = client == 2 || client == 5 || client == 6 || client == 9;
            const bool leftOut = (lies && client != 6) || client == 0 || client == 7;
            ClientReturned returned;
            returned.stamp.at = Nanoseconds{(round + 1) * 1'000'000'000LL};
            returned.client = client;
            returned.round = round;
            returned.outcome = leftOut ? ClientReturned::Outcome::LeftOut : ClientReturned::Outcome::Counted;
            returned.updateNorm = (lies ? 10 : 1) * (1 + 0.05 * client);
            returned.cosine = (lies ? -0.9 : 0.1) + 0.08 * client;
            events.push_back(returned);
        }
    return events;
}

}  // namespace rondo::test
