// Machines whose clients train with samples of their own.
#include <QTest>
#include <cstring>

#include "engine/algorithms/federated/round.h"
#include "engine/training/tensors/batch.h"
#include "engine/training/tensors/replica.h"
#include "tests/support/exhaustive.h"
#include "tests/support/runs/coordinated.h"
#include "tests/support/runs/reference_solutions.h"
#include "tests/support/runs/small_runs.h"
#include "tests/support/test_main.h"

namespace tst_own_data {

using namespace rondo;
using namespace rondo::test;

namespace {

/// Digits of another seed than the run's.
std::shared_ptr<const Dataset> digits(std::int64_t count, std::uint64_t seed) {
    Dataset data = loadDataset(DigitsData{count, 1}, seed, 1);
    data.test = {};
    return std::make_shared<Dataset>(std::move(data));
}

/// Each client all its samples at once, so that their order counts for nothing.
RunSpec oneClientEach(std::int64_t workers) {
    RunSpec spec =
        clientsSpec(FederatedAlgorithm{.clients = {.clients = workers, .fraction = 1}, .localEpochs = 2},
                    RunOn::Processes, workers);
    spec.batch = 1000;
    return spec;
}

std::vector<float> averagedByHand(const RunSpec& spec, std::vector<std::shared_ptr<const Dataset>> clients) {
    Replica replica(planModel(spec, clients.front()->train.shape), static_cast<std::uint64_t>(spec.seed));
    std::vector<float> model(replica.weights().begin(), replica.weights().end());
    for (int round = 0; round < *spec.stop.rounds; ++round) {
        std::vector<double> sum(model.size());
        double samples = 0;
        for (const auto& client : clients) {
            std::copy(model.begin(), model.end(), replica.weights().begin());
            std::vector<std::int64_t> all(static_cast<std::size_t>(client->train.size()));
            std::iota(all.begin(), all.end(), 0);
            const Batch batch = batchOf(client->train, all);
            const auto size = static_cast<double>(all.size());
            for (int epoch = 0; epoch < 2; ++epoch) {
                replica.flatGradients().zero_();
                (replica.lossSum(replica.forward(batch.inputs), batch.targets) / size).backward();
                const torch::NoGradGuard noGrad;
                replica.flatWeights().sub_(replica.flatGradients(), 0.1);
            }
            for (std::size_t i = 0; i < sum.size(); ++i)
                sum[i] += size * static_cast<double>(replica.weights()[i]);
            samples += size;
        }
        for (std::size_t i = 0; i < sum.size(); ++i) model[i] = static_cast<float>(sum[i] / samples);
    }
    return model;
}

}  // namespace

class TestOwnData : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void clients_trainWithSamplesThatNeverLeaveTheirMachine() {
        const RunSpec spec = oneClientEach(2);
        const std::vector own{digits(200, 7), digits(50, 8)};
        Coordinated run(spec, own);
        std::mutex mutex;
        bool seen = false;
        std::vector<float> picture(784);
        own[1]->train.gather(std::array<std::int64_t, 1>{0}, picture);
        const std::span secret = std::as_bytes(std::span(picture).subspan(14 * 28 + 8, 12));
        const std::span kept = std::as_bytes(std::span(own[1]->train.pixels)).subspan(300, 48);
        run.pool.onSent = [&](const Parcel& parcel) {
            const std::lock_guard lock(mutex);
            for (const std::span part : {secret, kept})
                seen = seen || ::memmem(parcel.bytes.data(), parcel.bytes.size(), part.data(), part.size());
        };
        const TrainingResult result = run.train();
        QCOMPARE(result.report.status, RunState::Finished);
        QVERIFY(*result.report.updateL2 > 0.05);
        // Weighted by numbers of samples that the server can't know beforehand.
        QVERIFY(apart(result.weights, averagedByHand(spec, own)) < 1e-5);
        QVERIFY(!seen);
        const auto& labels = run.sink.clients.back().samples;
        QCOMPARE(labels, std::vector<std::int32_t>(20, ClientsDescribed::kNotShared));
        QVERIFY(std::isnan(run.sink.clients.back().divergence));
    }

