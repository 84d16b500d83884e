// Pipelines that flush: the weights of the model in one piece, the bubble and activations of their schedule.
#include <QRegularExpression>
#include <QTest>
#include <random>

#include "engine/algorithms/pipeline/schedule_check.h"
#include "engine/algorithms/pipeline/schedule_edits.h"
#include "engine/algorithms/pipeline/stage_plan.h"
#include "engine/data/sources/data_files.h"
#include "engine/estimate/predict.h"
#include "engine/preview/step_preview.h"
#include "tests/support/exhaustive.h"
#include "tests/support/runs/small_runs.h"
#include "tests/support/test_main.h"

namespace tst_pipeline {

using namespace rondo;
using namespace rondo::test;

namespace {

constexpr std::array kFlushing{
    ScheduleChoice::Vanilla, ScheduleChoice::GPipe, ScheduleChoice::OneFOneB, ScheduleChoice::Interleaved,
    ScheduleChoice::ZbH1,    ScheduleChoice::ZbH2,  ScheduleChoice::ZbV,      ScheduleChoice::DualPipeV};

const char* nameOf(ScheduleChoice choice) {
    return rondo::nameOf(static_cast<ScheduleKind>(choice)).data();
}

/// Times of the zero-bubble paper's table 9 (8 stages, 24 micro-batches).
RunSpec typedIn(ScheduleChoice schedule, std::int64_t stages, std::int64_t microBatches, std::int64_t steps,
                double messageMs) {
    RunSpec spec = pipelineSpec(RunOn::Virtual, schedule, stages);
    spec.model = MlpModel{std::vector<std::int64_t>(static_cast<std::size_t>(2 * stages - 1), 16)};
    stagesIn(spec).microBatches = microBatches;
    spec.batch = microBatches;
    spec.cluster.times = {
        .forwardMs = 29.718, .backwardInputMs = 29.444, .backwardWeightMs = 19.927, .messageMs = messageMs};
    spec.stop = {.steps = steps};
    spec.evaluateEvery = 0;
    return spec;
}

double playedBubble(ScheduleChoice schedule, int stages, int microBatches, double messageMs) {
    const int chunks = schedule == ScheduleChoice::Interleaved ? 2 : 1;
    return playSchedule(*makeSchedule(static_cast<ScheduleKind>(schedule), stages, microBatches, chunks),
                        PassTimes{29.718, 29.444, 19.927, messageMs})
        ->bubbleRate;
}

/// GPipe after random moves, of which those that deadlock are taken back.
PipelineSchedule drawnOrder(std::mt19937& random) {
    const auto below = [&random](std::size_t count) { return random() % count; };
    const auto stages = static_cast<int>(2 + below(3));
    PipelineSchedule order = *makeSchedule(ScheduleKind::GPipe, stages, 2 << below(3));
    order = withSplitBackward(order, below(2) == 0);
    for (int tries = 0; tries < 400; ++tries) {
        const std::size_t passes = order.stages.front().size(), from = below(passes), to = below(passes);
        const auto stage = static_cast<int>(below(order.stages.size()));
        const PipelineSchedule moved = withMovedPass(order, stage, from, to);
        if (!findDeadlock(moved, ownNotation(moved))) order = moved;
    }
    return order;
}

}  // namespace

class TestPipeline : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void everyFlushingSchedule_endsWithTheWeightsOfTheWholeModel_data() {
        QTest::addColumn<ScheduleChoice>("schedule");
        QTest::addColumn<RunOn>("runOn");
        QTest::addColumn<bool>("recompute");
        for (const ScheduleChoice schedule : kFlushing)
            for (const RunOn runOn : {RunOn::Threads, RunOn::Virtual})
                for (const bool recompute : {false, true})
                    QTest::addRow("%s %s%s", nameOf(schedule),
                                  runOn == RunOn::Threads ? "threads" : "virtual",
                                  recompute ? " recompute" : "")
                        << schedule << runOn << recompute;
    }
    void everyFlushingSchedule_endsWithTheWeightsOfTheWholeModel() {
        SKIP_UNLESS_SAMPLED(5);
        QFETCH(ScheduleChoice, schedule);
        QFETCH(RunOn, runOn);
        QFETCH(bool, recompute);
        RunSpec spec = pipelineSpec(runOn, schedule);
        stagesIn(spec).recompute = recompute;
        compareWeights(trainSmooth(spec), trainSmoothOnce(unsplit(spec)), 1e-6);
    }

