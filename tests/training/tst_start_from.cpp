// Runs that begin with the weights of a file, and runs whose first layers are frozen.
#include <QTemporaryDir>
#include <QTest>

#include "engine/estimate/predict.h"
#include "engine/model/model_plan.h"
#include "engine/training/checkpoint/weights_file.h"
#include "tests/support/exhaustive.h"
#include "tests/support/runs/coordinated.h"
#include "tests/support/runs/every_algorithm.h"
#include "tests/support/test_main.h"

namespace tst_start_from {

using namespace rondo;
using namespace rondo::test;

namespace {

RunSpec specOf(const Choice& choice) {
    RunSpec spec = smallSpec(RunOn::Threads, choice.workers, 8);
    spec.model = MlpModel{{22, 20, 18}};
    spec.optimizer = SgdOptimizer{0.1, 0, 0.001};
    spec.algorithm = choice.algorithm;
    spec.stop = {.steps = 6};
    if (clientsOf(spec)) spec.stop = {.rounds = 3};
    spec.evaluateEvery = 0;
    return spec;
}

}  // namespace

class TestStartFrom final : public QObject {
    Q_OBJECT
    QTemporaryDir folder_;
    std::string at(const char* name) const { return folder_.filePath(name).toStdString(); }

    /// Weights that no seed of these tests makes.
    std::vector<float> startIn(const std::string& file, const ModelSpec& model) {
        RunSpec other = specOf(choices().front());
        other.model = model;
        other.seed = 99;
        const TrainingResult made = train(other);
        [&] { QVERIFY(writeWeights(file, model, made.model, made.weights).empty()); }();
        return made.weights;
    }
    static void addChoices() {
        QTest::addColumn<int>("choice");
        for (std::size_t i = 0; i < choices().size(); ++i)
            QTest::newRow(choices()[i].name) << static_cast<int>(i);
    }
    static std::vector<float> firstLayers(const TrainingResult& result, int layers) {
        std::int64_t floats = 0;
        for (int layer = 0; layer < layers; ++layer)
            floats += result.model.layers[static_cast<std::size_t>(layer)].parameters();
        return {result.weights.begin(), result.weights.begin() + floats};
    }

  private Q_SLOTS:
    void everyAlgorithm_beginsWithTheFilesWeights_data() { addChoices(); }
    void everyAlgorithm_beginsWithTheFilesWeights() {
        SKIP_UNLESS_SAMPLED(3);
        QFETCH(int, choice);
        RunSpec spec = specOf(choices()[static_cast<std::size_t>(choice)]);
        const std::vector<float> start = startIn(at("start.safetensors"), spec.model);
        spec.weights.startFrom = at("start.safetensors");
        spec.optimizer = SgdOptimizer{1e-12, 0, 0};
        const TrainingResult here = train(spec);
        QCOMPARE(here.report.error, std::string());
        QVERIFY2(apart(here.weights, start) < 1e-6, "the run hardly changes them");
        spec.optimizer = SgdOptimizer{0.1, 0, 0};
        const TrainingResult trained = train(spec);
        QVERIFY(*trained.report.updateL2 > 0.01);
        spec.runOn = RunOn::Processes;
        const TrainingResult elsewhere = Coordinated(spec).train();
        QCOMPARE(elsewhere.report.error, std::string());
        QCOMPARE(elsewhere.report.weightsSha256, trained.report.weightsSha256);
        QCOMPARE(*elsewhere.report.updateL2, *trained.report.updateL2);
    }

    void otherClasses_keepTheFirstLayersAndSaySo() {
        RunSpec spec = specOf(choices()[1]);
        const ModelPlan five = planModel(spec.model, {{1, 28, 28}, 5});
        const std::vector<float> start(static_cast<std::size_t>(five.parameters()), 0.01F);
        QVERIFY(writeWeights(at("five.safetensors"), spec.model, five, start).empty());
        spec.weights.startFrom = at("five.safetensors");
        spec.weights.frozen = 3;
        RunControl control(static_cast<int>(spec.workers), false);
        RunLog log;
        const TrainingResult result = runTraining(spec, control, log, {.source = dataOnce});
        for (const float weight : firstLayers(result, 3)) QCOMPARE(weight, 0.01F);
        QVERIFY(log.hasNotice("The last layer, fc4, is initialised randomly"));
        spec.runOn = RunOn::Processes;
        QCOMPARE(Coordinated(spec).train().report.weightsSha256, result.report.weightsSha256);
    }

