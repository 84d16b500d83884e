#include <QDir>
#include <QTest>

#include "engine/algorithms/updates/client_choice.h"
#include "engine/data/sources/data_files.h"
#include "engine/settings/run_spec_json.h"
#include "engine/settings/validate.h"
#include "tests/support/places.h"
#include "tests/support/test_main.h"
#include "ui/run/settings/derived_settings.h"
#include "ui/views/curves/kept_runs.h"

namespace tst_baseline {

using namespace rondo;
using namespace rondo::ui;

class tst_baseline : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void everyPreset_hasABaselineThatRuns_data() {
        QTest::addColumn<QString>("file");
        const QDir runs(test::sourcePath("resources/runs"));
        for (const QString& file : runs.entryList({"*.json"}))
            if (file != "presets.json") QTest::newRow(qPrintable(file)) << runs.filePath(file);
    }
    void everyPreset_hasABaselineThatRuns() {
        QFETCH(QString, file);
        const auto spec = loadRunSpec(file.toStdString());
        QVERIFY(spec.ok());
        const RunSpec alone = baselineOf(resolveRun(*spec));
        QVERIFY2(validate(alone).empty(), textOf(validate(alone)).c_str());
        QVERIFY(isBaseline(alone));
        const ClientsSpec* clients = clientsOf(*spec);
        QCOMPARE(alone.batch, spec->batch * (clients ? chosenPerRound(*clients) : meshOf(*spec).data));
        QCOMPARE(alone.seed, spec->seed);
        QVERIFY(alone.data == spec->data && alone.model == spec->model && alone.optimizer == spec->optimizer);
    }

    // Sixty rounds of ten clients with eighty samples each, which they go through five times in tens.
    void roundsOfClients_becomeTheStepsOfEach() {
        RunSpec spec;
        spec.batch = 10;
        spec.algorithm = FederatedAlgorithm{.localEpochs = 5};
        spec.stop.rounds = 60;
        spec.evaluateEvery = 2;
        const RunSpec alone = baselineOf(resolveRun(spec));
        QCOMPARE(*alone.stop.steps, std::int64_t{60 * 5 * 8});
        QCOMPARE(alone.evaluateEvery, std::int64_t{2 * 5 * 8});
        QCOMPARE(alone.batch, std::int64_t{100});
    }

    void rounds_becomeSteps_data() {
        QTest::addColumn<int>("rounds");
        QTest::addColumn<int>("steps");
        QTest::addColumn<int>("then");
        QTest::newRow("rounds only") << 50 << 0 << 50;
        QTest::newRow("fewer rounds") << 50 << 80 << 50;
        QTest::newRow("fewer steps") << 50 << 30 << 30;
    }
    void rounds_becomeSteps() {
        QFETCH(int, rounds);
        QFETCH(int, steps);
        QFETCH(int, then);
        RunSpec spec;
        spec.stop.rounds = rounds;
        if (steps > 0) spec.stop.steps = steps;
        const RunSpec alone = baselineOf(resolveRun(spec));
        QVERIFY(!alone.stop.rounds);
        QCOMPARE(*alone.stop.steps, std::int64_t(then));
    }

    void typedInTimes_growWithTheBatch() {
        RunSpec spec;
        spec.runOn = RunOn::Virtual;
        spec.workers = 8;
        spec.cluster.times = {.forwardMs = 2, .backwardInputMs = 3, .updateMs = 1, .messageMs = 4};
        spec.cluster.overrides = {{.worker = 5, .speed = 0.25}};
        spec.faults = {FaultSpec{}};
        spec.stop.steps = 3;
        const RunSpec alone = baselineOf(resolveRun(spec));
        QCOMPARE(*alone.cluster.times.forwardMs, 16.0);
        QCOMPARE(*alone.cluster.times.backwardInputMs, 24.0);
        QVERIFY(!alone.cluster.times.backwardWeightMs);
        QCOMPARE(*alone.cluster.times.updateMs, 1.0);  // the number of weights is the same
        QVERIFY(!alone.cluster.times.messageMs);
        QVERIFY(alone.faults.empty());
        QVERIFY(validate(alone).empty());
    }

    void pipeline_keepsItsBatch_andDoesTheWorkOfAllStages() {
        RunSpec spec;
        spec.runOn = RunOn::Virtual;
        spec.workers = 3;
        spec.algorithm = PipelineAlgorithm{{.microBatches = 8}};
        spec.cluster.times = {.forwardMs = 2};
        const RunSpec alone = baselineOf(resolveRun(spec));
        QCOMPARE(alone.batch, spec.batch);
        QCOMPARE(*alone.cluster.times.forwardMs, 2.0 * 3 * 8);
    }

    void attackedParameterServer_hasAnHonestBaseline() {
        RunSpec spec;
        spec.algorithm = ParameterServerAlgorithm{};
        spec.attack = SignFlipAttack{};
        spec.defence = MedianDefence{};
        spec.stop.steps = 3;
        QVERIFY(validate(baselineOf(resolveRun(spec))).empty());
    }

    void difference_isNamedAsInTheForm_data() {
        QTest::addColumn<QString>("change");
        QTest::addColumn<QString>("words");
        QTest::newRow("nothing") << ""
                                 << "";
        QTest::newRow("name") << "name=Other"
                              << "";
        QTest::newRow("number") << "batch=64"
                                << "batch size 64";
        QTest::newRow("choice") << "algorithm.collective=tree"
                                << "tree";
        QTest::newRow("another kind") << "algorithm.kind=gossip"
                                      << "gossip (ring)";
        QTest::newRow("another kind, of some mode") << "algorithm.kind=parameter_server algorithm.mode=async"
                                                    << "async parameter server";
        QTest::newRow("optional") << "stop.epochs=3"
                                  << "3 epochs";
        QTest::newRow("several") << "batch=64 seed=2"
                                 << "seed 2, batch size 64";
        QTest::newRow("many") << "batch=64 seed=2 workers=3 evaluate_every=7"
                              << "seed 2, 3 workers, batch size 64, …";
    }
    void difference_isNamedAsInTheForm() {
        QFETCH(QString, change);
        QFETCH(QString, words);
        RunSpec usual;
        usual.stop.steps = 100;
        auto json = toJson(usual);
        for (const QString& one : change.split(' ', Qt::SkipEmptyParts)) {
            auto changed = withAssignment(json, one.toStdString());
            QVERIFY(changed.ok());
            json = *changed;
        }
        const auto spec = runSpecFrom(json);
        QVERIFY(spec.ok());
        QCOMPARE(differenceWords(*spec, usual), words);
    }
};

RONDO_TEST(tst_baseline)

}  // namespace tst_baseline

#include "tst_baseline.moc"