    void interleaved_withARemainder_endsWithTheWeightsOfTheWholeModel() {
        for (const auto& [runOn, microBatches] : {std::pair{RunOn::Virtual, 3}, {RunOn::Threads, 9}}) {
            RunSpec spec = pipelineSpec(runOn, ScheduleChoice::Interleaved);
            spec.batch = 18;
            stagesIn(spec).microBatches = microBatches;
            compareWeights(trainSmooth(spec), trainSmoothOnce(unsplit(spec)), 1e-6);
        }
    }

    void convolutions_endWithTheWeightsOfTheWholeModel() {
        RunSpec spec = pipelineSpec(RunOn::Virtual, ScheduleChoice::ZbH1, 3);
        spec.model = LenetModel{};
        spec.optimizer = SgdOptimizer{0.2, 0, 0};
        compareWeights(trainSmooth(spec), trainSmooth(unsplit(spec)), 1e-6);
    }

    void lastSmallerBatch_isDividedIntoMicroBatches_data() {
        QTest::addColumn<std::int64_t>("train");
        QTest::newRow("300 = 9·32 + 12") << std::int64_t{300};
        QTest::newRow("99 = 3·32 + 3, fewer than micro-batches") << std::int64_t{99};
    }
    void lastSmallerBatch_isDividedIntoMicroBatches() {
        QFETCH(std::int64_t, train);
        RunSpec spec = pipelineSpec(RunOn::Virtual, ScheduleChoice::OneFOneB);
        spec.data = DigitsData{train, 100};
        spec.stop = {.epochs = 6};
        compareWeights(rondo::test::trainSmooth(spec), rondo::test::trainSmooth(unsplit(spec)), 1e-6);
    }

    void handWrittenOrder_trains() {
        RunSpec spec = pipelineSpec(RunOn::Threads, ScheduleChoice::Hand, 2);
        stagesIn(spec).microBatches = 2;
        stagesIn(spec).order = "F0 F1 B0 B1 W1 W0 / F0 BW0 F1 BW1";
        compareWeights(trainSmooth(spec), trainSmooth(unsplit(spec)), 1e-6);
    }

    void ordersFromRandomMoves_trainToTheWeightsOfGPipe_inTheirPredictedTime_data() {
        QTest::addColumn<unsigned>("seed");
        for (unsigned seed = 1; seed <= 48; ++seed) QTest::addRow("seed %u", seed) << seed;
    }
    void ordersFromRandomMoves_trainToTheWeightsOfGPipe_inTheirPredictedTime() {
        SKIP_UNLESS_SAMPLED(8);
        QFETCH(unsigned, seed);
        std::mt19937 random(seed);
        const PipelineSchedule order = drawnOrder(random);
        RunSpec spec = withOrder(pipelineSpec(RunOn::Virtual, ScheduleChoice::GPipe), order);
        stagesIn(spec).recompute = random() % 3 == 0;
        const TrainingResult gpipe = trainSmooth(withSchedule(spec, ScheduleChoice::GPipe));
        const TrainingResult simulated = trainSmooth(spec);
        compareWeights(simulated, gpipe, 1e-6);
        const double predicted = previewPrediction(resolveRun(spec)).seconds.value();
        QVERIFY2(std::abs(simulated.report.seconds / predicted - 1) < 0.01, stagesIn(spec).order.c_str());
        spec.runOn = RunOn::Threads;
        compareWeights(trainSmooth(spec), gpipe, 1e-6);
    }

