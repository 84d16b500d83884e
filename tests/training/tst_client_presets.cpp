// The figures of McMahan et al. on MNIST's real digits.
#include <QTest>

#include "tests/support/exhaustive.h"
#include "tests/support/places.h"
#include "tests/support/runs/small_runs.h"
#include "tests/support/test_main.h"

namespace tst_client_presets {

using namespace rondo;
using namespace rondo::test;

namespace {

/// 2NN on a hundred clients with a hundred digits each.
RunSpec mnist() {
    RunSpec spec;
    spec.workers = 2;
    spec.batch = 10;
    spec.data = IdxData{sourcePath("../shared/data/mnist-10k")};
    spec.model = MlpModel{{200, 200}};
    spec.optimizer = SgdOptimizer{0.1, 0, 0};
    spec.algorithm = FederatedAlgorithm{.localEpochs = 5};
    spec.stop.rounds = 50;
    spec.evaluateEvery = 0;
    return spec;
}

/// Clients with samples of all digits, until 93 % are right: the same run for all tests.
const Report& alike() {
    RunSpec spec = mnist();
    spec.stop.accuracy = 0.93;
    spec.evaluateEvery = 1;
    return trainOnce(spec).report;
}

#define NEEDS_MNIST() \
    if (!QDir(sourcePath("../shared/data/mnist-10k")).exists()) QSKIP("../shared/data/mnist-10k isn't here")

}  // namespace

class TestClientPresets : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void mnist_isLearnedFromClientsAlike_andWorseFromShards() {
        SKIP_UNLESS_EXHAUSTIVE();
        NEEDS_MNIST();
        const double mixed = *alike().testAccuracy;
        QVERIFY2(mixed >= 0.93, qPrintable(QString::number(mixed)));
        RunSpec shards = mnist();
        shards.split = ShardsSplit{2};
        shards.stop.rounds = alike().rounds;
        const double sorted = *train(shards).report.testAccuracy;
        QVERIFY2(sorted > 0.8 && sorted < 0.93, qPrintable(QString::number(sorted)));
    }

    void oneLabelForEachClient_breaksAveraging() {
        NEEDS_MNIST();
        RunSpec one = mnist();
        one.split = LabelsSplit{1};
        one.stop.rounds = 20;
        const double accuracy = *train(one).report.testAccuracy;
        QVERIFY2(accuracy < 0.5, qPrintable(QString::number(accuracy)));
    }

    void localWork_savesRounds() {
        SKIP_UNLESS_EXHAUSTIVE();
        NEEDS_MNIST();
        const auto& history = alike().history;
        const auto reached = std::find_if(history.begin(), history.end(), [](const HistoryEntry& entry) {
            return entry.testAccuracy.value_or(0) >= 0.9;
        });
        QVERIFY(reached != history.end());
        RunSpec single = mnist();
        single.algorithm = LargeBatchAlgorithm{};
        single.batch = 100;  // all a client has
        single.stop = {.rounds = 5 * reached->round, .accuracy = 0.9};
        single.evaluateEvery = 5;
        QVERIFY2(*train(single).report.testAccuracy < 0.9, qPrintable(QString::number(reached->round)));
    }
};

RONDO_TEST(TestClientPresets)

}  // namespace tst_client_presets

#include "tst_client_presets.moc"
