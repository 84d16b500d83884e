// Least squares has one optimum, which can be computed without training: every algorithm whose workers have
// the whole model reaches it, also where they have data of their own.
#include <QTest>

#include "engine/settings/run_spec_json.h"
#include "engine/training/tensors/replica.h"
#include "tests/support/exhaustive.h"
#include "tests/support/runs/reference_solutions.h"
#include "tests/support/test_main.h"

namespace tst_least_squares {

using namespace rondo;
using namespace rondo::test;

namespace {

/// Where descent from the run's first weights ends: the weights with the least squared error over all
/// training samples, and where several have it, those nearest to the first ones.
std::vector<float> answerOf(const RunSpec& spec) {
    const Dataset data = loadDataset(spec.data, static_cast<std::uint64_t>(spec.seed));
    const Samples& train = data.train;
    const auto n = static_cast<std::size_t>(train.size());
    const auto features = static_cast<std::size_t>(train.shape.features()),
               classes = static_cast<std::size_t>(train.shape.classes);
    std::vector<std::int64_t> all(n);
    std::iota(all.begin(), all.end(), 0);
    std::vector<float> values(n * features);
    train.gather(all, values);
    Matrix x(n);
    for (std::size_t i = 0; i < n; ++i) {
        x[i].assign(&values[i * features], &values[i * features] + features);
        x[i].push_back(1);  // of the bias
    }
    Replica first(planModel(spec, train.shape), static_cast<std::uint64_t>(spec.seed));
    std::vector<float> w(first.weights().begin(), first.weights().end());
    const auto weight = [&](std::size_t c, std::size_t f) -> float& {
        return f < features ? w[c * features + f] : w[classes * features + c];
    };
    Matrix missing(n, std::vector<double>(classes));  // the error of the first weights
    for (std::size_t i = 0; i < n; ++i)
        for (std::size_t c = 0; c < classes; ++c) {
            missing[i][c] = train.labels[i] == c ? 1 : 0;
            for (std::size_t f = 0; f <= features; ++f) missing[i][c] -= x[i][f] * weight(c, f);
        }
    // More samples than weights: (XᵀX)⁻¹Xᵀ; fewer: Xᵀ(XXᵀ)⁻¹.
    const bool many = n > features + 1;
    const std::size_t size = many ? features + 1 : n;
    Matrix square(size, std::vector<double>(size)), right(size, std::vector<double>(classes));
    for (std::size_t a = 0; a < size; ++a)
        for (std::size_t b = 0; b < size; ++b)
            for (std::size_t k = 0; k < (many ? n : features + 1); ++k)
                square[a][b] += many ? x[k][a] * x[k][b] : x[a][k] * x[b][k];
    if (!many) right = missing;
    for (std::size_t f = 0; many && f < size; ++f)
        for (std::size_t c = 0; c < classes; ++c)
            for (std::size_t i = 0; i < n; ++i) right[f][c] += x[i][f] * missing[i][c];
    const Matrix solved = solve(square, right);
    for (std::size_t c = 0; c < classes; ++c)
        for (std::size_t f = 0; f <= features; ++f) {
            double change = many ? solved[f][c] : 0;
            for (std::size_t i = 0; !many && i < n; ++i) change += x[i][f] * solved[i][c];
            weight(c, f) += static_cast<float>(change);
        }
    return w;
}

void compareWithAnswer(const RunSpec& spec) {
    const TrainingResult result = train(spec);
    QCOMPARE(QString::fromStdString(result.report.error), QString());
    QVERIFY(*result.report.updateL2 > 0.1);
    const double distance = apart(result.weights, answerOf(spec));
    QVERIFY2(distance < 1e-3, qPrintable(QString::number(distance)));
}

}  // namespace

class TestLeastSquares : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    /// Fewer samples than weights: there is one answer for whatever part of them a worker has, so that stale
    /// gradients, dropped ones and weights that differ all end at the same one.
    void everyAlgorithm_reachesTheLeastSquaresOptimum_data() {
        QTest::addColumn<QString>("algorithm");
        for (const char* collective : {"ring", "naive", "tree", "halving_doubling", "hierarchical", "auto"})
            QTest::newRow(collective)
                << QString(R"({"kind": "all_reduce", "collective": "%1"})").arg(collective);
        QTest::newRow("single") << R"({"kind": "single"})";
        QTest::newRow("server") << R"({"kind": "parameter_server", "servers": 3})";
        QTest::newRow("stale") << R"({"kind": "parameter_server", "mode": "stale", "staleness": 2})";
        QTest::newRow("backup") << R"({"kind": "parameter_server", "backup": 1})";
        for (const char* divideBy : {"nothing", "workers", "staleness"})
            QTest::addRow("async, divided by %s", divideBy)
                << QString(R"({"kind": "parameter_server", "mode": "async", "divide_by": "%1"})")
                       .arg(divideBy);
        for (const char* graph : {"ring", "star", "full"})
            QTest::addRow("gossip, %s", graph) << QString(R"({"kind": "gossip", "graph": "%1"})").arg(graph);
        for (const char* reduce : {"star", "tree"})
            QTest::addRow("map and reduce, %s", reduce)
                << QString(R"({"kind": "map_reduce", "reduce": "%1"})").arg(reduce);
        QTest::newRow("pipeline") << R"({"kind": "pipeline", "micro_batches": 3})";
        QTest::newRow("replicas of a pipeline")
            << R"({"kind": "hybrid", "data": 4, "pipeline": 1, "tensor": 1, "micro_batches": 3})";
    }
    void everyAlgorithm_reachesTheLeastSquaresOptimum() {
        SKIP_UNLESS_SAMPLED(5);
        QFETCH(QString, algorithm);
        RunSpec spec = smallSpec(RunOn::Virtual, 4, 3);
        spec.data = DigitsData{12, 10};
        spec.model = LeastSquaresModel{};
        spec.cluster.groups.size = 2;
        // Stale gradients need smaller steps, and more of them.
        const bool old = algorithm.contains("async") || algorithm.contains("stale");
        spec.stop = {.steps = old ? 450 : 225};
        spec.evaluateEvery = 0;
        auto changed = withAssignment(toJson(spec), "algorithm=" + algorithm.toStdString());
        QVERIFY(changed.ok());
        const bool alone = algorithm.contains("single") || algorithm.contains("pipeline\",");
        if (alone) changed = withAssignment(*withAssignment(*changed, "workers=1"), "batch=12");
        changed = withAssignment(*changed, old ? R"(optimizer={"kind":"sgd","learning_rate":0.008})"
                                               : R"(optimizer={"kind":"sgd","learning_rate":0.03})");
        const auto read = runSpecFrom(*changed);
        QVERIFY2(read.ok(), read.ok() ? "" : read.error().c_str());
        compareWithAnswer(*read);
    }