    void importedOrder_trainsWhereverItsPartsAre() {
        // The input is on rank 1, and parts 1 and 2 are neighbours on rank 0.
        RunSpec spec = pipelineSpec(RunOn::Threads, ScheduleChoice::Hand, 2);
        stagesIn(spec).microBatches = 2;
        stagesIn(spec).order =
            "1F0,2F0,1F1,(2F1;2B0)OVERLAP_F_B,1I0,2B1,1B1,1W0\n0F0,0F1,3F0,3B0,3F1,3B1,0B0,0B1";
        const TrainingResult result = trainSmooth(spec);
        compareWeights(result, trainSmoothOnce(unsplit(spec)), 1e-6);
        QCOMPARE(messagesOf(result.report), 20 * 2 * 4);
    }

    void vSchedules_trainWithReplicasTensorRanksOrOneStage() {
        SKIP_UNLESS_EXHAUSTIVE();
        for (const ScheduleChoice schedule : {ScheduleChoice::ZbV, ScheduleChoice::DualPipeV}) {
            RunSpec spec = pipelineSpec(RunOn::Virtual, schedule, 1);
            const TrainingResult alone = trainSmooth(spec);
            compareWeights(alone, trainSmoothOnce(unsplit(spec)), 1e-6);
            QCOMPARE(messagesOf(alone.report), 0);
            spec.algorithm = hybridOf(2, 2, 2, schedule);
            spec.model = MlpModel{std::vector<std::int64_t>(7, 16)};
            spec.workers = 8;
            spec.batch = 16;
            compareWeights(trainSmooth(spec), trainSmoothOnce(unsplit(spec)), 1e-6);
        }
    }

    void vSchedules_freezeLayersOnEitherSideOfTheTurn() {
        for (const std::int64_t frozen : sample(std::vector{3, 4, 6}, 3)) {
            RunSpec spec = pipelineSpec(RunOn::Virtual, ScheduleChoice::OneFOneB, 2);
            stagesIn(spec).cut = CutBy::Layers;
            stagesIn(spec).freezeLayers = frozen;
            stagesIn(spec).freezeAfter = 5;
            const TrainingResult expected = trainSmooth(spec);
            for (const ScheduleChoice schedule : {ScheduleChoice::ZbV, ScheduleChoice::DualPipeV}) {
                stagesIn(spec).schedule = schedule;
                const TrainingResult result = trainSmooth(spec);
                compareWeights(result, expected, 1e-6);
                QCOMPARE(result.report.predicted.at("traffic").at("messages").as_int64(),
                         messagesOf(result.report));
            }
        }
    }

    void bubble_equalsThatOfTheSchedule_data() {
        QTest::addColumn<ScheduleChoice>("schedule");
        QTest::addColumn<std::int64_t>("steps");
        for (const ScheduleChoice schedule : kFlushing)
            for (const std::int64_t steps : {1, 4})
                QTest::addRow("%s steps=%d", nameOf(schedule), int(steps)) << schedule << steps;
    }
    void bubble_equalsThatOfTheSchedule() {
        SKIP_UNLESS_SAMPLED(2);
        QFETCH(ScheduleChoice, schedule);
        QFETCH(std::int64_t, steps);
        const Report report = train(typedIn(schedule, 8, 24, steps, 0.527)).report;
        QCOMPARE(report.error, std::string());
        const double bubble = *report.stages->bubbleFraction;
        QVERIFY2(std::abs(bubble - playedBubble(schedule, 8, 24, 0.527)) < 1e-6,
                 qPrintable(QString("%1 against %2")
                                .arg(bubble, 0, 'g', 9)
                                .arg(playedBubble(schedule, 8, 24, 0.527), 0, 'g', 9)));
        compareClosely(bubble, report.predicted.at("bubble_fraction").as_double(), 1e-6, "predicted");
    }
    void bubbleOfGPipe_equalsTheTextbookFormula() {
        for (const int m : {4, 8, 16, 32}) {
            const Report report = train(typedIn(ScheduleChoice::GPipe, 4, m, 2, 0)).report;
            compareClosely(*report.stages->bubbleFraction, 3.0 / (m + 3), 1e-6, "bubble");
        }
    }

