#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "engine/algorithms/updates/private_round.h"
#include "engine/estimate/predict.h"
#include "engine/results/report.h"

namespace rondo::test {

/// A field visitor that gives every optional field a value, so that a new field is written without a change
/// to the samples below.
struct FieldFiller {
    void operator()(std::string_view, auto& value) { fill(value); }
    void optional(std::string_view, auto& value) { fill(value); }
    void defaulted(std::string_view, auto& value) { fill(value); }

  private:
    template <class T>
    void fill(std::optional<T>& value) {
        fill(value.emplace());
    }
    void fill(double& value) { value = next_ += 0.25; }
    void fill(std::int64_t& value) { value = 4; }
    template <class T>
    void fill(T& value) {
        if constexpr (requires { T::fields(*this, value); }) T::fields(*this, value);
    }
    double next_ = 0;
};

inline ServingFigures fullServingFigures() {
    ServingFigures serving;
    FieldFiller filler;
    ServingFigures::fields(filler, serving);
    return serving;
}

inline MemoryReport fullMemoryReport() {
    return {.perRank = {{200, 200, 400, 120, 40, 940, 900, 4000}, {200, 200, 400, 60, 40, 880, 900, 4000}},
            .fits = false,
            .shortfall = "Worker 0 needs 940 B, which is 40 B more than its capacity of 900 B.",
            .remedies = {"ZeRO stage 1 lowers the peak to 740 B."}};
}

/// A prediction of training with every key.
inline Prediction fullPrediction() {
    Prediction prediction;
    FieldFiller filler;
    Prediction::fields(filler, prediction);
    prediction.parts = {0.25, {2, 1.5}, {2, 1}};
    prediction.memory = fullMemoryReport();
    prediction.sentPerStep = {100, 200};
    prediction.messagesPerStep = 2;
    prediction.delay->isOfSlowPart = true;
    prediction.delay->part = "It is busy for 2 s of each 3 s step";
    prediction.delay->saving = "With an unlimited link, a step would take 1.5 s";
    prediction.account = {{StepResource::Bandwidth, "the server's link", 2}};
    return prediction;
}

/// A report with every key, which no single run has. Its structs are unpacked, so that a new field does not
/// compile until it has a value here.
inline Report fullReport() {
    HistoryEntry entry;
    auto& [step, round, payloadBytes, at, entryTrainLoss, entryAccuracy, entryTestLoss, consensusDistance,
           entryBackdoor, entryEpsilon, learningRate, entryRmse, entryR2, entryF1, entryAuc] = entry;
    entryF1 = 0.85, entryAuc = 0.95;
    entryRmse = entryR2 = std::nullopt;
    step = 4, round = 8, payloadBytes = 1200, at = 0.5;
    entryTrainLoss = 0.1, entryAccuracy = 0.9, entryTestLoss = 0.2, consensusDistance = 0.01,
    entryBackdoor = 0.3, entryEpsilon = 2.5, learningRate = 0.05;

    Report report;
    auto& [status, error, spec, data, steps, rounds, parameters, testAccuracy, testLoss, trainLoss, testRmse,
           testR2, auc, exactTestLoss, jackknife, classes, seconds, wallSeconds, samplesPerSecond,
           slowestStepSeconds, coreWait, device, libTorch, gpu, weightsSha256, weightsL2, updateL2, history,
           links, traffic, rankTraffic, siteTraffic, phases, timeSplit, staleness, clockSpreadMax, stages,
           batchSizes, branch, memory, largeModel, outside, clients, clientScores, worstClientAccuracy,
           clientScoresAreEstimates, compression, serving, faults, secondEigenvalue, backdoorAccuracy,
           epsilon, secureRounds, machinePrivacy, liars, leftOut, bottleneck, signs, measuredClass,
           deadlocked, predicted, eventsDropped, notices] = report;
    notices = {"The optimiser's momentum was discarded."};
    status = RunState::Stopped;
    batchSizes = {8, 24};
    branch = BranchReport{2, 0.25, {"optimizer.learning_rate=0.01"}};
    memory = fullMemoryReport();
    largeModel = LargeModelReport{64, 0.5, 1e5};
    error = "the queue is full";
    spec.algorithm = FederatedAlgorithm{};
    spec.privacy = DifferentialPrivacySpec{.at = NoiseAddedBy::Clients, .secureAggregation = true};
    data = {.summary = "150 rows",
            .label = "species",
            .classes = {"setosa", "virginica"},
            .columns = {{.name = "picked",
                         .position = 1,
                         .type = ColumnType::Date,
                         .dateOrder = DateOrder::DayFirst,
                         .firstYear = 1930},
                        {.name = "site",
                         .position = 2,
                         .role = ColumnRole::Ignored,
                         .type = ColumnType::Category,
                         .reason = "constant",
                         .categories = {"north"},
                         .poolsRareValues = true,
                         .withheldCategories = 1}},
            .image = ImageSchema{},
            .majority = MajorityBaseline{1, 0.75},
            .standardised = true,
            .fromTestRows = true,
            .train = 120,
            .test = 30,
            .fingerprint = "0f",
            .notes = {"a note"},
            .warnings = {"a warning"}};
    steps = 4, rounds = 8, parameters = 50;
    testAccuracy = 0.9, testLoss = 0.2, trainLoss = 0.1;
    classes = {{20, 21, 19}, {10, 9, 8}};
    seconds = 0.5, wallSeconds = 0.7, samplesPerSecond = 256.5;
    spec.device = device = ComputeDevice::Cuda, libTorch = "2.11.0", gpu = "NVIDIA H200";
    weightsSha256 = "ab", weightsL2 = 3.5, updateL2 = 1.5;
    history = {entry};
    links = {{Rank{0}, Rank{1}, {400, 420, 4}}, {Rank{1}, Rank{0}, {800, 820, 4}}};
    traffic = {1200, 1240, 8};
    rankTraffic = {{400, 800}, {800, 400}};
    siteTraffic = {{"Berlin", 400, 800}};
    timeSplit = {{0.5, 0.25, 1}, {0.125, 1.5, 0.125}};
    phases.resize(2);
    for (int i = 0; i < kBuiltInPhases; ++i) phases[1][static_cast<Phase>(i)] = 0.125 * (i + 1);
    staleness = std::vector<std::int64_t>{1, 2, 1};
    clockSpreadMax = 2;
    stages = {{2, 1.5}, {2, 1}, {1, 0}, 0.25};
    clients = {{.rounds = 8, .counted = 7, .bytesDown = 800, .bytesUp = 400, .seconds = 0.4, .joules = 1.5}};
    clientScores = {{"north", 30, 0.7, 0.6, 0.8, 0.75}}, worstClientAccuracy = 0.7,
    clientScoresAreEstimates = true;
    compression = {4000, 400, 0.6};
    serving = fullServingFigures();
    faults = {
        {{.rank = Rank{1}, .at = Nanoseconds{123'456'789}}, FaultKind::DegradeLink, Rank{0}, 2, 0.1, 4}};
    slowestStepSeconds = 0.125;
    auc = 0.95;
    jackknife = {{0.9, 0.8}, {0.3, 0.4}, {0.7, 0.6}, {0.94, 0.96}};
    secondEigenvalue = 0.8, backdoorAccuracy = 0.3;
    epsilon = accountantOf(spec)->after(rounds);
    secureRounds = 0;
    coreWait.reset();
    testRmse = testR2 = exactTestLoss = std::nullopt;
    machinePrivacy = MachinePrivacy{5, 40.5};
    liars = {0};
    leftOut = std::vector<std::int64_t>{0};
    bottleneck = {BottleneckKind::Link,
                  1,
                  0.4,
                  "Worker 1 has a slow link.",
                  "This costs 40% of the time.",
                  "The fault of worker 0 costs 5%."};
    signs = {true, PhoneSeats{3, 2}, DataSkew{0.5, 0.125, 0.25}, {2, 7}, true, true};
    measuredClass = {{{"desk-1", 20, 50, false, 0.5, 12, true}, {"desk-2", 90, 90, true, 1.5, 8}},
                     {"", 200, 200, true},
                     400,
                     {{40, 80}, {5, 5, false, true}},
                     {1, 2, 3, 4, 5, 6},
                     {"Use a ring."}};
    bottleneck.firstStep = 2;
    bottleneck.lastStep = 3;
    measuredClass.machines.front().site = 0;
    measuredClass.machines.back().site = 1;
    for (MeasuredMachine& machine : measuredClass.machines) machine.peerRoundTripMs = 0.25;
    deadlocked = true;
    predicted = toJson(fullPrediction());
    eventsDropped = 3;
    return report;
}

/// The same with the keys that a regression has instead of accuracies.
inline Report fullRegressionReport() {
    Report report = fullReport();
    report.data.testSet = TestSet::Groups;
    report.data.testColumn = 2;
    report.data.testArray = "patients";
    report.data.testNameParts = 1;
    report.data.testsEachClass = report.data.nearCopiesTogether = true;
    report.data.copiesTogether = true;
    report.data.encoding = "latin2";
    report.data.leaks = {"a leak"};
    report.auc = report.history.back().auc = std::nullopt;
    report.data.files = {
        {"east.csv", FileRole::Train, "east", "y.csv", {";", 3, 1, 2, {"a", "b"}, {7}, ",", {2}}}};
    report.data.testFiles = {{"", FileRole::Test}};
    report.data.target = {300, 20, {270, 280, 290, 295, 300, 305, 310, 320, 330}};
    report.testRmse = report.history.back().testRmse = 8.5;
    report.testR2 = report.history.back().testR2 = 0.75;
    report.exactTestLoss = 0.125;
    return report;
}

}  // namespace rondo::test
