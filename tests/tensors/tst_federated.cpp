// Federated runs against plain loops, each other and the papers' arithmetic.
#include <QTest>
#include <cstring>
#include <mutex>
#include <set>

#include "engine/algorithms/updates/client_choice.h"
#include "engine/base/random.h"
#include "engine/comm/local/local_runtime.h"
#include "engine/data/batches/client_split.h"
#include "engine/settings/run_spec_json.h"
#include "engine/training/ranks/torch_clients.h"
#include "engine/training/tensors/batch.h"
#include "engine/training/tensors/replica.h"
#include "tests/support/exhaustive.h"
#include "tests/support/runs/coordinated.h"
#include "tests/support/runs/small_runs.h"
#include "tests/support/test_main.h"

namespace tst_federated {

using namespace rondo;
using namespace rondo::test;

namespace {

FederatedAlgorithm averaging(ClientsSpec clients = kTen, std::int64_t epochs = 2) {
    return {.clients = clients, .localEpochs = epochs};
}

std::int64_t payloadOf(const Report& report) {
    std::int64_t sum = 0;
    for (const LinkReport& link : report.links) sum += link.traffic.payloadBytes;
    return sum;
}

void sameWeights(const TrainingResult& a, const TrainingResult& b) {
    QCOMPARE(a.report.status, RunState::Finished);
    QCOMPARE(b.report.status, RunState::Finished);
    QVERIFY(*a.report.updateL2 > 0.1);
    QCOMPARE(a.report.weightsSha256, b.report.weightsSha256);
    QCOMPARE(*a.report.trainLoss, *b.report.trainLoss);
}

/// FedAvg as its paper writes it: one client after the other, whole weights averaged.
std::vector<float> plainAveraging(const RunSpec& spec) {
    const auto& algorithm = std::get<FederatedAlgorithm>(spec.algorithm);
    const auto seed = static_cast<std::uint64_t>(spec.seed);
    const auto data = loadData(spec, {});
    const ClientSplit split = splitAmongClients(spec, data->train);
    Replica replica(planModel(spec, data->train.shape), seed);
    std::vector<float> model(replica.weights().begin(), replica.weights().end());
    std::vector<std::int64_t> all;
    for (std::int64_t i = 0; i < algorithm.clients.clients; ++i) all.push_back(i);
    for (std::int64_t round = 0; round < *spec.stop.rounds; ++round) {
        std::vector<double> sum(model.size());
        double samples = 0;
        for (const std::int64_t client : chooseClients(all, chosenPerRound(algorithm.clients), seed, round)) {
            std::copy(model.begin(), model.end(), replica.weights().begin());
            const auto own = split.samplesOf(client);
            std::vector<std::int64_t> order(own.begin(), own.end());
            const std::uint64_t clientSeed =
                seedFor(seedFor(seed, "client trains", static_cast<std::uint64_t>(client)), "round",
                        static_cast<std::uint64_t>(round));
            for (std::int64_t epoch = 0; epoch < algorithm.localEpochs; ++epoch) {
                Random random(seedFor(clientSeed, "epoch", static_cast<std::uint64_t>(epoch)));
                random.shuffle(std::span(order));
                for (std::size_t begin = 0; begin < order.size();
                     begin += static_cast<std::size_t>(spec.batch)) {
                    const std::size_t size =
                        std::min(order.size() - begin, static_cast<std::size_t>(spec.batch));
                    const Batch batch = batchOf(data->train, std::span(order).subspan(begin, size));
                    replica.flatGradients().zero_();
                    (replica.lossSum(replica.forward(batch.inputs), batch.targets) /
                     static_cast<double>(size))
                        .backward();
                    const torch::NoGradGuard noGrad;
                    replica.flatWeights().sub_(replica.flatGradients(), 0.1);
                }
            }
            for (std::size_t i = 0; i < sum.size(); ++i)
                sum[i] += static_cast<double>(own.size()) * static_cast<double>(replica.weights()[i]);
            samples += static_cast<double>(own.size());
        }
        for (std::size_t i = 0; i < sum.size(); ++i) model[i] = static_cast<float>(sum[i] / samples);
    }
    return model;
}

}  // namespace

class TestFederated : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void averaging_equalsThePlainLoop() {
        for (const double skew : {0.0, 1.0}) {
            RunSpec spec = clientsSpec(averaging());
            spec.quantitySkew = skew;
            const TrainingResult run = train(spec);
            QVERIFY(apart(run.weights, plainAveraging(spec)) < 1e-5);
        }
    }

