#pragma once

#include <limits>
#include <vector>

#include "engine/data/dataset.h"
#include "engine/events/event.h"
#include "engine/training/messages/rank_messages.h"

namespace rondo::test {

inline Stamp stamp(std::int32_t rank, std::uint64_t sequence, std::int64_t at) {
    return {7, Rank{rank}, sequence, Nanoseconds{at}};
}

inline Span span(std::int32_t rank, std::uint64_t sequence, std::int64_t at = 5'000'000'000) {
    return {stamp(rank, sequence, at),
            Phase::BackwardInput,
            Lane::Communication,
            true,
            41,
            2,
            Nanoseconds{at - 12345},
            31,
            1,
            Rank{5}};
}

/// One event of every type, with values at the edges of their ranges.
inline std::vector<Event> oneOfEach() {
    constexpr auto most = std::numeric_limits<std::int64_t>::max(),
                   least = std::numeric_limits<std::int64_t>::min();
    constexpr double infinity = std::numeric_limits<double>::infinity();
    return {
        RunStarted{stamp(-1, 0, 0), "{\"name\": \"Ümlaut\"}", std::string("a\0b", 3), 4, true, most, least,
                   1},
        RunStateChanged{stamp(-1, 1, 1), RunState::Failed, ""},
        Notice{stamp(2, 2, -5), Notice::Kind::Divergence, kNone, "text"},
        Evaluated{stamp(-1, std::numeric_limits<std::uint64_t>::max(), most), 3, infinity, -infinity, 0.5, 1},
        DecisionBoundary{stamp(-1, 3, least), 3, 2, 1.5f, {0, 255, 16, 1}},
        DataPreview{stamp(-1, 4, 0), 28, 28, {1, 2, 3}, {-0.0f, 1e-40f}, {9}},
        span(3, 5),
        Message{stamp(1, 6, 10), Rank{0}, Rank{1}, most, least, -1, 0, 7, Nanoseconds{4}, 12,
                Carries::PartialSums},
        StepCompleted{stamp(-1, 7, 11), std::numeric_limits<std::int32_t>::max(),
                      std::numeric_limits<std::int32_t>::min(), 2.25, 128, 1 << 20},
        EventsDropped{stamp(1, 8, 12), 99},
        Throughput{stamp(-1, 9, 13), 84000.5},
        ConsensusMeasured{stamp(-1, 10, 14), 300, 0.25},
        GradientApplied{stamp(5, 0, 15), Rank{3}, most},
        CompressionMeasured{stamp(0, 11, 16), 7, most, 1200, infinity},
        FaultHappened{stamp(2, 12, 17), FaultKind::Restart, Rank{3}, 40, infinity, 4.0},
        MemberChanged{stamp(-1, 0, 18), MemberChanged::State::Removed, 41, "Raum 3, Platz 7", Rank{6}, 128,
                      52.5, Nanoseconds{-1}, Nanoseconds{least}, Nanoseconds{most}, "[fe80::1]:40001",
                      "asked to go"},
        WorldChanged{stamp(-1, 1, 19), std::numeric_limits<std::uint32_t>::max(), 400, 3, "desk-7 was lost"},
        RouteChosen{stamp(4, 0, 20), Rank{2}, true},
        RoomChanged{stamp(-1, 0, 21), true, "wss://192.168.1.20:7077", "wss://[fe80::1]:7077\nwss://a",
                    "K7M-Q2X", "rondo-cli worker --join …", std::string(64, 'f'), "why", "W9P-4ZR", true},
        ClientsDescribed{stamp(-1, 0, 22), 2, {3, 0, 0, 2'000'000'000}, {0, 2}, 0.5},
        ClientReturned{stamp(2, 0, 900), ClientReturned::Outcome::Refused, 99, 7, 2, Nanoseconds{100},
                       Nanoseconds{300}, Nanoseconds{800}, 600, most, 4, 1.5, infinity, 0.25, -1.0},
        ServingMeasured{
            stamp(-1, 13, 30), most, 7, 3, 12, 4, 1, 0.5, 1e9, 1.5, infinity, 99.5, {0, 0, 7}, {1, 3}},
        ModelAnswered{stamp(3, 0, 32), most, 50, {0.25f, 0.75f}, "Ü"},
        ModelExamined{stamp(-1, 15, 33), 50, 2, {5, 1, 0, 7}, "", {3}, {0}, {1}, {0.5f}, 2, 1, {0, 255}, {}},
        ModelExamined{stamp(-1, 16, 34), 0, 2, {}, "no model yet", {}, {}, {}, {}, 0, 0, {}, {0.5f, -1.0f}},
        LiarsDescribed{stamp(-1, 17, 35), {0, 7, 19'999}},
        UpdatesJudged{stamp(4, 18, 36), 9, {0, 3}, {1.5f, 15}, {0.75f, -0.5f}, {0, 1}},
        TrustMeasured{stamp(-1, 19, 37), 50, 0.5, infinity},
        PictureGuessed{stamp(-1, 20, 38), most, 3, 20, 300, 2, 1, {0, 255}, {1, 254}, 7, 7, 0.25, "Ü"},
        RespondentsChanged{stamp(-1, 0, 39), 1024},
        VoteCast{stamp(-1, 0, 40), R"({"poll":1,"voter":2,"answer":[0]})"},
        WeightsProjected{stamp(-1, 0, 41), 25, {-0.5f, 0.125f, 0.375f}},
        BatchDivided{stamp(0, 21, 42), 8, {32, 32, 64, 128}},
        RunBranched{stamp(-1, 22, 43), 100, "{\"name\": \"Ümlaut\"}"},
        LabelDefined{stamp(-1, 23, 0), 3, "send", "ring.py", 17},
        SourceAttached{stamp(-1, 24, 0), "ring.py", "import torch\n"},
        OutputWritten{stamp(2, 25, 44), "loss 0.5\n"},
        ReportUpdated{stamp(0, 26, 45), R"({"status":"running"})"},
        PhonesChanged{stamp(-1, 0, 46), 31, 30, 1, 0.25},
        PreviewClassified{stamp(-1, 27, 47), 2, {7, 0, 255}},
        SkewMeasured{stamp(-1, 28, 0), 0.5, 0.125, 0.25},
        ClassMeasured{stamp(-1, 29, 0), R"({"machines": []})"},
        WorkersPlaced{stamp(-1, 30, 0), {0, 2}, {1, 7}, {4242, 0}},
        CoreWaited{stamp(-1, 31, 48), 0.25},
        PredictionsCounted{stamp(-1, 32, 49), 2, 2, {0, 1, 0}, {5, 1, 4}, {0.5F, 1}},
        ValuesPredicted{stamp(-1, 33, 50), 2, "price", 40, {1, 2}, {1.5F, 2}},
        Evaluated{stamp(-1, 34, 51), 2, 0.5, 0.25, 0, 100, RegressionScores{8.5, 0.75}},
        Evaluated{stamp(-1, 36, 51), 2, 0.5, 0.25, 0.9, 100, {}, 0.8},
        ThreadsAssigned{stamp(-1, 35, 52), 3, {2, 7}},
        MessagesLimited{stamp(-1, 36, 53), 16},
        GpuOffered{stamp(-1, 37, 54), 3, "NVIDIA H200"},
        RunEnded{stamp(-1, 10, 14), RunState::Stopped, std::string(70000, 'r')},
    };
}

inline constexpr auto kMostInteger = std::numeric_limits<std::int64_t>::max();
inline constexpr auto kLeastInteger = std::numeric_limits<std::int64_t>::min();
inline constexpr double kInfinity = std::numeric_limits<double>::infinity();

/// Figures without default values, at the edges of their ranges.
inline RankFigures fullFigures() {
    RankFigures figures;
    figures.firstStepBegan = Picoseconds{kLeastInteger};
    figures.lastStepEnded = Picoseconds{kMostInteger};
    for (std::size_t i = 0; i < figures.phaseSeconds.size(); ++i)
        figures.phaseSeconds[i] = 0.1 * static_cast<double>(i);
    figures.phaseSeconds[3] = -kInfinity;
    figures.sentTo = {{Rank{0}, {1, 2, 3}}, {Rank{7}, {kMostInteger, kLeastInteger, -1}}};
    figures.faults = {
        {Stamp{3, Rank{2}, 9, Nanoseconds{5}}, FaultKind::Restart, Rank{1}, 40, kInfinity, 0.25},
        FaultHappened{}};
    figures.compression = CompressionTally{kMostInteger, 1, kInfinity};
    figures.compressionErrorSum = 1e-300;
    figures.compressionSteps = 12;
    figures.peakActivations = 4.5;
    figures.weightVersions = 3;
    figures.weightDelay = -2;
    figures.staleness = {5, 0, kMostInteger};
    figures.clockSpread = 6;
    figures.judged = {{3, 1}, {}, {kMostInteger, kLeastInteger}};
    figures.epsilon = 2.5;
    figures.transferSeconds = 0.75;
    figures.residentBytes = 300'000'000;
    return figures;
}

inline RankState fullState() {
    return {kMostInteger,
            {{"weights", {-0.0f, 1e-40f, std::numeric_limits<float>::infinity(), 3}},
             {"momentum", {}},
             {"", {1}}},
            {{"updates", kLeastInteger}, {"own.random", 42}}};
}

/// Each at least once with all its fields set, and once as it is constructed.
inline std::vector<RankReport> rankReports() {
    return {StepEnded{Step{std::numeric_limits<std::int32_t>::max()}, -kInfinity, 32, kMostInteger,
                      Nanoseconds{-1}, Nanoseconds{kMostInteger}, StageShare{1.5, 0.5}},
            StepEnded{},
            StepsSkipped{Step{3}, Step{9}},
            WaitingForStep{Step{0}},
            ReadyForEvaluation{50, {1, 2, -3.5f}},
            ReadyForEvaluation{},
            RankEnded{fullFigures(), {0.5f}},
            RankEnded{},
            FiguresSoFar{fullFigures()},
            RankFailed{CommError::Kind::TimeOver, "waited for \"desk 7\"\n", fullFigures()},
            RankFailed{},
            StateAtEnd{std::numeric_limits<std::uint32_t>::max(), fullState(), fullFigures()},
            StateAtEnd{},
            StateSaved{fullState(), fullFigures()},
            StateSaved{},
            InferenceResponse{kMostInteger,
                              Nanoseconds{1},
                              Nanoseconds{2},
                              Nanoseconds{kMostInteger},
                              Nanoseconds{3},
                              {7, 0, 255}},
            InferenceResponse{}};
}

inline std::vector<RankCommand> rankCommands() {
    BeginWorld world;
    world.run = std::numeric_limits<std::uint32_t>::max();
    world.generation = 3;
    world.rank = Rank{2};
    world.spec = "{\"name\": \"Ümlaut\"}";
    world.ranksHere = 4;
    world.runBegan = Nanoseconds{kMostInteger};
    world.stoodStill = Nanoseconds{kLeastInteger};
    world.firstStep = Step{400};
    world.plannedSteps = kMostInteger;
    world.data = {7, 1234};
    world.shape = {{1, 28, 28}, 10};
    world.dataSha256 = std::string(64, 'a');
    world.peers = {{Rank{0}, "192.168.1.20", 65535, std::string(32, '\0'), true},
                   {Rank{1}, "", 0, std::string(32, '\xff'), false}};
    world.glooStore = "127.0.0.1:29500";
    world.wantsSamples = false;
    world.keepsState = true;
    world.state = fullState();
    return {world,
            BeginWorld{},
            AllowSteps{Step{9}, true, Nanoseconds{12}},
            AllowSteps{},
            EvaluationOver{Nanoseconds{kMostInteger}},
            ApplyFault{R"({"do":"fault","fault":{"kind":"kill","worker":2}})"},
            EndWorld{5, true, "desk 7 was lost"},
            SaveState{Step{std::numeric_limits<std::int32_t>::max()}},
            InferenceRequest{kMostInteger, 2, 4.5, Nanoseconds{12}, {0, 255}, {0.5f, -1e30f}},
            InferenceRequest{},
            StallInference{Nanoseconds{kMostInteger}, true}};
}

/// A few samples of each sort: images with writers, points, sequences.
inline std::vector<Samples> smallSamples() {
    return {loadDataset(DigitsData{6, 2}, 3, 1).train, loadDataset(MoonsData{20, 2, 0.05}, 1).train,
            loadDataset(SequencesData{SequenceTask::Sort, 4, 7, 10, 2}, 3).train};
}

}  // namespace rondo::test