    void nextWorld_goesOnWithTheFilesWeights() {
        for (const std::size_t choice : {1u, 2u})
            for (const bool atOnce : {false, true}) {
                RunSpec spec = specOf(choices()[choice]);
                spec.runOn = RunOn::Processes;
                spec.evaluateEvery = 2;
                const std::vector<float> start = startIn(at("start.safetensors"), spec.model);
                spec.weights.startFrom = at("start.safetensors");
                spec.weights.frozen = 2;
                spec.optimizer = SgdOptimizer{1e-12, 0, 0};
                Coordinated run(spec);
                const auto members = run.pool.workers();
                if (!atOnce) afterFirstEvaluation(run, [&] { run.pool.kill(members[2]); });
                if (atOnce)  // before any rank has its weights
                    run.pool.onCommand = [&, killed = false](MemberId, const RankCommand& order) mutable {
                        if (std::holds_alternative<BeginWorld>(order) && !std::exchange(killed, true))
                            run.pool.kill(members[2]);
                    };
                const TrainingResult result = run.train();
                QCOMPARE(result.report.error, std::string());
                QCOMPARE(run.sink.worlds.size(), std::size_t{2});
                QVERIFY2(apart(result.weights, start) < 1e-6, choices()[choice].name);
            }
    }

    void missingFile_endsTheRunBeforeItBegins() {
        RunSpec spec = specOf(choices()[1]);
        spec.weights.startFrom = at("nowhere.safetensors");
        try {
            train(spec);
            QFAIL("it began");
        } catch (const BadInput& bad) {
            QVERIFY2(QString(bad.what()).contains("nowhere.safetensors: no such file"), bad.what());
        }
    }

    void checkpoint_goesOnWithoutTheFile() {
        for (const std::size_t choice : {1u, 2u, 5u}) {
            RunSpec spec = specOf(choices()[choice]);
            startIn(at("gone.safetensors"), spec.model);
            spec.weights.startFrom = at("gone.safetensors");
            spec.weights.frozen = choice == 2 ? 1 : 0;
            const TrainingResult whole = train(spec);
            RunSpec half = spec;
            half.stop.steps = 3;
            const auto trainWith = [](const RunSpec& run, const TrainingOptions& options) {
                RunControl control(static_cast<int>(run.workers), false);
                NullSink sink;
                return runTraining(run, control, sink, options);
            };
            trainWith(half, {.checkpoints = {at("half.safetensors")}});
            QVERIFY(QFile::remove(folder_.filePath("gone.safetensors")));
            auto read = readCheckpoint(at("half.safetensors"));
            QVERIFY2(read.ok(), read ? "" : read.error().c_str());
            const auto checkpoint = std::make_shared<const Checkpoint>(std::move(*read));
            const TrainingResult resumed = trainWith(spec, {.resume = checkpoint});
            QCOMPARE(resumed.report.weightsSha256, whole.report.weightsSha256);
            QCOMPARE(*resumed.report.updateL2, *whole.report.updateL2);
            spec.runOn = RunOn::Processes;
            const TrainingResult elsewhere = Coordinated(spec).train({.resume = checkpoint});
            QCOMPARE(elsewhere.report.error, std::string());
            QCOMPARE(elsewhere.report.weightsSha256, whole.report.weightsSha256);
        }
    }

