// Batch normalisation, with its running statistics, and group normalisation.
#include <torch/nn/modules/batchnorm.h>

#include <QTest>

#include "engine/data/batches/batch_plan.h"
#include "engine/model/running_statistics.h"
#include "engine/settings/run_spec_json.h"
#include "engine/training/tensors/batch.h"
#include "engine/training/tensors/layers.h"
#include "engine/training/tensors/optimizer.h"
#include "engine/training/tensors/replica.h"
#include "tests/support/exhaustive.h"
#include "tests/support/message_facts.h"
#include "tests/support/runs/coordinated.h"
#include "tests/support/runs/small_runs.h"
#include "tests/support/test_main.h"

namespace tst_norm {

using namespace rondo;
using namespace rondo::test;

namespace {

RunSpec normed(Norm norm, AlgorithmSpec algorithm, std::int64_t workers) {
    RunSpec spec = clientsSpec(std::move(algorithm), RunOn::Threads, workers);
    spec.model = LenetModel{norm};
    return spec;
}

/// A tensor of a LeNet's weights.
std::vector<float> part(const RunSpec& spec, const std::vector<float>& weights, const std::string& name) {
    std::size_t at = 0;
    for (const LayerPlan& layer : planModel(spec, SampleShape{{1, 28, 28}, 10}).layers)
        for (const OpPlan& op : layer.ops)
            for (const TensorPlan& tensor : op.tensors) {
                const auto size = static_cast<std::size_t>(tensor.elements());
                const auto begin = weights.begin() + static_cast<std::ptrdiff_t>(at);
                if (tensor.name == name) return {begin, begin + static_cast<std::ptrdiff_t>(size)};
                at += size;
            }
    return {};
}

/// Three workers with 4 samples each. The last batch of the first epoch leaves them 1, 1 and 0.
RunSpec dataParallel(AlgorithmSpec algorithm, RunOn runOn = RunOn::Virtual) {
    RunSpec spec = smallSpec(runOn, 3, 4);
    spec.data = DigitsData{14, 20};
    spec.model = LenetModel{Norm::Batch};
    spec.optimizer = SgdOptimizer{0.001, 0.9, 0.1};
    spec.algorithm = std::move(algorithm);
    spec.stop = {.steps = 3};
    return spec;
}

/// DDP, one rank after another.
std::vector<float> serialDdp(const RunSpec& spec) {
    const auto data = dataOnce(spec, {});
    const ModelPlan plan = planModel(spec, data->train.shape);
    const RunningStatistics statistics(plan);
    EpochOrders orders(data->train.size(), static_cast<std::uint64_t>(spec.seed));
    BatchPlan batches(orders, spec.batch, static_cast<int>(spec.workers));
    Replica model(plan, static_cast<std::uint64_t>(spec.seed));
    const auto optimizer = makeOptimizer(spec.optimizer);
    for (Step step{0}; step.value < *spec.stop.steps; ++step.value) {
        torch::Tensor sum = torch::zeros({plan.parameters()});
        std::vector<float> ofRankZero;
        for (Rank rank{0}; rank.value < spec.workers; ++rank.value) {
            const auto slice = batches.slice(rank, step);
            if (slice.samples.empty()) continue;
            Replica own(plan, std::span<const float>(model.weights()));
            const Batch batch = batchOf(data->train, slice.samples);
            (own.lossSum(own.forward(batch.inputs), batch.targets) / slice.globalBatch).backward();
            sum += own.flatGradients();
            if (rank.value == 0) ofRankZero = statistics.gather(own.weights());
        }
        optimizer->update(model.flatWeights(), sum);
        statistics.scatter(ofRankZero, model.weights());
    }
    return {model.weights().begin(), model.weights().end()};
}

}  // namespace

class TestNorm : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void batchNorm_equalsThatOfLibTorch() {
        OpPlan op;
        op.kind = BatchNormPlan{4};
        const std::vector<torch::Tensor> own = initialTensors(op);
        torch::nn::BatchNorm2d theirs(4);
        for (int batch = 0; batch < 3; ++batch) {
            const torch::Tensor x = torch::rand({5, 4, 6, 6}) * (batch + 1);
            QVERIFY(torch::allclose(apply(op, own, {x})[0], theirs->forward(x), 1e-5, 1e-6));
        }
        QVERIFY(torch::allclose(own[2], theirs->running_mean) &&
                torch::allclose(own[3], theirs->running_var));
        theirs->eval();
        const torch::NoGradGuard evaluates;
        const torch::Tensor x = torch::rand({2, 4, 6, 6}), seen = own[2].clone();
        QVERIFY(torch::allclose(apply(op, own, {x})[0], theirs->forward(x), 1e-5, 1e-6));
        QVERIFY(torch::equal(own[2], seen));
    }