    void activations_equalThoseOfTheSchedule_data() {
        everyFlushingSchedule_endsWithTheWeightsOfTheWholeModel_data();
    }
    void activations_equalThoseOfTheSchedule() {
        SKIP_UNLESS_SAMPLED(3);
        QFETCH(ScheduleChoice, schedule);
        QFETCH(RunOn, runOn);
        QFETCH(bool, recompute);
        RunSpec spec = pipelineSpec(runOn, schedule);
        stagesIn(spec).recompute = recompute;
        spec.stop = {.steps = 2};
        auto made =
            *makeSchedule(static_cast<ScheduleKind>(schedule), 4, 8, static_cast<int>(stagesIn(spec).chunks));
        made.recompute = recompute;
        const Report report = train(spec).report;
        QCOMPARE(report.stages->peakActivations, made.peakActivations());
        QCOMPARE(report.stages->weightVersions, (std::vector<std::int64_t>(4, 1)));
    }

    void recompute_costsOneForwardMore() {
        RunSpec spec = typedIn(ScheduleChoice::GPipe, 4, 8, 3, 0);
        const double without = train(spec).report.seconds;
        stagesIn(spec).recompute = true;
        const Report report = train(spec).report;
        // The longest path has m + p − 1 = 11 forwards, and each is done once more.
        compareClosely(report.seconds - without, 3 * 0.029718 * (8 + 3), 1e-6, "more seconds");
        QCOMPARE(report.stages->peakActivations, (std::vector<double>(4, 1.0)));
    }

    void seconds_areAsPredicted_data() {
        QTest::addColumn<ScheduleChoice>("schedule");
        QTest::addColumn<CutBy>("cut");
        for (const ScheduleChoice schedule : kFlushing)
            for (const CutBy cut : {CutBy::Parameters, CutBy::Time, CutBy::Layers})
                QTest::addRow("%s cut=%d", nameOf(schedule), int(cut)) << schedule << cut;
    }
    void seconds_areAsPredicted() {
        SKIP_UNLESS_SAMPLED(7);
        QFETCH(ScheduleChoice, schedule);
        QFETCH(CutBy, cut);
        RunSpec spec = pipelineSpec(RunOn::Virtual, schedule);
        stagesIn(spec).cut = cut;
        spec.stop = {.steps = 30};
        spec.data = DigitsData{960, 100};
        spec.evaluateEvery = 0;
        spec.cluster.deviceGflops = 0.01;  // computing takes about as long as messages
        const Report report = train(spec).report;
        QVERIFY(report.predicted.contains("seconds"));
        compareClosely(report.seconds, report.predicted.at("seconds").as_double(), 1e-3, "seconds");
        QCOMPARE(report.predicted.at("traffic").at("messages").as_int64(),
                 std::accumulate(
                     report.links.begin(), report.links.end(), std::int64_t{0},
                     [](std::int64_t sum, const LinkReport& link) { return sum + link.traffic.messages; }));
        for (int rank = 0; rank < 4; ++rank) {
            std::int64_t sent = 0;
            for (const LinkReport& link : report.links)
                if (link.from.value == rank) sent += link.traffic.payloadBytes;
            QCOMPARE(
                report.predicted.at("traffic").at("per_rank").at(static_cast<std::size_t>(rank)).at("sent"),
                boost::json::value(sent));
        }
    }

