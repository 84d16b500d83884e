// Runs in which a small model learns from the answers of a trained one.
#include <QFile>
#include <QTemporaryDir>
#include <QTest>
#include <algorithm>

#include "engine/training/checkpoint/weights_file.h"
#include "tests/support/exhaustive.h"
#include "tests/support/runs/coordinated.h"
#include "tests/support/runs/every_algorithm.h"
#include "tests/support/test_main.h"

namespace tst_distill {

using namespace rondo;
using namespace rondo::test;

namespace {

RunSpec specOf(const Choice& choice) {
    RunSpec spec = smallSpec(RunOn::Threads, choice.workers, 8);
    spec.model = MlpModel{{22, 20, 18}};
    spec.optimizer = SgdOptimizer{0.05, 0, 0};
    spec.algorithm = choice.algorithm;
    spec.stop = {.steps = 6};
    if (clientsOf(spec)) spec.stop = {.rounds = 3};
    spec.evaluateEvery = 0;
    return spec;
}

TrainingResult trainWith(const RunSpec& spec, const TrainingOptions& options) {
    RunControl control(static_cast<int>(spec.workers), spec.runOn == RunOn::Virtual);
    NullSink sink;
    return runTraining(spec, control, sink, options);
}

}  // namespace

class TestDistill final : public QObject {
    Q_OBJECT
    QTemporaryDir folder_;
    std::string at(const char* name) const { return folder_.filePath(name).toStdString(); }

    /// Some other model, trained a little on other samples.
    std::string teacher() {
        std::string file = at("teacher.safetensors");
        if (QFile::exists(QString::fromStdString(file))) return file;
        RunSpec spec = smallSpec(RunOn::Threads, 1, 20);
        spec.seed = 99;
        spec.algorithm = SingleAlgorithm{};
        spec.stop = {.steps = 60};
        const TrainingResult made = train(spec);
        [&] { QVERIFY(writeWeights(file, spec.model, made.model, made.weights).empty()); }();
        return file;
    }
    std::string refusalOf(const RunSpec& spec) {
        try {
            train(spec);
        } catch (const BadInput& bad) {
            return bad.what();
        }
        return "it ran";
    }

  private Q_SLOTS:
    void everyAlgorithm_learnsTheSameInEveryWayOfRunning_data() {
        QTest::addColumn<int>("choice");
        for (std::size_t i = 0; i < choices().size(); ++i)
            QTest::newRow(choices()[i].name) << static_cast<int>(i);
    }
    void everyAlgorithm_learnsTheSameInEveryWayOfRunning() {
        SKIP_UNLESS_SAMPLED(3);
        QFETCH(int, choice);
        RunSpec spec = smooth(specOf(choices()[static_cast<std::size_t>(choice)]));
        const TrainingResult alone = train(spec);
        spec.distill = {teacher(), 3, 0.7};
        const TrainingResult threads = train(spec);
        QCOMPARE(threads.report.error, std::string());
        QVERIFY2(apart(threads.weights, alone.weights) > 1e-3, "the answers count");
        if (cutsModel(spec) || std::holds_alternative<AllReduceAlgorithm>(spec.algorithm))
            QVERIFY2(apart(threads.weights, train(unsplit(spec)).weights) < 1e-5, "as one worker learns");
        spec.runOn = RunOn::Virtual;
        QCOMPARE(train(spec).report.weightsSha256, threads.report.weightsSha256);
        spec.runOn = RunOn::Processes;
        const TrainingResult elsewhere = Coordinated(spec).train();
        QCOMPARE(elsewhere.report.error, std::string());
        QCOMPARE(elsewhere.report.weightsSha256, threads.report.weightsSha256);
    }

    void labelsAlone_areTheSameAsNoTeacher() {
        RunSpec spec = specOf(choices()[1]);
        const std::string alone = train(spec).report.weightsSha256;
        spec.distill = {teacher(), 4, 0};
        QCOMPARE(train(spec).report.weightsSha256, alone);
    }

    void checkpoint_goesOnWithTheTeacherOrWithout() {
        RunSpec spec = specOf(choices()[1]);
        spec.distill = {teacher(), 3, 0.7};
        const std::string whole = train(spec).report.weightsSha256;
        RunSpec half = spec;
        half.stop.steps = 3;
        trainWith(half, {.checkpoints = {at("half.safetensors")}});
        auto read = readCheckpoint(at("half.safetensors"));
        QVERIFY2(read.ok(), read ? "" : read.error().c_str());
        const auto checkpoint = std::make_shared<const Checkpoint>(std::move(*read));
        QCOMPARE(trainWith(spec, {.resume = checkpoint}).report.weightsSha256, whole);
        spec.distill = {};
        const Report without = trainWith(spec, {.resume = checkpoint}).report;
        QCOMPARE(without.status, RunState::Finished);
        QVERIFY(without.weightsSha256 != whole);
        // A checkpoint holds a model, so it can teach, too.
        spec.distill.from = at("half.safetensors");
        QCOMPARE(train(spec).report.status, RunState::Finished);
    }