    // As in the LeNet of many courses: behind both convolutions and both hidden layers.
    void normalisedLenet_hasParametersForItsNorms() {
        const SampleShape digits{{1, 28, 28}, 10};
        const std::int64_t channels = 6 + 16 + 120 + 84;
        QCOMPARE(planModel(LenetModel{Norm::Group}, digits).parameters(), 61'706 + 2 * channels);
        QCOMPARE(planModel(LenetModel{Norm::Batch}, digits).parameters(), 61'706 + 4 * channels);
    }

    void clients_averageTheirStatistics_onAnyNumberOfWorkers() {
        SKIP_UNLESS_EXHAUSTIVE();
        const FederatedAlgorithm algorithm{.clients = kAllTen};
        const RunSpec one = normed(Norm::Batch, algorithm, 1);
        const TrainingResult a = train(one), b = train(normed(Norm::Batch, algorithm, 3));
        QCOMPARE(a.report.status, RunState::Finished);
        QCOMPARE(a.report.weightsSha256, b.report.weightsSha256);
        for (const float variance : part(one, a.weights, "conv1.norm.running_var"))
            QVERIFY(variance > 0 && variance != 1);
        for (const char* name : {"conv1.norm.running_mean", "fc2.norm.running_mean"}) {
            const auto means = part(one, a.weights, name);
            QVERIFY(!means.empty());
            for (const float mean : means) QVERIFY(std::isfinite(mean) && mean != 0);
        }
    }

    void oneWorker_learnsWithBatchNorm() {
        RunSpec spec = normed(Norm::Batch, SingleAlgorithm{}, 1);
        spec.stop = {.steps = 60};
        const TrainingResult result = train(spec);
        QVERIFY2(*result.report.testAccuracy > 0.5, qPrintable(QString::number(*result.report.testAccuracy)));
        QVERIFY(part(spec, result.weights, "fc1.norm.running_var")[0] != 1);
    }

    // Ten clients of 31 samples in batches of ten: a hidden unit has no variance over the last.
    void batchOfOneSample_isNormalisedByTheRunningStatistics() {
        RunSpec spec = normed(Norm::Batch, FederatedAlgorithm{.clients = kAllTen}, 2);
        spec.data = DigitsData{310, 100};
        const Report report = train(spec).report;
        for (const ClientFigures& client : report.clients) QCOMPARE(client.counted, report.rounds);
        QVERIFY(std::isfinite(*report.testLoss));
    }

    void dataParallelWorkers_normaliseAsInDdp() {
        const std::vector<float> expected = serialDdp(dataParallel(AllReduceAlgorithm{}));
        // With the tiny buckets, some hold nothing but running statistics.
        for (const AlgorithmSpec& algorithm : std::vector<AlgorithmSpec>{
                 AllReduceAlgorithm{}, AllReduceAlgorithm{.bucketMb = 1e-4}, MapReduceAlgorithm{}})
            for (const RunOn runOn : {RunOn::Virtual, RunOn::Threads, RunOn::Processes}) {
                const RunSpec spec = dataParallel(algorithm, runOn);
                const TrainingResult result =
                    runOn == RunOn::Processes ? Coordinated(spec).train() : train(spec);
                QVERIFY2(apart(result.weights, expected) < 1e-3,
                         qPrintable(QString::number(apart(result.weights, expected))));
            }
    }

    void runningStatistics_areRankZerosToTheBit_whateverHappensToGradients() {
        RunSpec plain = dataParallel(AllReduceAlgorithm{});
        plain.stop = {.steps = 1};
        const RunningStatistics statistics(planModel(plain, SampleShape{{1, 28, 28}, 10}));
        const std::vector<float> expected = statistics.gather(train(plain).weights);
        QVERIFY(expected.front() != 0);
        std::vector<RunSpec> variants(4, plain);
        variants[0].compression = SignCompression{};
        variants[1].optimizer = NesterovOptimizer{};
        variants[2].algorithm = AllReduceAlgorithm{.overlap = false, .average = false};
        variants[3].faults = {{.kind = FaultKind::Restart, .worker = 0, .atStep = 0, .forSeconds = 0.1}};
        for (const RunSpec& spec : variants) {
            const TrainingResult result = train(spec);
            QCOMPARE(statistics.gather(result.weights), expected);
            QCOMPARE(result.report.predicted.at("traffic").at("payload_bytes").as_int64(),
                     result.report.traffic.payloadBytes);
        }
    }

    void groupNorm_worksWithAnyAlgorithm() {
        RunSpec many = normed(Norm::Group, AllReduceAlgorithm{}, 4), one = many;
        // A smooth model, because the two runs round differently (see smooth()).
        many.model = one.model =
            LayersModel{{"conv 6 5x5 stride 2", "norm group 2", "gelu", "linear 16", "norm group 2", "gelu"}};
        many.stop = one.stop = {.steps = 8};
        one.workers = 1;
        one.batch = 4 * many.batch;
        compareRuns(train(many), train(one));
    }

    void batchNorm_isRefusedOnlyWhereItsStatisticsWouldBeUnprotected_data() {
        QTest::addColumn<QStringList>("changes");
        QTest::addColumn<bool>("isRefused");
        const QString server = R"(algorithm={"kind":"parameter_server"})";
        const QString fedSgd = R"(algorithm={"kind":"large_batch"})";
        const QString median = "defence.kind=median";
        const auto row = [](const QStringList& changes, bool isRefused) {
            QTest::newRow(qPrintable(changes.join(' '))) << changes << isRefused;
        };
        for (const QString& change : QStringList{
                 server, fedSgd, median, "algorithm.proximal_mu=0.1", "algorithm.correction=scaffold",
                 "algorithm.server.kind=adam", "compression.kind=quantize", "optimizer.weight_decay=0.001"})
            row({change}, false);
        row({server, median}, true);
        row({fedSgd, median}, true);
        row({"privacy.kind=dp"}, true);
    }
    void batchNorm_isRefusedOnlyWhereItsStatisticsWouldBeUnprotected() {
        QFETCH(const QStringList, changes);
        QFETCH(const bool, isRefused);
        boost::json::value settings = toJson(normed(Norm::Batch, FederatedAlgorithm{}, 4));
        for (const QString& change : changes)
            settings = valueOrThrow(withAssignment(settings, change.toStdString()));
        const auto read = runSpecFrom(settings);
        QVERIFY2(read.ok() != isRefused, read ? "accepted" : read.error().c_str());
        if (isRefused)
            QVERIFY2(hasFacts(read.error(), "…batch normalisation…group or none…"), read.error().c_str());
    }
};

RONDO_TEST(TestNorm)

}  // namespace tst_norm

#include "tst_norm.moc"