    void bubbleWithASmallerBatch_isPredictedWhereTimesAreTypedIn() {
        RunSpec spec = pipelineSpec(RunOn::Virtual, ScheduleChoice::OneFOneB);  // 300 samples, batches of 32
        QVERIFY(!predict(spec).parts->bubbleFraction);
        spec.stop = {.steps = 9};
        QVERIFY(predict(spec).parts->bubbleFraction);
        spec.stop = {.steps = 20};
        spec.cluster.times = {.forwardMs = 2, .backwardInputMs = 3, .backwardWeightMs = 1, .messageMs = 0.5};
        compareClosely(*train(spec).report.stages->bubbleFraction, *predict(spec).parts->bubbleFraction, 1e-9,
                       "bubble");
    }

    void typedInUpdates_areMadeOnceAStage() {
        for (const ScheduleChoice schedule : kFlushing) {
            RunSpec spec = typedIn(schedule, 4, 8, 5, 0.5);
            spec.cluster.times.updateMs = 40;
            spec.data = DigitsData{800, 100};
            const Report report = train(spec).report;
            compareClosely(report.seconds, report.predicted.at("seconds").as_double(), 1e-6,
                           nameOf(schedule));
        }
    }

    void recompute_keepsMoreInputsAndFewerActivations() {
        RunSpec spec = pipelineSpec(RunOn::Virtual, ScheduleChoice::GPipe);
        stagesIn(spec).cut = CutBy::Layers;
        const auto bytes = [&](std::size_t stage) {
            return predict(spec).memory->perRank[stage].activations;
        };
        // Layers 784-24-23 in stage 0, 23-22-21 in stage 1; 8 micro-batches of 4 samples. Each layer keeps
        // its input. While one micro-batch is recomputed, the seven others keep only the stage's input.
        const std::int64_t first = 784 + 24, second = 23 + 22;
        QCOMPARE(bytes(0), std::int64_t{8 * 4 * 4} * first);
        QCOMPARE(bytes(1), std::int64_t{8 * 4 * 4} * second);
        stagesIn(spec).recompute = true;
        QCOMPARE(bytes(0), (first + std::int64_t{7} * 784) * 4 * 4);
        QCOMPARE(bytes(1), (second + std::int64_t{7} * 23) * 4 * 4);
    }

    void modelledWeights_takeTheSameTimeAndBytes() {
        for (const ScheduleChoice schedule : sample(std::vector(std::from_range, kFlushing), 100)) {
            RunSpec spec = pipelineSpec(RunOn::Virtual, schedule);
            spec.evaluateEvery = 0;
            const Report real = train(spec).report;
            spec.weights.modelled = true;
            const Report modelled = train(spec).report;
            QCOMPARE(modelled.error, std::string());
            QCOMPARE(modelled.seconds, real.seconds);
            QCOMPARE(modelled.links.size(), real.links.size());
            for (std::size_t i = 0; i < real.links.size(); ++i)
                QCOMPARE(modelled.links[i].traffic.payloadBytes, real.links[i].traffic.payloadBytes);
            QCOMPARE(modelled.stages->bubbleFraction, real.stages->bubbleFraction);
        }
    }

    void virtualRun_isRepeatableToTheBit() {
        const RunSpec spec = pipelineSpec(RunOn::Virtual, ScheduleChoice::ZbH2);
        const TrainingResult a = train(spec), b = train(spec);
        QCOMPARE(a.report.weightsSha256, b.report.weightsSha256);
        QCOMPARE(a.report.seconds, b.report.seconds);
    }

