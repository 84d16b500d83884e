// The trials of a search, which skip the network, against the runs that they stand for.
#include <QTest>

#include "engine/estimate/predict.h"
#include "engine/studies/without_network.h"
#include "tests/support/runs/small_runs.h"
#include "tests/support/test_main.h"

namespace tst_without_network {

using namespace rondo;
using namespace rondo::test;

namespace {

RunSpec nineWorkersWith(const QString& changes) {
    RunSpec base = smooth(smallSpec(RunOn::Virtual, 9, 7));
    base.stop = {.steps = 12};
    boost::json::value settings = toStandardJson(base);
    for (const QString& one : changes.split(' '))
        settings = withAssignment(settings, one.toStdString()).value();
    return runSpecFrom(settings).value();
}

}  // namespace

class TestWithoutNetwork final : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void aTrial_learnsWhatItsRunLearns_data() {
        QTest::addColumn<QString>("changes");
        QTest::addColumn<int>("workers");
        for (const char* changes :
             {"seed=3", R"(stop={"epochs":2} optimizer.clip_norm=0.3 accumulation=2)",
              "algorithm.kind=parameter_server", "algorithm.kind=zero algorithm.stage=3 optimizer.kind=adam",
              "algorithm.kind=map_reduce",
              R"(model.layers=["linear\u002031","gelu","dropout\u00200.3"] data.random_crop=2)",
              "cluster.groups.size=3 cluster.groups.gbit_per_s=0.1"})
            QTest::newRow(changes) << changes << 1;
        for (const char* changes :
             {"split.kind=same",
              "algorithm.overlap=false algorithm.average=false optimizer.learning_rate=0.01",
              "compression.kind=top_k algorithm.bucket_mb=0.01", "algorithm.kind=gossip",
              "algorithm.kind=local_sgd algorithm.period=3",
              "algorithm.kind=parameter_server defence.kind=median"})
            QTest::newRow(changes) << changes << 9;
    }
    void aTrial_learnsWhatItsRunLearns() {
        QFETCH(QString, changes);
        QFETCH(int, workers);
        const RunSpec spec = nineWorkersWith(changes);
        const RunSpec quick = withoutNetwork(spec).value_or(RunSpec());
        QCOMPARE(quick.workers, workers);
        TrainingResult trial = train(quick);
        const TrainingResult run = train(spec);
        compareRuns(trial, run);
        standInFor(spec, predict(spec), trial.report);
        compareClosely(trial.report.seconds, run.report.seconds, 0.1, "seconds");
        compareClosely(trial.report.samplesPerSecond, run.report.samplesPerSecond, 0.1, "samples_per_second");
    }

    void whereTimeChangesTheWeights_theNetworkStays() {
        for (const char* changes :
             {"workers=8", "run_on=threads", "algorithm.kind=parameter_server algorithm.mode=async",
              "algorithm.kind=parameter_server algorithm.mode=stale",
              "algorithm.kind=parameter_server algorithm.backup=1", "algorithm.kind=federated",
              "batch_split=speed", "stop.seconds=1", "algorithm.collective=send_first",
              R"(faults=[{"kind":"kill","worker":1,"at_step":3}])"})
            QVERIFY2(!withoutNetwork(nineWorkersWith(changes)), changes);
    }

    void batchNormalisation_keepsItsWorkers() {
        const RunSpec spec = nineWorkersWith(R"(model={"kind":"lenet","norm":"batch"})");
        QCOMPARE(withoutNetwork(spec).value_or(RunSpec()).workers, 9);
    }
};

RONDO_TEST(TestWithoutNetwork)

}  // namespace tst_without_network

#include "tst_without_network.moc"
