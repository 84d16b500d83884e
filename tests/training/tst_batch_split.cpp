// batch_split: speed shortens steps on unequal workers and leaves the weights as they are.
#include <QTest>
#include <numeric>

#include "engine/estimate/predict.h"
#include "tests/support/runs/coordinated.h"
#include "tests/support/runs/traced_run.h"
#include "tests/support/test_main.h"

namespace tst_batch_split {

using namespace rondo;
using namespace rondo::test;
using Parts = std::vector<std::int64_t>;

namespace {

RunSpec bySpeed(RunSpec spec) {
    spec.batchSplit = BatchSplit::Speed;
    return spec;
}

/// Workers that compute 100, 100, 200 and 400 samples a second, with a global batch of 256 and a free
/// network.
RunSpec fourUnequalWorkers() {
    RunSpec spec = smallSpec(RunOn::Virtual, 4, 64);
    spec.data = DigitsData{512, 50};
    spec.cluster.times = {.forwardMs = 240, .backwardInputMs = 200, .backwardWeightMs = 200, .messageMs = 0};
    spec.cluster.overrides = {{.worker = 2, .speed = 2}, {.worker = 3, .speed = 4}};
    spec.stop = {.steps = 4};
    return spec;
}

std::vector<AlgorithmSpec> synchronousAlgorithms() {
    return {AllReduceAlgorithm{}, ParameterServerAlgorithm{}, MapReduceAlgorithm{},
            hybridOf(2, 2, 1, ScheduleChoice::OneFOneB)};
}

RunSpec withAlgorithm(const AlgorithmSpec& algorithm, RunOn runOn) {
    RunSpec spec = runOf(algorithm);
    spec.runOn = runOn;
    return spec;
}

}  // namespace

class TestBatchSplit : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void splitBySpeed_halvesTheStep() {
        const RunSpec spec = fourUnequalWorkers();
        const TracedRun equal(spec), speed(bySpeed(spec));
        compareClosely(equal.report.seconds, 4 * 0.64, 1e-9, "equal");
        compareClosely(speed.report.seconds, 4 * 0.32, 1e-9, "by speed");
        compareClosely(*predict(bySpeed(spec)).stepSeconds, 0.32, 1e-9, "predicted");
        QCOMPARE(speed.report.batchSizes, (Parts{32, 32, 64, 128}));
        const auto events = eventsOfKind<BatchDivided>(speed.events);
        QCOMPARE(events.size(), std::size_t{1});
        QCOMPARE(events[0].samples, (std::vector<std::int32_t>{32, 32, 64, 128}));
        QVERIFY(equal.report.batchSizes.empty() && eventsOfKind<BatchDivided>(equal.events).empty());
        QCOMPARE(equal.report.bottleneck.kind, BottleneckKind::Worker);
        // Nobody waits any more, but faster devices would still save time.
        QVERIFY(speed.report.bottleneck.isCost &&
                speed.report.bottleneck.fraction < equal.report.bottleneck.fraction);
        QVERIFY(speed.report.bottleneck.remark.starts_with("The batch is split by speed"));
    }

    // Each epoch ends with a smaller batch, and the slowest worker gets no samples.
    void simulatedRuns_keepTheirWeightsAndArePredictedExactly() {
        for (const AlgorithmSpec& algorithm : synchronousAlgorithms())
            for (const double slowest : {0.3, 0.001}) {
                RunSpec spec = withAlgorithm(algorithm, RunOn::Virtual);
                const TrainingResult& equal = trainOnce(spec);
                spec = bySpeed(spec);
                spec.cluster.overrides = {{.worker = 0, .speed = slowest}, {.worker = 3, .speed = 2}};
                const TrainingResult speed = train(spec);
                compareWeights(speed, equal, 1e-4);
                QCOMPARE(speed.report.batchSizes.at(0) == 0, slowest < 0.01);
                compareClosely(*predict(spec).seconds, speed.report.seconds, 0.01, "seconds");
                QCOMPARE(speed.report.predicted.at("traffic").at("payload_bytes").as_int64(),
                         speed.report.traffic.payloadBytes);
            }
    }

    // The fault stretches a worker's measured time so much that no noise can hide it.
    void slowFault_movesSamplesToTheOtherWorkers() {
        for (const AlgorithmSpec& algorithm : synchronousAlgorithms())
            for (const RunOn runOn : {RunOn::Threads, RunOn::Processes}) {
                RunSpec spec = bySpeed(withAlgorithm(algorithm, runOn));
                spec.faults = {{.kind = FaultKind::Slow, .worker = 1, .atStep = 2, .factor = 30}};
                const TrainingResult result =
                    runOn == RunOn::Threads ? train(spec) : Coordinated(spec).train();
                compareWeights(result, trainOnce(withAlgorithm(algorithm, RunOn::Virtual)), 1e-4);
                const Parts& parts = result.report.batchSizes;
                QCOMPARE(std::accumulate(parts.begin(), parts.end(), std::int64_t{0}),
                         meshOf(spec).data * spec.batch);
                QVERIFY(parts[cutsModel(spec) ? 0 : 1] < spec.batch);
            }
    }

    void afterAWorkerIsLost_theOthersDivideTheBatchAgain() {
        RunSpec spec = bySpeed(runOf(AllReduceAlgorithm{}));
        spec.faults = {{.kind = FaultKind::Kill, .worker = 1, .atStep = 5},
                       {.kind = FaultKind::Slow, .worker = 3, .atStep = 0, .factor = 30}};
        const Report report = Coordinated(spec).train().report;
        QCOMPARE(report.status, RunState::Finished);
        QCOMPARE(report.batchSizes.size(), std::size_t{3});
        QVERIFY(report.batchSizes[2] < spec.batch);
    }

    void settingsWhoseResultWouldChange_areRefusedWithTheReason() {
        for (const auto& [change, reason] : std::vector<std::pair<std::string, std::string>>{
                 {R"(algorithm={"kind":"gossip"})", "own weights"},
                 {R"(algorithm={"kind":"federated"})", "clients"},
                 {R"(algorithm={"kind":"parameter_server","mode":"async"})", "whole global batch"},
                 {R"(algorithm={"kind":"parameter_server","backup":1})", "whole global batch"},
                 {R"(algorithm={"kind":"tensor"})", "same samples"},
                 {"split.kind=dirichlet", "own samples"},
                 {R"(model={"kind":"lenet","norm":"batch"})", "batch normalisation"}}) {
            const auto read =
                runSpecFrom(*withAssignment(toJson(bySpeed(RunSpec{.stop = {.steps = 1}})), change));
            QVERIFY2(!read.ok(), change.c_str());
            QVERIFY2(read.error().find("batch_split") != std::string::npos &&
                         read.error().find(reason) != std::string::npos,
                     read.error().c_str());
        }
    }
};

RONDO_TEST(TestBatchSplit)

}  // namespace tst_batch_split

#include "tst_batch_split.moc"