    /// More samples than weights: what is best for one worker's is not for another's, and the answer for all
    /// together is one.
    void dividedData_hasTheSameOptimum_data() {
        QTest::addColumn<QString>("split");
        QTest::addColumn<QString>("algorithm");
        for (const char* split :
             {R"({"kind": "iid"})", R"({"kind": "iid", "quantity_skew": 1.5})",
              R"({"kind": "shards", "per_worker": 1})", R"({"kind": "dirichlet", "alpha": 0.3})",
              R"({"kind": "labels", "per_worker": 1})"})
            for (const char* algorithm :
                 {R"({"kind": "all_reduce"})", R"({"kind": "parameter_server"})", R"({"kind": "map_reduce"})",
                  R"({"kind": "gossip", "graph": "full"})"})
                QTest::addRow("%s %s", split, algorithm) << QString(split) << QString(algorithm);
    }
    void dividedData_hasTheSameOptimum() {
        SKIP_UNLESS_SAMPLED(9);
        QFETCH(QString, split);
        QFETCH(QString, algorithm);
        RunSpec spec = smallSpec(RunOn::Virtual, 4, 60);  // all samples in every step
        spec.data = MoonsData{240, 10};
        spec.model = LeastSquaresModel{};
        spec.optimizer = SgdOptimizer{0.5, 0, 0};
        spec.stop = {.epochs = 250};
        spec.evaluateEvery = 0;
        const auto read =
            runSpecFrom(*withAssignment(*withAssignment(toJson(spec), "split=" + split.toStdString()),
                                        "algorithm=" + algorithm.toStdString()));
        QVERIFY2(read.ok(), read.ok() ? "" : read.error().c_str());
        compareWithAnswer(*read);
    }

    // In small batches, too, the gradients of all workers' own samples add up to that of one worker.
    void oneLabelForEachWorker_equalsOneLoopOverTheirBatches() {
        for (const RunOn runOn : {RunOn::Virtual, RunOn::Threads}) {
            RunSpec spec = smallSpec(runOn, 5, 8);
            spec.split = LabelsSplit{1};
            spec.quantitySkew = 1;
            const TrainingResult result = train(spec);
            QCOMPARE(result.report.steps, 3 * 4);  // the samples of five labels, 150, in batches of 40
            const double distance = apart(result.weights, plainLoop(spec, {{0, 5}}, result.report.steps));
            QVERIFY2(distance < 1e-4, qPrintable(QString::number(distance)));
        }
    }

    void secondsOfUnequalWorkers_arePredicted() {
        RunSpec spec = smallSpec(RunOn::Virtual, 4, 32);
        spec.data = DigitsData{2000, 10};
        spec.split = DirichletSplit{0.5};
        spec.cluster.deviceGflops = 0.5;
        spec.stop = {.epochs = 2};
        spec.evaluateEvery = 0;
        const Report report = train(spec).report;
        compareClosely(report.seconds, report.predicted.at("seconds").to_number<double>(), 0.03, "seconds");
        spec.split = IidSplit{};
        QVERIFY(report.seconds > 1.2 * train(spec).report.seconds);
    }
};

RONDO_TEST(TestLeastSquares)

}  // namespace tst_least_squares

#include "tst_least_squares.moc"