    void checkpoint_isAStartToo() {
        for (const std::size_t choice : {1u, 2u, 3u, 5u, 7u, 8u}) {
            RunSpec spec = specOf(choices()[choice]);
            RunControl control(static_cast<int>(spec.workers), false);
            NullSink sink;
            const TrainingResult first =
                runTraining(spec, control, sink, {.checkpoints = {at("whole.safetensors")}});
            spec.weights.startFrom = at("whole.safetensors");
            spec.optimizer = SgdOptimizer{1e-12, 0, 0};
            spec.algorithm = SingleAlgorithm{};
            spec.workers = 1;
            const TrainingResult next = train(spec);
            QVERIFY2(apart(next.weights, first.weights) < 1e-6, choices()[choice].name);
        }
    }

    void frozenLayers_stayAndOthersLearn_data() { addChoices(); }
    void frozenLayers_stayAndOthersLearn() {
        QFETCH(int, choice);
        RunSpec spec = specOf(choices()[static_cast<std::size_t>(choice)]);
        spec.weights.frozen = 2;
        RunSpec still = spec;
        still.optimizer = SgdOptimizer{1e-12, 0, 0};
        const TrainingResult start = train(still), here = train(spec);
        QCOMPARE(here.report.error, std::string());
        QCOMPARE(firstLayers(here, 2), firstLayers(start, 2));
        QVERIFY(*here.report.updateL2 > 0.01);
        spec.runOn = RunOn::Processes;
        const TrainingResult elsewhere = Coordinated(spec).train();
        QCOMPARE(elsewhere.report.error, std::string());
        QCOMPARE(elsewhere.report.weightsSha256, here.report.weightsSha256);
    }

    void frozenLayers_equalOneWorkerWithTheSame() {
        for (const std::size_t choice : {1u, 2u, 4u, 5u, 7u, 8u}) {
            RunSpec spec = specOf(choices()[choice]);
            spec.weights.frozen = 2;
            QVERIFY2(apart(train(spec).weights, train(unsplit(spec)).weights) < 1e-5, choices()[choice].name);
        }
    }

    void frozenLayers_costWhatTheoryPredicts_data() { addChoices(); }
    void frozenLayers_costWhatTheoryPredicts() {
        QFETCH(int, choice);
        RunSpec spec = specOf(choices()[static_cast<std::size_t>(choice)]);
        spec.runOn = RunOn::Virtual;
        spec.data = DigitsData{320, 100};
        spec.weights.frozen = 2;
        const TrainingResult frozen = train(spec);
        QCOMPARE(frozen.report.error, std::string());
        const Prediction theory = predict(spec);
        std::int64_t sent = 0;
        for (const LinkReport& link : frozen.report.links) sent += link.traffic.payloadBytes;
        if (!clientsOf(spec)) QCOMPARE(sent, theory.payloadPerStep() * frozen.report.steps);
        if (theory.seconds) compareClosely(frozen.report.seconds, *theory.seconds, 0.03, "seconds");
        spec.weights.frozen = 0;
        const TrainingResult whole = train(spec);
        std::int64_t before = 0;
        for (const LinkReport& link : whole.report.links) before += link.traffic.payloadBytes;
        QVERIFY2(frozen.report.seconds < whole.report.seconds, "less arithmetic");
        if (before > 0 && !cutsModel(spec)) QVERIFY2(sent < before / 5, "fc1 has most of the parameters");
    }

    void frozenLayers_leaveOneToLearn() {
        RunSpec spec = specOf(choices()[1]);
        spec.weights.frozen = 4;
        const Problems problems = validate(spec);
        QCOMPARE(problems.size(), std::size_t{1});
        QCOMPARE(QString::fromStdString(problems[0].text()),
                 "model.frozen: freezing 4 of the model's 4 layers leaves nothing to train; use at most 3");
    }

    void frozenNormalisation_keepsItsStatistics() {
        RunSpec spec = specOf(choices()[0]);
        spec.model = LenetModel{Norm::Batch};
        spec.optimizer = SgdOptimizer{0.1, 0, 0};
        spec.stop = {.steps = 3};
        spec.weights.frozen = 1;
        RunSpec shorter = spec;
        shorter.stop = {.steps = 1};
        QCOMPARE(firstLayers(train(spec), 1), firstLayers(train(shorter), 1));
    }
};

RONDO_TEST(TestStartFrom)

}  // namespace tst_start_from

#include "tst_start_from.moc"
