// Parameter servers: what the report says against the slow obvious answer and the reference's figures.
#include <QTest>
#include <thread>

#include "engine/estimate/predict.h"
#include "tests/support/exhaustive.h"
#include "tests/support/runs/small_runs.h"
#include "tests/support/test_main.h"

namespace tst_parameter_server {

using namespace rondo;
using namespace rondo::test;

namespace {

RunSpec serverSpec(RunOn runOn, std::int64_t workers, std::int64_t batch, ParameterServerAlgorithm server) {
    RunSpec spec = smallSpec(runOn, workers, batch);
    spec.algorithm = server;
    return spec;
}

std::int64_t receivedBy(const Report& report, int rank) {
    std::int64_t sum = 0;
    for (const LinkReport& link : report.links)
        if (link.to.value == rank) sum += link.traffic.payloadBytes;
    return sum;
}

constexpr ServerMode kSync = ServerMode::Sync, kAsync = ServerMode::Async, kStale = ServerMode::Stale;

}  // namespace

class TestParameterServer : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void sync_equalsOneWorkerWithTheWholeBatch_data() {
        QTest::addColumn<bool>("isVirtual");
        QTest::addColumn<int>("workers");
        QTest::addColumn<int>("servers");
        for (const bool isVirtual : {false, true})
            for (const int workers : {1, 2, 4, 8})
                for (const int servers : {1, 2, 3})
                    QTest::addRow("%s workers=%d servers=%d", isVirtual ? "virtual" : "threads", workers,
                                  servers)
                        << isVirtual << workers << servers;
    }
    void sync_equalsOneWorkerWithTheWholeBatch() {
        SKIP_UNLESS_SAMPLED(4);
        QFETCH(bool, isVirtual);
        QFETCH(int, workers);
        QFETCH(int, servers);
        const RunOn runOn = isVirtual ? RunOn::Virtual : RunOn::Threads;
        RunSpec one = smallSpec(runOn, 1, 32);
        one.algorithm = SingleAlgorithm{};
        const RunSpec many = serverSpec(runOn, workers, 32 / workers, {.mode = kSync, .servers = servers});
        compareRuns(trainSmooth(many), trainSmoothOnce(one));
    }

    void worldSizesThatDontDivideTheBatch_equalOneWorkerToo() {
        for (const int workers : {3, 5, 7})
            compareRuns(trainSmooth(serverSpec(RunOn::Virtual, workers, 7, {.servers = 2})),
                        trainSmooth(smallSpec(RunOn::Virtual, 1, std::int64_t{7} * workers)));
    }

    void adamOnShards_equalsAdamOnTheWhole() {
        RunSpec one = smallSpec(RunOn::Virtual, 1, 32),
                many = serverSpec(RunOn::Virtual, 4, 8, {.servers = 3});
        one.optimizer = many.optimizer = AdamOptimizer{};
        compareRuns(trainSmooth(many), trainSmooth(one));
    }

    void staleWithBoundZero_equalsSyncToTheBit() {
        const auto sync = train(serverSpec(RunOn::Virtual, 4, 8, {.mode = kSync}));
        const auto stale = train(serverSpec(RunOn::Virtual, 4, 8, {.mode = kStale, .staleness = 0}));
        QCOMPARE(stale.report.weightsSha256, sync.report.weightsSha256);
        QCOMPARE(stale.report.seconds, sync.report.seconds);
        QCOMPARE(*sync.report.staleness, (std::vector<std::int64_t>{sync.report.steps * 4}));
    }

    // Two workers with a lead of one step: the fast one computes step 1 before the slow one has ended step 0.
    void readMyWrites_showsAWorkerItsOwnPendingUpdate() {
        RunSpec spec = smooth(serverSpec(RunOn::Virtual, 2, 8, {.mode = kStale, .readMyWrites = true}));
        spec.optimizer = SgdOptimizer{0.1, 0, 0};
        spec.cluster.overrides = {{.worker = 1, .speed = 0.001}};
        spec.stop = {.steps = 1};
        const auto weightsOfFastWorker = [](const RunSpec& run) {
            std::vector<float> weights;
            const auto take = [&](const Checkpoint& saved) {
                weights = saved.states.of(Rank{0}).floats.back().second;
            };
            RunControl control(static_cast<int>(run.workers), true);
            NullSink sink;
            runTraining(run, control, sink,
                        {.source = dataOnce, .checkpoints = {.file = "unused", .take = take}});
            return weights;
        };
        // Its gradient is half of the global batch's mean, so one worker with its samples needs half the
        // rate.
        RunSpec alone = unsplit(spec);
        alone.batch = spec.batch;
        alone.optimizer = SgdOptimizer{0.05, 0, 0};
        const std::vector<float> expected = train(alone).weights;
        QVERIFY(apart(weightsOfFastWorker(spec), expected) < 1e-6);
        std::get<ParameterServerAlgorithm>(spec.algorithm).readMyWrites = false;
        QVERIFY(apart(weightsOfFastWorker(spec), expected) > 1e-3);
    }