    // The server learns with its answer how many samples a client has; a machine that leaves takes its
    // samples with it.
    void scaffold_reachesTheOptimumOfAllMachinesSamples_data() {
        QTest::addColumn<bool>("oneGoes");
        QTest::newRow("all stay") << false;
        QTest::newRow("one goes") << true;
    }
    void scaffold_reachesTheOptimumOfAllMachinesSamples() {
        SKIP_UNLESS_SAMPLED(2);
        QFETCH(bool, oneGoes);
        RunSpec spec = clientsSpec(FederatedAlgorithm{.clients = {.clients = 6, .fraction = 0.5},
                                                      .localEpochs = 3,
                                                      .correction = ClientCorrection::Scaffold},
                                   RunOn::Processes, oneGoes ? 3 : 2);
        spec.data = MoonsData{.train = 200, .test = 20};
        spec.model = LeastSquaresModel{};
        spec.batch = 1000;
        spec.optimizer = SgdOptimizer{0.3, 0, 0};
        spec.stop.rounds = 300;
        spec.evaluateEvery = 50;
        std::vector<std::shared_ptr<const Dataset>> own;
        std::vector<const Samples*> there;
        for (const auto& [samples, noise] : {std::pair(30, 0.05), {170, 0.4}, {100, 0.8}}) {
            if (own.size() == static_cast<std::size_t>(spec.workers)) break;
            Dataset data = loadDataset(MoonsData{samples, 1, noise}, own.size() + 5);
            data.test = {};
            own.push_back(std::make_shared<Dataset>(std::move(data)));
            if (own.size() < 3) there.push_back(&own.back()->train);
        }
        Coordinated run(spec, own);
        if (oneGoes) afterFirstEvaluation(run, [&] { run.pool.kill(run.pool.workers().back()); });
        const TrainingResult result = run.train();
        QCOMPARE(QString::fromStdString(result.report.error), QString());
        QCOMPARE(run.sink.worlds.size(), std::size_t{oneGoes ? 2u : 1u});
        const double far = apart(result.weights, leastSquaresOptimum(there));
        QVERIFY2(far < 1e-3, qPrintable(QString::number(far)));
    }

    // Clients of the machine without own data take theirs from the run's data.
    void machineWithoutOwnSamples_trainsWithThoseOfTheRun() {
        RunSpec spec = oneClientEach(2);
        spec.algorithm = FederatedAlgorithm{.clients = {.clients = 4, .fraction = 1}, .localEpochs = 2};
        Coordinated run(spec, {digits(200, 7)});
        const TrainingResult result = run.train();
        QCOMPARE(result.report.status, RunState::Finished);
        QCOMPARE(result.report.rounds, 6);
        const ClientsDescribed& described = run.sink.clients.back();
        for (std::size_t client = 0; client < 4; ++client)
            QCOMPARE(described.samples[client * 10] == ClientsDescribed::kNotShared, client % 2 == 0);
        for (const ClientFigures& client : result.report.clients) QCOMPARE(client.counted, 6);
    }

    // The run's place in its own samples says nothing about those of such a machine.
    void lostWorker_leavesTheOthersTheirSamples_data() {
        QTest::addColumn<int>("lost");
        QTest::addColumn<int>("withOwnDataThen");
        QTest::newRow("a machine without own data") << 2 << 2;
        QTest::newRow("a machine with own data") << 0 << 1;
    }
    void lostWorker_leavesTheOthersTheirSamples() {
        QFETCH(int, lost);
        QFETCH(int, withOwnDataThen);
        RunSpec spec = oneClientEach(3);
        spec.batch = 10;
        spec.stop.rounds = 12;
        Coordinated run(spec, {digits(20, 7), digits(25, 8)});
        afterFirstEvaluation(run, [&] { run.pool.kill(run.pool.workers()[static_cast<std::size_t>(lost)]); });
        const TrainingResult result = run.train();
        QCOMPARE(QString::fromStdString(result.report.error), QString());
        QCOMPARE(result.report.rounds, 12);
        QCOMPARE(run.sink.worlds.size(), std::size_t{2});  // no other machine left
        const auto& labels = run.sink.clients.back().samples;
        int unknown = 0;
        for (std::size_t client = 0; client < 3; ++client)
            unknown += labels[client * 10] == ClientsDescribed::kNotShared ? 1 : 0;
        // Three clients at home with two machines: the first has two of them.
        QCOMPARE(unknown, withOwnDataThen == 2 ? 3 : 2);
    }