    void frozenLayers_keepTheirWeights_andShortenTheSchedule() {
        for (const RunOn runOn : {RunOn::Virtual, RunOn::Threads}) {
            RunSpec spec = pipelineSpec(runOn, ScheduleChoice::OneFOneB);
            stagesIn(spec).cut = CutBy::Layers;  // two layers a stage
            stagesIn(spec).freezeLayers = 3;     // stage 0, and half of stage 1
            stagesIn(spec).freezeAfter = 5;
            spec.evaluateEvery = 0;
            const TrainingResult all = train(spec);
            QCOMPARE(all.report.error, std::string());
            spec.stop.steps = 5;
            const TrainingResult before = train(spec);
            const ModelPlan model = planModel(spec, inspectData(spec.data).shape);
            std::size_t frozen = 0;
            for (std::size_t layer = 0; layer < 3; ++layer)
                frozen += static_cast<std::size_t>(model.layers[layer].parameters());
            for (std::size_t i = 0; i < frozen; ++i) QCOMPARE(all.weights[i], before.weights[i]);
            double moved = 0;
            for (std::size_t i = frozen; i < all.weights.size(); ++i)
                moved += std::abs(static_cast<double>(all.weights[i]) - before.weights[i]);
            QVERIFY(moved > 0.1);
            if (runOn == RunOn::Virtual) QVERIFY(all.report.seconds / 20 < 0.9 * before.report.seconds / 5);
            // Another schedule of the same run ends with the same weights.
            RunSpec flush = spec;
            flush.stop.steps = 20;
            stagesIn(flush).schedule = ScheduleChoice::ZbH1;
            compareWeights(train(flush), all, 1e-5);
        }
    }

    void wrongInput_namesTheSettingAndWhatIsAllowed_data() {
        QTest::addColumn<RunSpec>("spec");
        QTest::addColumn<QString>("says");
        RunSpec spec = pipelineSpec(RunOn::Virtual, ScheduleChoice::OneFOneB);
        spec.workers = 9;
        QTest::newRow("more stages than layers") << spec << "workers: .*\\b9 .*at most 8";
        spec.workers = 4;
        stagesIn(spec).microBatches = 5;
        QTest::newRow("micro-batches that don't divide the batch")
            << spec << "algorithm.micro_batches: 5, .*divisor.* 32";
        spec = pipelineSpec(RunOn::Virtual, ScheduleChoice::Hand, 2);
        stagesIn(spec).microBatches = 2;
        stagesIn(spec).order = "F0 F1 BW0 BW1 / F0 BW1 F1 BW0";
        QTest::newRow("deadlock") << spec << "algorithm.order: .*BW1 .*waits for F1 .*stage 1";
        stagesIn(spec).order = "F0 F1 BW0 BW1 / F0 BW0 F1 BW1";
        stagesIn(spec).chunks = 2;
        QTest::newRow("chunks") << spec << "algorithm.chunks: 2 .* 1 chunk .*algorithm.order";
        stagesIn(spec).chunks = 1;
        stagesIn(spec).order = "F0 F1 BW0 BW1";
        QTest::newRow("stages") << spec << "algorithm.order: .*1 stage.* 2";
        spec = pipelineSpec(RunOn::Virtual, ScheduleChoice::OneFOneB);
        stagesIn(spec).cut = CutBy::Hand;
        stagesIn(spec).cutAt = {1, 1, 3};
        QTest::newRow("cut") << spec << "algorithm.split_points";
        spec = pipelineSpec(RunOn::Virtual, ScheduleChoice::OneFOneB);
        stagesIn(spec).freezeLayers = 8;
        QTest::newRow("all frozen") << spec << "algorithm.freeze_layers: 8, expected at most 7";
        spec = pipelineSpec(RunOn::Virtual, ScheduleChoice::PipeDream2bw);
        stagesIn(spec).microBatches = 2;
        QTest::newRow("2bw") << spec << "algorithm.micro_batches: .*2bw.*at least 4";
        spec = pipelineSpec(RunOn::Virtual, ScheduleChoice::OneFOneB);
        spec.algorithm = HybridAlgorithm{2, 2, 2, {}};
        QTest::newRow("mesh") << spec << "workers: 4, .*data.*pipeline.*tensor = 8";
    }
    void wrongInput_namesTheSettingAndWhatIsAllowed() {
        QFETCH(RunSpec, spec);
        QFETCH(QString, says);
        const QString problems = QString::fromStdString(textOf(validate(spec)));
        QVERIFY2(problems.contains(QRegularExpression(says)), qPrintable(problems));
    }
};

RONDO_TEST(TestPipeline)

}  // namespace tst_pipeline

#include "tst_pipeline.moc"