    void wrongTeacher_isNamedWithWhatIsAllowed_data() {
        QTest::addColumn<QString>("kind");
        QTest::addColumn<QString>("says");
        const auto row = [](const char* kind, const char* says) { QTest::newRow(kind) << kind << says; };
        row("no file", "nowhere.safetensors: no such file");
        row("settings", "not a .safetensors file");
        row("another program's", "does not describe its model");
        row("two classes", "with 2 classes, but this run has samples of 1×28×28 with 10 classes");
        row("points", "samples of 2 with 10 classes, but");
        row("least squares", "least_squares");
        row("infinite", "finite");
    }
    void wrongTeacher_isNamedWithWhatIsAllowed() {
        QFETCH(QString, kind);
        QFETCH(QString, says);
        RunSpec spec = specOf(choices()[0]);
        spec.distill.from = at("wrong.safetensors");
        const auto write = [&](const ModelSpec& model, const SampleShape& input, float weight) {
            const ModelPlan plan = planModel(model, input);
            const std::vector<float> weights(static_cast<std::size_t>(plan.parameters()), weight);
            QVERIFY(writeWeights(spec.distill.from, model, plan, weights).empty());
        };
        const SampleShape digits{{1, 28, 28}, 10};
        const auto put = [&](const QByteArray& bytes) {
            QFile file(QString::fromStdString(spec.distill.from));
            QVERIFY(file.open(QIODevice::WriteOnly) && file.write(bytes) == bytes.size());
        };
        if (kind == "no file") spec.distill.from = at("nowhere.safetensors");
        if (kind == "settings") put("{\"name\": \"A run\"}");
        if (kind == "another program's") {
            const QByteArray header = R"({"w":{"dtype":"F32","shape":[1],"data_offsets":[0,4]}}      )";
            QByteArray length(8, '\0');
            length[0] = static_cast<char>(header.size());
            put(length + header + QByteArray(4, '\0'));
        }
        if (kind == "two classes") write(LogisticModel{}, {{1, 28, 28}, 2}, 0);
        if (kind == "points") write(LogisticModel{}, {{2}, 10}, 0);
        if (kind == "least squares") write(LeastSquaresModel{}, digits, 0);
        if (kind == "infinite") write(LogisticModel{}, digits, 3e38F);
        const std::string refusal = refusalOf(spec);
        QVERIFY2(refusal.starts_with("distill.teacher: " + spec.distill.from), refusal.c_str());
        QVERIFY2(refusal.find(says.toStdString()) != std::string::npos, refusal.c_str());
    }

    void machineWithOwnData_isLeftOutWithTheReason() {
        RunSpec spec = clientsSpec(FederatedAlgorithm{.clients = kTen}, RunOn::Processes);
        spec.distill.from = teacher();
        const auto own = std::make_shared<const Dataset>(loadDataset(DigitsData{50, 10}, 5));
        Coordinated run(spec, {own});
        QCOMPARE(run.train().report.status, RunState::Finished);
        QCOMPARE(run.sink.worlds.back().workers, 1);
        const std::string& why = run.sink.worlds.back().why;
        QVERIFY2(why.find("no teacher logits") != std::string::npos, why.c_str());
    }

    void settingsWithoutLogits_areRefusedBeforeTheRun() {
        RunSpec spec = specOf(choices()[1]);
        spec.distill.from = at("any.safetensors");
        const auto says = [&](const RunSpec& with, const char* words) {
            const std::string problems = textOf(validate(with));
            QVERIFY2(std::ranges::any_of(validate(with),
                                         [&](const Problem& problem) {
                                             return problem.where == "distill.teacher" &&
                                                    problem.what.find(words) != std::string::npos;
                                         }),
                     problems.c_str());
        };
        QCOMPARE(textOf(validate(spec)), std::string());
        RunSpec other = spec;
        other.model = LeastSquaresModel{};
        says(other, "least_squares");
        other = spec;
        other.data = SequencesData{};
        other.model = TransformerModel{};
        says(other, "data.kind sequences");
        other = spec;
        other.runOn = RunOn::Virtual;
        other.weights.modelled = true;
        says(other, "shape_only");
    }
};

RONDO_TEST(TestDistill)

}  // namespace tst_distill

#include "tst_distill.moc"