    void machineWithSamplesOfAnotherShape_isLeftOutWithTheReason() {
        auto small = std::make_shared<Dataset>();
        small->train.shape = {{1, 8, 8}, 10};
        small->train.pixels.assign(64 * 10, 1);
        small->train.labels.assign(10, 1);
        Coordinated run(oneClientEach(3), {digits(100, 7), digits(100, 8), small});
        const TrainingResult result = run.train();
        QCOMPARE(result.report.status, RunState::Finished);
        QCOMPARE(run.sink.worlds.back().workers, 2);
        QVERIFY(run.sink.worlds.back().why.ends_with(
            "local data: it does not fit the run, and the machine itself shows why"));
        const std::string& why = run.pool.toldOwners;
        QVERIFY2(why.find("samples of 1×8×8 with 10 classes, but the run needs 1×28×28") != std::string::npos,
                 why.c_str());
    }

    // An answer states itself what weight it has in the mean.
    void impossibleNumberOfSamples_isRefused_andTheRunFinishes_data() {
        QTest::addColumn<std::int64_t>("own");
        QTest::newRow("none") << std::int64_t{0};
        QTest::newRow("less than none") << std::int64_t{-5};
        QTest::newRow("more than there are") << std::numeric_limits<std::int64_t>::max();
    }
    void impossibleNumberOfSamples_isRefused_andTheRunFinishes() {
        QFETCH(std::int64_t, own);
        const auto honest = digits(100, 7);
        Coordinated run(oneClientEach(2), {honest, digits(100, 8)});
        ForServer lie;
        run.pool.onSent = [&](Parcel& parcel) {
            if (parcel.tag != kNews || parcel.bytes.size() < sizeof lie) return;
            ForServer news;
            std::memcpy(&news, parcel.bytes.data(), sizeof news);
            if (news.task < 0 || news.task % 2 == 0) return;  // only what the second client answers
            lie = news;
            lie.done.own = own;
            parcel.bytes = std::as_bytes(std::span(&lie, 1));
        };
        const TrainingResult result = run.train();
        QCOMPARE(QString::fromStdString(result.report.error), QString());
        QCOMPARE(result.report.clients[0].counted, run.spec.stop.rounds);
        QCOMPARE(result.report.clients[1].counted, 0);
        const RunSpec alone = oneClientEach(1);
        QVERIFY(apart(result.weights, averagedByHand(alone, {honest})) < 1e-5);
    }

    void machineWithTooFewSamplesForItsClients_isLeftOutWithTheReason() {
        RunSpec spec = oneClientEach(2);
        spec.algorithm = FederatedAlgorithm{.clients = {.clients = 10, .fraction = 1}};
        Coordinated run(spec, {digits(100, 7), digits(3, 8)});
        const TrainingResult result = run.train();
        QCOMPARE(result.report.status, RunState::Finished);
        QCOMPARE(run.sink.worlds.back().why.find("3 samples"), std::string::npos);
        const std::string& why = run.pool.toldOwners;
        QVERIFY2(why.find("3 samples for 5 clients") != std::string::npos, why.c_str());
    }
};

RONDO_TEST(TestOwnData)

}  // namespace tst_own_data

#include "tst_own_data.moc"