    void staleRun_evaluatesTheFinalWeights() {
        RunSpec spec = serverSpec(RunOn::Virtual, 4, 8, {.mode = kStale, .staleness = 2});
        spec.cluster.overrides = {{.worker = 2, .speed = 0.001}};
        spec.stop = {.steps = 8};
        const Report evaluatedAtLastStep = train(spec).report;
        spec.evaluateEvery = 0;
        QCOMPARE(*evaluatedAtLastStep.testLoss, *train(spec).report.testLoss);
    }

    void staleBound_isHowFarFastWorkersGetAhead_data() {
        QTest::addColumn<int>("bound");
        for (const int bound : {0, 1, 3}) QTest::addRow("s=%d", bound) << bound;
    }
    void staleBound_isHowFarFastWorkersGetAhead() {
        QFETCH(int, bound);
        RunSpec spec = serverSpec(RunOn::Virtual, 4, 8, {.mode = kStale, .staleness = bound});
        spec.cluster.overrides = {{.worker = 2, .speed = 0.1}};
        spec.cluster.link = {.latencyUs = 1, .gbitPerS = 100};
        const auto result = train(spec);
        QCOMPARE(result.report.status, RunState::Finished);
        QCOMPARE(result.report.clockSpreadMax, bound);
        QCOMPARE(static_cast<int>(result.report.staleness->size()) - 1, bound);
    }

    void async_gradientsOfNEqualWorkers_areNMinus1UpdatesOld_data() {
        QTest::addColumn<int>("workers");
        for (const int workers : {1, 2, 4, 7}) QTest::addRow("workers=%d", workers) << workers;
    }
    void async_gradientsOfNEqualWorkers_areNMinus1UpdatesOld() {
        QFETCH(int, workers);
        RunSpec spec = serverSpec(RunOn::Virtual, workers, 8, {.mode = kAsync});
        spec.optimizer = SgdOptimizer{0.01, 0, 0};
        spec.stop = {.steps = 20};
        const Report report = train(spec).report;
        QCOMPARE(report.steps, 20);
        // In the first round the k-th push comes after k updates, in all later rounds after N − 1.
        std::vector<std::int64_t> expected(static_cast<std::size_t>(workers), 1);
        expected.back() = 20 * workers - (workers - 1);
        QCOMPARE(*report.staleness, expected);
    }

    // All workers get the same samples, so that all gradients of the first step are equal.
    void async_appliesGradientsInFull_unlessDivided_data() {
        QTest::addColumn<int>("divideBy");
        QTest::addColumn<double>("times");  // length of the update, relative to a synchronous one
        QTest::newRow("nothing") << static_cast<int>(DivideBy::Nothing) << 5.0;
        QTest::newRow("workers") << static_cast<int>(DivideBy::Workers) << 1.0;
        QTest::newRow("staleness") << static_cast<int>(DivideBy::Staleness)
                                   << 1 + 1 + 1.0 / 2 + 1.0 / 3 + 1.0 / 4;
    }
    void async_appliesGradientsInFull_unlessDivided() {
        QFETCH(int, divideBy);
        QFETCH(double, times);
        for (const OptimizerSpec& optimizer :
             {OptimizerSpec{SgdOptimizer{}}, OptimizerSpec{AdamOptimizer{}}}) {
            RunSpec spec = serverSpec(RunOn::Virtual, 5, 8, {.mode = kSync});
            spec.split = SameSplit{};
            spec.optimizer = optimizer;
            spec.stop = {.steps = 1};
            const double one = *train(spec).report.updateL2;
            spec.algorithm =
                ParameterServerAlgorithm{.mode = kAsync, .divideBy = static_cast<DivideBy>(divideBy)};
            compareClosely(*train(spec).report.updateL2, times * one, 1e-3, "update_l2");
        }
    }

