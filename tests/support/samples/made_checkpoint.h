#pragma once

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <cstring>
#include <limits>
#include <string>

#include "engine/base/sha256.h"
#include "engine/training/checkpoint/checkpoint.h"
#include "tests/support/samples/made_gradients.h"

namespace rondo::test {

/// A small checkpoint in which every part has a value.
inline Checkpoint madeCheckpoint(int workers = 3) {
    Checkpoint made;
    made.spec.name = "Ring \"of\" three";
    made.spec.workers = workers;
    made.spec.optimizer = SgdOptimizer{0.05, 0.9, 0};
    made.spec.compression = TopKCompression{.density = 0.1};
    made.spec.stop.epochs = 5;
    made.stepsDone = 40;
    made.place = {1, 96};
    std::vector<RankState> states;
    for (int rank = 0; rank < workers; ++rank) {
        RankState state{40, {}, {}};
        state.floats.emplace_back("weights", gaussian(33));
        state.floats.emplace_back("optimizer.velocity", gaussian(33, 2));
        state.floats.emplace_back("own.compression.error.0", gaussian(20, 10 + static_cast<unsigned>(rank)));
        state.counts.emplace_back("own.compression.random", -7'000'000'000'000'000'001 * (rank % 2) + rank);
        states.push_back(std::move(state));
    }
    states[0].floats[0].second[3] = std::numeric_limits<float>::quiet_NaN();
    for (RankState& state : states) state.floats[0].second = states[0].floats[0].second;
    made.states = together(std::move(states), workers);

    constexpr double kThird = 1.0 / 3;
    made.progress.history = {
        {10, 60, 12'345, 0.1 + 0.2, 2.25, 0.125, 2.5, {}},
        {20, 120, 24'690, kThird, std::numeric_limits<double>::quiet_NaN(), {}, {}, 1e-300},
        {40, 240, 50'000, 1e6 / 7, std::numeric_limits<double>::infinity(), 1, 0, {}}};
    made.progress.payloadBytes = 50'000;
    made.progress.samples = 3'840;
    made.progress.seconds = 12.3456789012345678;
    made.progress.wallSeconds = 13.1;
    made.progress.bubbleSum = kThird;
    made.progress.bubbleSteps = 4;
    RankFigures figures;
    figures.firstStepBegan = Picoseconds{17};
    figures.lastStepEnded = Picoseconds{12'345'678'901'234};
    for (std::size_t i = 0; i < figures.phaseSeconds.size(); ++i)
        figures.phaseSeconds[i] = kThird * static_cast<double>(i);
    figures.sentTo = {{Rank{0}, {1, 2, 3}}, {Rank{2}, {1'000'000'000'000, 1'000'000'000'001, 5}}};
    FaultHappened fault;
    fault.stamp = {1, Rank{2}, 99, Nanoseconds{5}};
    fault.kind = FaultKind::DegradeLink;
    fault.peer = Rank{1};
    fault.step = 7;
    fault.factor = 2.5;
    figures.faults = {fault};
    figures.compression = CompressionTally{400, 40, 0.25};
    figures.compressionErrorSum = 9.75;
    figures.compressionSteps = 39;
    figures.peakActivations = 2.5;
    figures.weightVersions = 2;
    figures.weightDelay = 1;
    figures.staleness = {5, 0, 2};
    figures.clockSpread = 3;
    figures.judged = {{7, 2}, {7, 0}};
    figures.epsilon = 1.25;
    figures.transferSeconds = 0.375;
    figures.slowestStep = Picoseconds{1'234'567};
    made.progress.worlds = {{2, {figures, std::nullopt, RankFigures{}}}, {1, {RankFigures{}}}};
    return made;
}

using Bytes = std::vector<std::byte>;

inline std::string plainText(const Bytes& bytes) {
    return {reinterpret_cast<const char*>(bytes.data()), bytes.size()};
}
inline Bytes bytesOf(const std::string& text) {
    const auto bytes = std::as_bytes(std::span(text));
    return {bytes.begin(), bytes.end()};
}
/// The SHA-256 that a checkpoint ends with.
inline std::string digestBytes(const std::string& text) {
    const std::string digits = sha256(std::as_bytes(std::span(text)));
    std::string bytes;
    for (std::size_t i = 0; i < digits.size(); i += 2)
        bytes += static_cast<char>(std::stoi(digits.substr(i, 2), nullptr, 16));
    return bytes;
}

/// The parts of a checkpoint file, to be changed and put together again with the right length and hash.
struct CheckpointParts {
    boost::json::object header, plain;
    std::string data;  ///< without the hash

    explicit CheckpointParts(const Checkpoint& checkpoint = madeCheckpoint()) {
        const std::string text = plainText(encodeCheckpoint(checkpoint));
        std::uint64_t length = 0;
        std::memcpy(&length, text.data(), 8);
        header = boost::json::parse(text.substr(8, length)).as_object();
        plain = boost::json::parse(header.at("__metadata__").at("checkpoint").as_string()).as_object();
        data = text.substr(8 + length, text.size() - 8 - length - 32);
    }
    Bytes together() { return togetherWith(boost::json::serialize(plain)); }
    /// The file with this JSON in place of all values but the floats.
    Bytes togetherWith(const std::string& plainJson) {
        header["__metadata__"].as_object()["checkpoint"] = plainJson;
        const std::string text = boost::json::serialize(header);
        const std::uint64_t length = text.size();
        std::string all(8, '\0');
        std::memcpy(all.data(), &length, 8);
        all += text + data;
        return bytesOf(all + digestBytes(all));
    }
};

}  // namespace rondo::test
