// Simulated time follows the work: the samples of a pass, its fixed overhead, and encoding and decoding.
#include <QTest>
#include <boost/json/serialize.hpp>

#include "engine/algorithms/compression/compression_cost.h"
#include "engine/data/sources/data_files.h"
#include "engine/estimate/predict.h"
#include "engine/settings/validate.h"
#include "tests/support/runs/traced_run.h"
#include "tests/support/test_main.h"

namespace tst_simulated_costs {

using namespace rondo;
using namespace rondo::test;

namespace {

/// Four stages that take 1 ms for each pass over 4 samples, and send their messages in no time.
RunSpec timedPipeline(std::int64_t microBatches) {
    RunSpec spec = pipelineSpec(RunOn::Virtual, ScheduleChoice::GPipe);
    stagesIn(spec).microBatches = microBatches;
    spec.cluster.times = {
        .forwardMs = 1, .backwardInputMs = 1, .backwardWeightMs = 1, .messageMs = 0, .samples = 4};
    spec.stop = {.steps = 2};
    return spec;
}

RunSpec compressedRun(const QString& strategy) {
    RunSpec spec = smallSpec(RunOn::Virtual, 4, 8);
    spec.model = MlpModel{{31, 29, 27}};
    spec.compression = QuantizeCompression{};
    spec.stop = {.steps = 3};
    if (strategy == "gathered" || strategy == "low rank")
        spec.algorithm = AllReduceAlgorithm{.overlap = false};
    if (strategy == "gathered") spec.compression = SignCompression{};
    if (strategy == "low rank") spec.compression = PowerSgdCompression{};
    if (strategy == "servers") spec.algorithm = ParameterServerAlgorithm{.servers = 2};
    if (strategy == "gossip") spec.algorithm = GossipAlgorithm{};
    if (strategy == "hybrid") spec.algorithm = hybridOf(2, 2, 1, ScheduleChoice::OneFOneB);
    if (strategy == "federated") spec = clientsSpec(FederatedAlgorithm{kTen}, RunOn::Virtual);
    if (strategy == "federated") spec.compression = TopKCompression{};
    spec.cluster.link = {.latencyUs = 1, .gbitPerS = 100};
    spec.cluster.deviceGflops = 1;
    spec.cluster.compressionCost = 1;
    return spec;
}

double stepMilliseconds(const RunSpec& spec) {
    const Report report = train(spec).report;
    return 1e3 * report.seconds / static_cast<double>(report.steps);
}

double compressingSeconds(const TracedRun& run, int rank) {
    double seconds = 0;
    for (const Span& span : eventsOfKind<Span>(run.events))
        if (span.phase == Phase::Compress && span.stamp.rank.value == rank)
            seconds += secondsOf(span.stamp.at - span.begin);
    return seconds;
}

}  // namespace

class TestSimulatedCosts final : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void givenTimes_scaleWithTheSamples_onlyIfTheySaySo() {
        for (const std::int64_t m : {1, 8, 32}) {
            RunSpec spec = timedPipeline(m);
            const auto places = static_cast<double>(m + 4 - 1);
            compareClosely(stepMilliseconds(spec), places * 3 * 8 / static_cast<double>(m), 1e-6, "scaled");
            spec.cluster.times.samples.reset();
            compareClosely(stepMilliseconds(spec), places * 3, 1e-6, "as released");
        }
    }

    void aSmallerLastBatch_takesLessTime_inTheRunAndItsPrediction() {
        RunSpec spec = smallSpec(RunOn::Virtual, 2, 100);  // 300 samples
        spec.cluster.times = {.forwardMs = 10, .messageMs = 0, .samples = 100};
        spec.stop = {.epochs = 1};
        compareClosely(train(spec).report.seconds, 0.015, 1e-6, "run");
        compareClosely(predict(resolveRun(spec)).seconds.value_or(0), 0.015, 1e-6, "prediction");
    }

    void thePassOverhead_isPaidByEveryPass_andNamedWhenItDominates() {
        RunSpec spec = timedPipeline(32);
        spec.cluster.passOverheadMs = 0.5;
        const Report report = train(spec).report;
        compareClosely(report.seconds, 2 * 35 * 3 * (0.25 + 0.5) * 1e-3, 1e-6, "run");
        compareClosely(predict(resolveRun(spec)).seconds.value_or(0), report.seconds, 1e-6, "prediction");
        QCOMPARE(report.bottleneck.kind, BottleneckKind::PassOverhead);
        compareClosely(report.bottleneck.fraction, 2.0 / 3, 1e-6, "fraction");
    }

    void compression_takesTime_andKeepsTheWeights_data() {
        QTest::addColumn<QString>("strategy");
        for (const char* strategy :
             {"overlapped", "gathered", "low rank", "servers", "gossip", "hybrid", "federated"})
            QTest::newRow(strategy) << strategy;
    }
    void compression_takesTime_andKeepsTheWeights() {
        QFETCH(const QString, strategy);
        RunSpec spec = compressedRun(strategy);
        const TracedRun charged(spec);
        const double predicted = predict(resolveRun(spec)).seconds.value_or(0);
        spec.cluster.compressionCost = 0;
        const TracedRun free(spec);
        QVERIFY(charged.report.seconds > 1.2 * free.report.seconds);
        compareClosely(predicted, charged.report.seconds, 1e-3, "prediction");
        QCOMPARE(charged.report.weightsSha256, free.report.weightsSha256);
        if (clientsOf(spec)) return;  // a client's encoding is part of its training
        QCOMPARE(compressingSeconds(free, 0), 0);
        compareClosely(charged.report.timeSplit[0].compute - free.report.timeSplit[0].compute,
                       compressingSeconds(charged, 0), 1e-4, "compute");
        QCOMPARE(charged.report.bottleneck.kind, BottleneckKind::Compression);
    }

    void decoding_growsWithTheGatheredGradients_andASlowWorkerEncodesSlowly() {
        RunSpec spec = compressedRun("gathered");
        spec.cluster.overrides = {{.worker = 1, .speed = 0.5}};
        const TracedRun run(spec);
        const CodecFlops message = messageFlops(spec, run.report.parameters);
        compareClosely(compressingSeconds(run, 0), 3 * (message.encode + 4 * message.decode) / 1e9, 1e-4,
                       "rank 0");
        compareClosely(compressingSeconds(run, 1), 2 * compressingSeconds(run, 0), 1e-4, "rank 1");
    }

    void realWorkers_areNotChargedAgain_andAClassIsNotSentTheCosts() {
        RunSpec spec = compressedRun("gathered");
        spec.runOn = RunOn::Threads;
        spec.cluster.passOverheadMs = 1;
        QCOMPARE(compressingSeconds(TracedRun(spec), 0), 0);
        spec.cluster.compressionCost = 3;
        const ClusterSpec sent = onMachines(spec).spec.cluster;
        QVERIFY(sent.compressionCost == 1 && !sent.passOverheadMs);
    }
};

RONDO_TEST(TestSimulatedCosts)

}  // namespace tst_simulated_costs

#include "tst_simulated_costs.moc"