    // If all clients make one step with all their samples, the result is one step with the mean of their
    // gradients.
    void oneLocalStepOfAllClients_equalsALargeBatch() {
        RunSpec one = clientsSpec(averaging(kAllTen, 1));
        one.batch = 1000;
        RunSpec large = one;
        large.algorithm = LargeBatchAlgorithm{kAllTen};
        RunSpec single = one;
        single.algorithm = SingleAlgorithm{};
        single.workers = 1;
        single.stop = {.steps = 6};
        const TrainingResult averaged = train(one), batch = train(large), alone = train(single);
        QVERIFY(*batch.report.updateL2 > 0.05);
        QVERIFY(apart(averaged.weights, batch.weights) < 1e-5);
        QVERIFY(apart(batch.weights, alone.weights) < 1e-5);
    }

    void numberOfWorkers_changesNoWeight_data() {
        QTest::addColumn<QString>("change");
        for (const char* change :
             {"seed=7", "algorithm.correction=scaffold", "algorithm.correction=nova",
              "algorithm.proximal_mu=0.5", "algorithm.server={\"kind\":\"adam\"}",
              "compression={\"kind\":\"quantize\"}",
              "compression={\"kind\":\"dgc\",\"density\":0.01,\"clip\":1}", "split={\"kind\":\"shards\"}"})
            QTest::newRow(change) << QString(change);
    }
    void numberOfWorkers_changesNoWeight() {
        SKIP_UNLESS_SAMPLED(5);
        QFETCH(QString, change);
        const auto changed =
            withAssignment(toJson(clientsSpec(averaging(), RunOn::Threads, 1)), change.toStdString());
        const auto spec = runSpecFrom(*changed);
        QVERIFY2(spec.ok(), spec ? "" : spec.error().c_str());
        const TrainingResult one = train(*spec);
        for (const std::int64_t workers : {2, 3}) {
            RunSpec more = *spec;
            more.workers = workers;
            sameWeights(one, train(more));
            more.runOn = RunOn::Virtual;
            sameWeights(one, train(more));
        }
    }

    void proximalTerm_changesWeightsOnlyAboveZero() {
        FederatedAlgorithm pulled = averaging();
        const TrainingResult plain = train(clientsSpec(pulled));
        pulled.proximalMu = 0;
        sameWeights(plain, train(clientsSpec(pulled)));
        pulled.proximalMu = 1;
        const TrainingResult close = train(clientsSpec(pulled));
        QVERIFY(*close.report.updateL2 < 0.95 * *plain.report.updateL2);
    }

