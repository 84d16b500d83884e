// Figures a lecture states, which follow from no single unit: failing map tasks, two cards used together, the
// usual small CNN, FedAvg with one local step, gradients that are summed and not averaged.
#include <QTest>
#include <set>

#include "engine/data/batches/batch_plan.h"
#include "engine/estimate/predict.h"
#include "engine/model/bucket_plan.h"
#include "tests/support/exhaustive.h"
#include "tests/support/runs/small_runs.h"
#include "tests/support/test_main.h"

namespace tst_lecture_figures {

using namespace rondo;
using namespace rondo::test;

class TestLectureFigures : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void oneOfFiftyTasksFails_moreThanOnceInThreeSteps() {
        SKIP_UNLESS_EXHAUSTIVE();
        QVERIFY(std::abs(probabilityOfAny(50, 0.01) - 0.395) < 0.0005);
        QCOMPARE(probabilityOfAny(50, 0), 0.0);
        RunSpec spec = smallSpec(RunOn::Virtual, 50, 1);
        spec.model = LogisticModel{};
        spec.algorithm = MapReduceAlgorithm{.taskFailure = 0.01};
        spec.stop = {.steps = 400};
        spec.evaluateEvery = 0;
        QVERIFY(std::abs(*predict(spec).stepFailure - 0.395) < 0.0005);
        const auto failing = train(spec);
        std::set<int> steps;
        for (const FaultHappened& fault : failing.report.faults) steps.insert(fault.step);
        // Three standard deviations of 400 tosses are 0.073.
        const double share = static_cast<double>(steps.size()) / 400;
        QVERIFY2(std::abs(share - 0.395) < 0.073, qPrintable(QString::number(share)));
        // Failed tasks are run again, which only takes time.
        spec.algorithm = MapReduceAlgorithm{};
        const auto whole = train(spec);
        QCOMPARE(failing.report.weightsSha256, whole.report.weightsSha256);
        QVERIFY(failing.report.seconds > whole.report.seconds);
    }

    void twoNetworkCards_areAsFastAsBothTogether() {
        RunSpec spec = smallSpec(RunOn::Virtual, 4, 8);
        spec.cluster.link = {.latencyUs = 0, .gbitPerS = 0.3};
        spec.algorithm = AllReduceAlgorithm{.overlap = false};
        const double alone = *predict(spec).collectiveSeconds;
        const double computing = train(spec).report.seconds - alone * 30;
        spec.cluster.link.secondGbitPerS = 0.1;  // R = 3
        const Prediction together = predict(spec);
        QVERIFY(std::abs(*together.firstCardShare - 0.75) < 1e-12);  // R/(1+R)
        compareClosely(alone / *together.collectiveSeconds, 4.0 / 3, 1e-9, "speed-up (1+R)/R");
        compareClosely(train(spec).report.seconds, computing + alone * 30 * 0.75, 1e-3, "seconds");
    }

    void smallCnn_hasTheParametersOfTheTutorials() {
        const SampleShape pictures{{1, 28, 28}, 10};
        const ModelPlan plan = planModel(SmallCnnModel{}, pictures);
        QCOMPARE(plan.parameters(), std::int64_t{121'930});
        std::size_t tensors = 0;
        for (const BucketRange& bucket : planBuckets(plan, AlgorithmSpec(AllReduceAlgorithm{})))
            tensors += bucket.tensors.size();
        QCOMPARE(tensors, std::size_t{8});
        EpochOrders orders(60'000, 1);
        QCOMPARE(BatchPlan(orders, 128, 4).stepsPerEpoch(), std::int64_t{118});
    }

    void summedGradients_equalNTimesTheLearningRate() {
        RunSpec sum = smallSpec(RunOn::Virtual, 4, 8);
        sum.data = DigitsData{320, 100};  // every rank has as many samples in every batch
        sum.optimizer = SgdOptimizer{0.01, 0.9, 0};
        sum.algorithm = AllReduceAlgorithm{.overlap = false, .average = false};
        RunSpec mean = sum;
        mean.optimizer = SgdOptimizer{0.04, 0.9, 0};
        mean.algorithm = AllReduceAlgorithm{.overlap = false};
        compareRuns(trainSmooth(sum), trainSmooth(mean));
    }

    void fedAvgOfOneLocalStep_equalsParallelGradientDescent() {
        // One local step, then the average over all: gossip on the full graph.
        RunSpec spec = smallSpec(RunOn::Virtual, 4, 8);
        spec.data = DigitsData{320, 100};
        spec.model = LeastSquaresModel{};
        spec.optimizer = SgdOptimizer{0.01, 0, 0};
        spec.algorithm = GossipAlgorithm{.graph = GraphKind::Full};
        const auto averaged = train(spec);
        spec.algorithm = MapReduceAlgorithm{};
        compareRuns(averaged, train(spec));
    }
};

RONDO_TEST(TestLectureFigures)

}  // namespace tst_lecture_figures

#include "tst_lecture_figures.moc"
