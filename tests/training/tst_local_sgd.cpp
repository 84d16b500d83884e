// Local SGD and DiLoCo against data parallelism, the published recurrence and theory, and through
// checkpoints and changes of membership.
#include <QTemporaryDir>
#include <QTest>
#include <boost/json/parse.hpp>
#include <numeric>

#include "engine/algorithms/outer_optimizer.h"
#include "engine/data/sources/data_files.h"
#include "engine/estimate/predict.h"
#include "engine/preview/step_preview.h"
#include "engine/results/predicted_report.h"
#include "engine/training/checkpoint/resume.h"
#include "tests/support/runs/coordinated.h"
#include "tests/support/runs/traced_run.h"
#include "tests/support/test_main.h"

namespace tst_local_sgd {

using namespace rondo;
using namespace rondo::test;

namespace {

/// Each epoch ends with a batch that the workers share unequally.
RunSpec localSpec(LocalSgdAlgorithm algorithm, std::int64_t steps = 23, RunOn runOn = RunOn::Virtual) {
    RunSpec spec = smooth(smallSpec(runOn, 4, 8));
    spec.data = DigitsData{294, 100};
    spec.algorithm = algorithm;
    spec.stop = {.steps = steps};
    return spec;
}

RunSpec dilocoSpec(std::int64_t steps = 23, RunOn runOn = RunOn::Virtual) {
    RunSpec spec = localSpec({5, OuterNesterov{}}, steps, runOn);
    spec.optimizer = AdamOptimizer{};
    return spec;
}

RunSpec shapeOnly(RunSpec spec) {
    spec.weights = {.modelled = true, .megabytes = 1};
    return spec;
}

TrainingResult trainWith(const RunSpec& spec, const TrainingOptions& options) {
    RunControl control(static_cast<int>(spec.workers), spec.runOn == RunOn::Virtual);
    NullSink sink;
    return runTraining(spec, control, sink, options);
}

std::shared_ptr<const Checkpoint> checkpointOf(const RunSpec& spec) {
    const QTemporaryDir folder;
    TrainingOptions options{.source = dataOnce};
    options.checkpoints.file = folder.filePath("saved").toStdString();
    if (ranksAreProcesses(spec))
        Coordinated(spec).train(options);
    else
        trainWith(spec, options);
    return std::make_shared<const Checkpoint>(readCheckpoint(options.checkpoints.file).value());
}

/// The workers agree exactly, so their distance is only the rounding error of its sums.
bool endsInAgreement(const Report& report) {
    return report.history.back().consensusDistance.value() < 1e-5;
}

}  // namespace

class TestLocalSgd : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void constantDelta_movesTheWeightsAsInThePaper() {
        const ModelPlan model = resolveRun(dilocoSpec()).model();
        OuterOptimizer outer({1, OuterNesterov{}}, model);
        std::vector<float> weights(static_cast<std::size_t>(model.parameters()));
        outer.begin(weights, Step{0});
        for (const double expected : {1.33, 1.897, 2.4073}) {
            const float before = weights.back();
            for (float& weight : weights) weight -= 1;
            outer.delta(weights);
            outer.update(1, weights);
            compareClosely(before - weights.back(), expected, 1e-6, "movement");
        }
    }

    void outerRateOfOne_averagesTheWeights() {
        const TrainingResult synchronised = train(localSpec({7}, 7)), apartStill = train(localSpec({8}, 7));
        QCOMPARE(apartStill.report.traffic.payloadBytes, 0);
        QVERIFY(*apartStill.report.history.back().consensusDistance > 0.01);
        QVERIFY(endsInAgreement(synchronised.report));
        QVERIFY(apart(synchronised.weights, apartStill.weights) < 1e-6);
    }

    void periodOfOne_isDataParallelism() {
        RunSpec unequal = localSpec({1}), same = localSpec({1});
        unequal.split = DirichletSplit{0.5};
        unequal.quantitySkew = 1;
        same.split = SameSplit{};
        for (RunSpec spec : {localSpec({1}), unequal, same}) {
            const TrainingResult local = train(spec);
            spec.algorithm = AllReduceAlgorithm{};
            const TrainingResult plain = train(spec);
            compareRuns(local, plain);
            QCOMPARE(local.report.traffic, plain.report.traffic);
        }
    }

    void runningStatistics_areAveragedByEveryOuterOptimiser() {
        RunSpec spec = localSpec({3, OuterNesterov{}}, 3);
        spec.model = LenetModel{.norm = Norm::Batch};
        spec.evaluateEvery = 0;
        QVERIFY(validate(spec).empty());
        const TrainingResult diloco = train(spec);
        spec.algorithm = LocalSgdAlgorithm{3};
        const TrainingResult averaged = train(spec);
        const RunningStatistics statistics(diloco.model);
        QVERIFY(statistics.size() > 0 && diloco.weights != averaged.weights);
        QCOMPARE(statistics.gather(diloco.weights), statistics.gather(averaged.weights));
    }