    void async_ofOneWorker_equalsThatWorkerAlone() {
        for (const auto divideBy : {DivideBy::Nothing, DivideBy::Workers, DivideBy::Staleness}) {
            RunSpec one = smallSpec(RunOn::Virtual, 1, 32);
            one.algorithm = SingleAlgorithm{};
            compareRuns(train(serverSpec(RunOn::Virtual, 1, 32, {.mode = kAsync, .divideBy = divideBy})),
                        trainOnce(one));
        }
    }

    // At a learning rate that suits synchronous updates.
    void gradientsOfSixteenWorkers_areTooOld_unlessDivided() {
        SKIP_UNLESS_EXHAUSTIVE();
        const auto lossOf = [](const ParameterServerAlgorithm& server) {
            RunSpec spec = serverSpec(RunOn::Virtual, 16, 8, server);
            spec.data = DigitsData{1280, 300};
            spec.optimizer = SgdOptimizer{0.2, 0, 0};
            spec.stop = {.steps = 60};
            spec.evaluateEvery = 0;
            return *train(spec).report.testLoss;
        };
        const double sync = lossOf({.mode = kSync}), full = lossOf({.mode = kAsync}),
                     byWorkers = lossOf({.mode = kAsync, .divideBy = DivideBy::Workers}),
                     byStaleness = lossOf({.mode = kAsync, .divideBy = DivideBy::Staleness});
        qInfo("sync %.2f, async %.2f, divided by workers %.2f, by staleness %.2f", sync, full, byWorkers,
              byStaleness);
        QVERIFY(sync < 1 && full > 2);
        QVERIFY(byWorkers < 1.2 && byStaleness < 1.2);
    }

    void async_appliesEveryGradientOnce() {
        for (const RunOn runOn : {RunOn::Threads, RunOn::Virtual}) {
            RunSpec spec = serverSpec(runOn, 3, 8, {.mode = kAsync, .servers = 2});
            spec.optimizer = SgdOptimizer{0.02, 0, 0};
            spec.cluster.overrides = {{.worker = 1, .speed = 0.3}};
            spec.stop = {.steps = 40};
            const auto result = train(spec);
            QCOMPARE(result.report.status, RunState::Finished);
            QCOMPARE(result.report.steps, 40);
            std::int64_t gradients = 0;
            for (const std::int64_t count : *result.report.staleness) gradients += count;
            QCOMPARE(gradients, 40 * 3 * 2);  // each in two halves
            QVERIFY(*result.report.testAccuracy > 0.15);
            QCOMPARE(result.report.history.back().step, 40);
        }
    }

    void async_repeatsBitForBitInVirtualTime() {
        RunSpec spec = serverSpec(RunOn::Virtual, 5, 8, {.mode = kAsync, .servers = 2});
        spec.cluster.overrides = {{.worker = 2, .speed = 0.25}};
        spec.cluster.link.jitterUs = 30;
        const auto a = train(spec), b = train(spec);
        QCOMPARE(a.report.weightsSha256, b.report.weightsSha256);
        QCOMPARE(a.report.seconds, b.report.seconds);
    }

    void serverLink_carriesTheBytesOfTheFormula_data() {
        QTest::addColumn<int>("workers");
        QTest::addColumn<int>("servers");
        QTest::addColumn<int>("mode");
        for (const int workers : {2, 5})
            for (const int servers : {1, 2, 5})
                for (const auto mode : {kSync, kAsync, kStale})
                    QTest::addRow("workers=%d servers=%d mode=%d", workers, servers, static_cast<int>(mode))
                        << workers << servers << static_cast<int>(mode);
    }
    void serverLink_carriesTheBytesOfTheFormula() {
        QFETCH(int, workers);
        QFETCH(int, servers);
        QFETCH(int, mode);
        RunSpec spec = serverSpec(RunOn::Virtual, workers, 8,
                                  {.mode = static_cast<ServerMode>(mode), .servers = servers});
        spec.stop = {.steps = 6};
        const Report report = train(spec).report;
        const std::int64_t bytes = report.parameters * 4, steps = 6;
        const Prediction predicted = predict(spec);
        std::int64_t all = 0;
        for (int rank = 0; rank < workers + servers; ++rank) {
            QCOMPARE(sentBy(report, rank), predicted.sentPerStep[static_cast<std::size_t>(rank)] * steps);
            all += sentBy(report, rank);
        }
        QCOMPARE(all, 2 * workers * bytes * steps);
        for (int rank = 0; rank < workers; ++rank) {
            QCOMPARE(sentBy(report, rank), bytes * steps);
            QCOMPARE(receivedBy(report, rank), bytes * steps);
        }
        for (int server = 0; server < servers; ++server) {
            const double link =
                static_cast<double>(sentBy(report, workers + server) + receivedBy(report, workers + server));
            const double expected = 2.0 * workers * static_cast<double>(bytes * steps) / servers;
            QVERIFY(std::abs(link - expected) <= 2.0 * workers * steps * 4);
        }
        QCOMPARE(report.history.back().payloadBytes, all);
    }