    void scaffold_sendsExactlyTwiceTheBytes() {
        FederatedAlgorithm algorithm = averaging();
        const Report plain = train(clientsSpec(algorithm)).report;
        algorithm.correction = ClientCorrection::Scaffold;
        const Report twice = train(clientsSpec(algorithm)).report;
        QCOMPARE(payloadOf(plain), std::int64_t{6 * 2 * 5 * 24'655 * 4});
        QCOMPARE(payloadOf(twice), 2 * payloadOf(plain));
    }

    // Otherwise its next update would build on one that the server has not applied.
    void refusedAnswer_leavesTheClientUnchanged_data() {
        QTest::addColumn<QString>("change");
        for (const char* change :
             {"algorithm.correction=scaffold", "compression={\"kind\":\"top_k\",\"density\":0.1}",
              "compression={\"kind\":\"dgc\",\"density\":0.1}", "compression={\"kind\":\"sign\"}",
              "compression={\"kind\":\"random_mask\",\"error_feedback\":true}"})
            QTest::newRow(change) << QString(change);
    }
    void refusedAnswer_leavesTheClientUnchanged() {
        QFETCH(QString, change);
        const auto spec =
            runSpecFrom(*withAssignment(toJson(clientsSpec(averaging())), change.toStdString()));
        QVERIFY(spec.ok());
        const auto data = loadData(*spec, {});
        const ModelPlan model = planModel(*spec, data->train.shape);
        const auto buckets = planBuckets(model, spec->algorithm);
        Replica replica(model, 1);
        const std::vector<float> given(replica.weights().begin(), replica.weights().end());
        RunControl control(1, false);
        ModelledClock clock(control);
        ClientData clients{.split = splitAmongClients(*spec, data->train), .clock = &clock};
        NullSink nullSink;
        EventSequence sequence{1, Rank{0}};
        const auto runtime = makeLocalRuntime(1, control);
        LaneRecorder lane(*runtime, sequence, Lane::Compute, nullSink);
        TorchClients trainer(*spec, LearningRates(*spec, 0), data->train, clients, buckets, replica, lane);
        const bool scaffold =
            std::get<FederatedAlgorithm>(spec->algorithm).correction == ClientCorrection::Scaffold;
        const auto answer = [&](std::int64_t round, bool taken) {
            std::copy(given.begin(), given.end(), replica.weights().begin());
            if (scaffold) std::ranges::fill(trainer.serverControl(), 0.01f);
            trainer.train(3, round);
            const auto bytes = trainer.answer(1, {round}, nullptr).messages.front().bytes;
            std::vector<std::byte> sent(bytes.begin(), bytes.end());
            if (scaffold) {
                const auto more = std::as_bytes(trainer.controlChange());
                sent.insert(sent.end(), more.begin(), more.end());
            }
            trainer.settle(taken);
            return sent;
        };
        for (const bool first : {true, false}) {
            const auto refused = answer(1, false), taken = answer(1, true);
            QVERIFY(refused == taken);
            QVERIFY(answer(1, true) != taken);
            if (first) answer(2, true);
        }
    }

    // When all clients make equally many steps, their number cancels out.
    void novaOfEqualClients_equalsAveraging() {
        FederatedAlgorithm algorithm = averaging();
        const TrainingResult plain = train(clientsSpec(algorithm));
        algorithm.correction = ClientCorrection::Nova;
        QVERIFY(apart(plain.weights, train(clientsSpec(algorithm)).weights) < 1e-5);
        RunSpec skewed = clientsSpec(algorithm);
        skewed.quantitySkew = 1;
        RunSpec plainSkewed = clientsSpec(averaging());
        plainSkewed.quantitySkew = 1;
        QVERIFY(apart(train(skewed).weights, train(plainSkewed).weights) > 1e-4);
    }

    // McMahan et al. 2017: 1,663,370 parameters, ten clients, both ways.
    void cnnOfTenClients_takes133MegabytesARound() {
        RunSpec spec = clientsSpec(averaging({.clients = 100, .fraction = 0.1}, 1));
        spec.model = CnnModel{};
        spec.stop.rounds = 1;
        spec.evaluateEvery = 0;
        const Report report = train(spec).report;
        QCOMPARE(payloadOf(report), std::int64_t{133'069'600});
        QCOMPARE(report.clients.size(), std::size_t{100});
        QCOMPARE(report.history.back().payloadBytes, std::int64_t{133'069'600});
    }

    void virtualSeconds_areThoseOfTheSlowestClients() {
        RunSpec spec = clientsSpec(averaging(), RunOn::Virtual);
        const Report report = train(spec).report;
        const double predicted = report.predicted.at("seconds").to_number<double>();
        compareClosely(report.seconds, predicted, 1e-6, "seconds");
    }

    // Half of the clients, twice over their samples: an epoch a round, on however many cores.
    void epochs_areCountedOverTheClients() {
        for (const std::int64_t workers : {1, 3}) {
            RunSpec spec = clientsSpec(averaging(kTen, 4), RunOn::Threads, workers);
            spec.stop = {.epochs = 7};
            struct Epochs final : EventSink {
                using EventSink::publish;
                std::vector<int> all;
                void publish(std::span<Event> batch) override {
                    for (const Event& event : batch)
                        if (const auto* step = std::get_if<StepCompleted>(&event)) all.push_back(step->epoch);
                }
            } epochs;
            RunControl control(static_cast<int>(workers), false);
            QCOMPARE(runTraining(spec, control, epochs).report.rounds, 4);
            QCOMPARE(epochs.all, (std::vector{0, 2, 4, 6}));
        }
    }

    void answerThatIsNoNumber_isRefused_andTheRunGoesOn() {
        RunSpec spec = clientsSpec(averaging(), RunOn::Virtual);
        DeviceSpec fine, broken;
        broken.broken = 1;
        spec.cluster.devices = {fine, broken};
        const TrainingResult run = train(spec);
        QCOMPARE(run.report.status, RunState::Finished);
        QVERIFY(std::isfinite(*run.report.weightsL2) && *run.report.updateL2 > 0.1);
        std::int64_t chosen = 0, counted = 0;
        for (const ClientFigures& client : run.report.clients) {
            chosen += client.rounds;
            counted += client.counted;
        }
        QCOMPARE(chosen, 30);
        QVERIFY(counted > 0 && counted < 30);
    }

    void clientsThatAllDropOut_failTheRunWithTheReason() {
        RunSpec spec = clientsSpec(averaging(), RunOn::Virtual);
        DeviceSpec weak;
        weak.batteryJoules = 0.3;
        spec.cluster.devices = {weak};
        spec.stop.rounds = 1000;
        const Report report = train(spec).report;
        QCOMPARE(report.status, RunState::Failed);
        QVERIFY2(QString::fromStdString(report.error).contains("have run out of battery"),
                 report.error.c_str());
        QVERIFY(report.steps > 0);
    }

    void bufferedAnswers_areStale_andTheRunLearns() {
        FederatedAlgorithm algorithm = averaging();
        algorithm.buffer = 2;
        RunSpec spec = clientsSpec(algorithm, RunOn::Virtual);
        DeviceSpec fast, slow;
        slow.gflops = 0.5;
        spec.cluster.devices = {fast, slow};
        spec.stop.rounds = 20;
        const TrainingResult one = train(spec);
        QCOMPARE(one.report.status, RunState::Finished);
        QVERIFY(*one.report.testAccuracy > 0.4);
        spec.workers = 3;
        sameWeights(one, train(spec));
    }

    void clientsOnOtherMachines_learnTheSame_andSendNoSample() {
        RunSpec spec = clientsSpec(averaging(), RunOn::Processes);
        const auto data = loadData(spec, {});
        Coordinated run(spec);
        std::mutex mutex;
        std::set<std::size_t> sizes;
        bool seen = false;
        // Pieces of some samples, as the model gets them and as they are stored.
        std::vector<std::vector<std::byte>> secrets;
        for (std::int64_t i = 0; i < data->train.size(); i += 7) {
            std::vector<float> picture(784);
            data->train.gather(std::array{i}, picture);
            const auto stretch = std::as_bytes(std::span(picture).subspan(14 * 28 + 8, 12));
            if (std::set(picture.begin() + 14 * 28 + 8, picture.begin() + 14 * 28 + 20).size() > 3)
                secrets.emplace_back(stretch.begin(), stretch.end());
            const auto kept = std::as_bytes(std::span(data->train.pixels))
                                  .subspan(static_cast<std::size_t>(i) * 784 + 300, 48);
            if (std::set(kept.begin(), kept.end()).size() > 5) secrets.emplace_back(kept.begin(), kept.end());
        }
        QVERIFY(secrets.size() > 40);
        run.pool.onSent = [&](const Parcel& parcel) {
            const std::lock_guard lock(mutex);
            sizes.insert(parcel.bytes.size());
            for (const auto& secret : secrets)
                seen =
                    seen || ::memmem(parcel.bytes.data(), parcel.bytes.size(), secret.data(), secret.size());
        };
        const TrainingResult result = run.train();
        spec.runOn = RunOn::Threads;
        sameWeights(result, train(spec));
        QVERIFY(!seen);
        // Models, updates, and messages too small for a picture.
        for (const std::size_t size : sizes) QVERIFY(size == 24'655 * 4 || size <= 64);
    }

    void clientsOfALostWorker_areTrainedByTheOthers_data() {
        QTest::addColumn<bool>("adam");
        QTest::newRow("mean") << false;
        QTest::newRow("adam, which goes on with its moments") << true;
    }
    void clientsOfALostWorker_areTrainedByTheOthers() {
        QFETCH(bool, adam);
        FederatedAlgorithm algorithm = averaging();
        if (adam) algorithm.server = AdamRule{};
        RunSpec spec = clientsSpec(algorithm, RunOn::Processes, 3);
        spec.stop.rounds = 12;
        Coordinated run(spec);
        afterFirstEvaluation(run, [&] { run.pool.kill(run.pool.workers().back()); });
        const TrainingResult result = run.train();
        QCOMPARE(result.report.status, RunState::Finished);
        QCOMPARE(result.report.rounds, 12);
        spec.runOn = RunOn::Threads;
        spec.workers = 2;
        QCOMPARE(result.report.weightsSha256, train(spec).report.weightsSha256);
    }

    // A class can follow the rounds.
    void speed_slowsDownRoundsInVirtualTime() {
        const RunSpec spec = clientsSpec(FederatedAlgorithm{.clients = kTen}, RunOn::Virtual);
        const Report fast = train(spec).report;
        RunControl control(static_cast<int>(spec.workers), false);
        control.setSpeed(fast.seconds / 0.2);
        NullSink nullSink;
        QElapsedTimer timer;
        timer.start();
        const Report slow = runTraining(spec, control, nullSink).report;
        QVERIFY(timer.elapsed() >= 199);
        QCOMPARE(slow.seconds, fast.seconds);
        QCOMPARE(slow.weightsSha256, fast.weightsSha256);
    }
};

RONDO_TEST(TestFederated)

}  // namespace tst_federated

#include "tst_federated.moc"