    void everyWayOfRunning_givesTheSameWeights() {
        const TrainingResult& simulated = trainOnce(dilocoSpec());
        for (const TrainingResult& other :
             {train(dilocoSpec(23, RunOn::Threads)), Coordinated(dilocoSpec(23, RunOn::Processes)).train()}) {
            QCOMPARE(other.report.error, std::string());
            QVERIFY(apart(other.weights, simulated.weights) < 1e-6);
            QCOMPARE(other.report.traffic.payloadBytes, simulated.report.traffic.payloadBytes);
        }
    }

    void trafficAndRounds_countSynchronisations() {
        RunSpec spec = shapeOnly(localSpec({1}));
        const std::int64_t ofOne = train(spec).report.traffic.payloadBytes / 23;
        spec.algorithm = LocalSgdAlgorithm{5};
        const Report report = train(spec).report;
        QCOMPARE(report.rounds, 4);
        QCOMPARE(report.traffic.payloadBytes, 4 * ofOne);
        for (const HistoryEntry& entry : report.history) QCOMPARE(entry.round, entry.step / 5);
        spec.stop = {.rounds = 3};
        QCOMPARE(train(spec).report.steps, 15);
    }

    void prediction_matchesTheSimulation_data() {
        QTest::addColumn<int>("period");
        QTest::addColumn<bool>("unequal");
        for (const int period : {1, 5, 100, 500})
            for (const bool unequal : {false, true})
                QTest::addRow("H=%d unequal=%d", period, unequal) << period << unequal;
    }
    void prediction_matchesTheSimulation() {
        QFETCH(int, period);
        QFETCH(bool, unequal);
        RunSpec spec = shapeOnly(localSpec({period}, 233));
        if (unequal) spec.cluster.overrides = {{.worker = 1, .speed = 0.5}, {.worker = 2, .gbitPerS = 0.2}};
        const Report report = train(spec).report;
        const boost::json::value predicted = toJson(predict(spec));
        QCOMPARE(predicted.at_pointer("/traffic/payload_bytes").as_int64(), report.traffic.payloadBytes);
        QCOMPARE(predicted.at_pointer("/traffic/messages").as_int64(), report.traffic.messages);
        const double tolerance = unequal ? 0.05 : 1e-3;
        compareClosely(predicted.at("seconds").as_double(), report.seconds, tolerance, "seconds");
        const Report quick = predictReport(resolveRun(spec))->report;
        QCOMPARE(quick.traffic, report.traffic);
        compareClosely(quick.seconds, report.seconds, 0.05, "seconds of the predicted report");
    }

    void longerPeriod_removesTheNetworkBottleneck() {
        RunSpec spec = shapeOnly(localSpec({2}, 400));
        spec.evaluateEvery = 0;
        spec.cluster.times = {.forwardMs = 1};
        QCOMPARE(train(spec).report.bottleneck.kind, BottleneckKind::Link);
        QCOMPARE(previewVerdict(resolveRun(spec)).bottleneck.kind, BottleneckKind::Link);
        spec.algorithm = LocalSgdAlgorithm{200};
        QCOMPARE(train(spec).report.bottleneck.kind, BottleneckKind::None);
        QCOMPARE(previewVerdict(resolveRun(spec)).bottleneck.kind, BottleneckKind::None);
    }

    void projectedWeights_driftApartAndSnapBack() {
        RunSpec spec = localSpec({10}, 20);
        spec.evaluateEvery = 0;
        std::map<int, float> widest;
        for (const WeightsProjected& event : eventsOfKind<WeightsProjected>(TracedRun(spec).events))
            widest[event.step] = std::ranges::max(event.positions);
        QVERIFY(widest.at(19) > widest.at(13) && widest.at(13) > 1e-3);
        QVERIFY(widest.at(10) < 1e-6 && widest.at(20) < 1e-6);
    }

    void checkpointWithinAPeriod_resumesToTheBit() {
        const Report& whole = trainOnce(dilocoSpec()).report;
        for (const std::int64_t border : {3, 10, 12}) {
            const Report resumed =
                trainWith(dilocoSpec(), {.source = dataOnce, .resume = checkpointOf(dilocoSpec(border))})
                    .report;
            QCOMPARE(resumed.weightsSha256, whole.weightsSha256);
            QCOMPARE(resumed.seconds, whole.seconds);
            QCOMPARE(resumed.rounds, whole.rounds);
            QCOMPARE(resumed.traffic, whole.traffic);
        }
        const auto remote = checkpointOf(dilocoSpec(12, RunOn::Processes));
        QCOMPARE(Coordinated(dilocoSpec(23, RunOn::Processes)).train({.resume = remote}).report.weightsSha256,
                 whole.weightsSha256);
    }