    void virtualSeconds_arePredicted_data() {
        QTest::addColumn<int>("workers");
        QTest::addColumn<int>("servers");
        for (const int workers : {1, 4, 8})
            for (const int servers : {1, 2, 4})
                if (workers % servers == 0)
                    QTest::addRow("workers=%d servers=%d", workers, servers) << workers << servers;
    }
    void virtualSeconds_arePredicted() {
        QFETCH(int, workers);
        QFETCH(int, servers);
        RunSpec spec = serverSpec(RunOn::Virtual, workers, 4, {.mode = kSync, .servers = servers});
        spec.stop = {.steps = 5};
        const Report report = train(spec).report;
        compareClosely(report.seconds, *predict(spec).seconds, 1e-3, "seconds");
    }

    void asyncSeconds_arePredictedForLongRuns() {
        RunSpec spec = serverSpec(RunOn::Virtual, 4, 4, {.mode = kAsync});
        spec.stop = {.steps = 60};
        spec.evaluateEvery = 0;
        for (const double gflops : {0.5, 50.0}) {  // computing is the bottleneck, and the server's link
            spec.cluster.deviceGflops = gflops;
            compareClosely(train(spec).report.seconds, *predict(spec).seconds, 0.03, "seconds");
        }
    }

    void asyncSeconds_areExactWhereTheServerIsNeverIdle() {
        for (const CompressionSpec& compression : {CompressionSpec{}, CompressionSpec(Fp16Compression{})}) {
            RunSpec spec = serverSpec(RunOn::Virtual, 8, 4, {.mode = kAsync});
            spec.compression = compression;
            spec.stop = {.steps = 5};
            spec.evaluateEvery = 0;
            compareClosely(train(spec).report.seconds, *predict(spec).seconds, 1e-3, "seconds");
        }
    }

    void backupWorkers_replaceTheSlowest() {
        for (const RunOn runOn : {RunOn::Virtual, RunOn::Threads}) {
            RunSpec spec = serverSpec(runOn, 4, 8, {.mode = kSync, .backup = 1});
            spec.cluster.overrides = {{.worker = 1, .speed = 0.1}};
            spec.cluster.deviceGflops = 0.05;
            spec.stop = {.steps = 30};
            const Report report = train(spec).report;
            QCOMPARE(report.status, RunState::Finished);
            QCOMPARE(report.steps, 30);
            std::int64_t used = 0;
            for (const std::int64_t count : *report.staleness) used += count;
            QVERIFY(used >= 30 * 3 && used < 30 * 4);
            if (runOn == RunOn::Threads) continue;
            spec.algorithm = ParameterServerAlgorithm{.mode = kSync};
            QVERIFY(report.seconds < 0.3 * train(spec).report.seconds);
        }
    }

    void pauseAndStop_endIndependentWorkers() {
        for (const RunOn runOn : {RunOn::Threads, RunOn::Virtual})
            for (const auto mode : {kSync, kAsync, kStale}) {
                RunSpec spec = serverSpec(runOn, 3, 8, {.mode = mode});
                spec.cluster.overrides = {{.worker = 1, .speed = 0.2}};
                spec.stop = {.steps = 1'000'000};
                spec.evaluateEvery = 0;
                RunControl control(3, runOn == RunOn::Virtual);
                NullSink nullSink;
                TrainingResult result;
                std::thread run([&] { result = runTraining(spec, control, nullSink); });
                control.pause();
                control.stepOnce();
                control.resume();
                control.stop();
                run.join();
                QCOMPARE(result.report.status, RunState::Stopped);
            }
    }
};

RONDO_TEST(TestParameterServer)

}  // namespace tst_parameter_server

#include "tst_parameter_server.moc"