    void changedPeriod_keepsTheCountOfRounds() {
        const auto checkpoint = checkpointOf(dilocoSpec(12));
        RunSpec spec = dilocoSpec(18);
        spec.algorithm = LocalSgdAlgorithm{2};
        const Report report = trainWith(spec, {.source = dataOnce, .resume = checkpoint}).report;
        QCOMPARE(report.rounds, 2 + 3);
        QVERIFY(endsInAgreement(report));
        spec.stop = {.rounds = 9};
        QCOMPARE(resumeProblems(*checkpoint, spec).at(0).where, std::string("stop.rounds"));
    }

    void stateWithoutSharedWeights_isRefused() {
        RankState state = checkpointOf(dilocoSpec(7))->states.of(Rank{1});
        std::erase_if(state.floats, [](const auto& entry) { return entry.first == "outer.shared"; });
        const auto outer = makeOuterOptimizer(dilocoSpec(), resolveRun(dilocoSpec()).model());
        QVERIFY_THROWS_EXCEPTION(BadInput, outer->restore(state));
    }

    void changedMembership_leavesAllWithTheSameSharedWeights_data() {
        QTest::addColumn<QString>("change");
        for (const char* change : {"fault", "lost", "joins", "behind"}) QTest::newRow(change) << change;
    }
    void changedMembership_leavesAllWithTheSameSharedWeights() {
        QFETCH(QString, change);
        RunSpec spec = dilocoSpec(40, RunOn::Processes);
        spec.evaluateEvery = change == "behind" ? 5 : 8;
        if (change == "fault") spec.faults = {{.kind = FaultKind::Kill, .worker = 1, .atStep = 6}};
        Coordinated run(spec);
        if (change == "joins")
            afterFirstEvaluation(run, [&] { run.inbox.post({run.pool.add(), MemberJoined{}}); });
        if (change == "lost") afterFirstEvaluation(run, [&] { run.pool.kill(run.pool.workers()[1]); });
        // The all-reduce fails in its last ring step, which some workers have already finished.
        std::atomic<int> sent = 0;
        if (change == "behind")
            run.pool.onSent = [&](const Parcel& parcel) {
                if (parcel.traffic == Traffic::Data && ++sent == 2 * 24) throw std::runtime_error("broken");
            };
        const Report report = run.train().report;
        QCOMPARE(report.error, std::string());
        QCOMPARE(report.steps, 40);
        QCOMPARE(run.sink.worlds.back().workers, change == "joins" ? 5 : 3);
        QVERIFY(endsInAgreement(report));
    }

    /// The survivors have made the step whose all-reduce fails, and must not make it again.
    void aLostWorker_makesNoLocalStepCountTwice() {
        RunSpec spec = dilocoSpec(6, RunOn::Processes);
        spec.batch = 98;  // three workers cover all samples, so their number has no effect
        spec.optimizer = SgdOptimizer{};
        spec.algorithm = LocalSgdAlgorithm{.period = 1};
        const double undisturbed = *Coordinated(spec).train().report.updateL2;
        spec.faults = {{.kind = FaultKind::Kill, .worker = 1, .atStep = 3}};
        // That step lacks the lost worker's samples. A seventh step would add over 10%.
        QVERIFY(std::abs(*Coordinated(spec).train().report.updateL2 / undisturbed - 1) < 0.03);
    }

    void outerOptimiser_mayBeGivenByItsName() {
        const auto outerOf = [](const std::string& outer) {
            const auto spec = runSpecFrom(boost::json::parse(
                R"({"stop":{"steps":20},"algorithm":{"kind":"local_sgd","outer":)" + outer + "}}"));
            return spec ? std::optional(std::get<LocalSgdAlgorithm>(spec->algorithm).outer) : std::nullopt;
        };
        for (const char* text :
             {R"("average")", R"({"kind":"average"})", R"({"kind":"sgd","learning_rate":1})"})
            QVERIFY(outerOf(text) == OuterOptimizerSpec(OuterSgd{1, 0}));
        for (const char* text :
             {R"("nesterov")", R"({"kind":"nesterov","learning_rate":0.7,"momentum":0.9})"})
            QVERIFY(outerOf(text) == OuterOptimizerSpec(OuterNesterov{0.7, 0.9}));
        QVERIFY(!outerOf(R"("adam")"));
    }
};

RONDO_TEST(TestLocalSgd)

}  // namespace tst_local_sgd

#include "tst_local_sgd.moc"
