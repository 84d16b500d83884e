// Whole runs with noise for the privacy of clients.
#include <QTest>
#include <cstring>
#include <mutex>
#include <set>

#include "engine/algorithms/federated/round.h"
#include "engine/algorithms/updates/client_choice.h"
#include "engine/algorithms/updates/private_round.h"
#include "engine/estimate/predict.h"
#include "tests/support/runs/coordinated.h"
#include "tests/support/runs/small_runs.h"
#include "tests/support/test_main.h"

namespace tst_private_runs {

using namespace rondo;
using namespace rondo::test;

namespace {

RunSpec noisy(DifferentialPrivacySpec noise, RunOn runOn = RunOn::Threads, std::int64_t workers = 2) {
    RunSpec spec = clientsSpec(FederatedAlgorithm{.clients = kTen}, runOn, workers);
    spec.privacy = noise;
    return spec;
}

boost::json::object privacyIn(const Report& report) {
    return toJson(report).at("privacy").as_object();
}
bool says(const Report& report, const char* key, std::string_view words) {
    return std::string_view(privacyIn(report).at(key).as_string()).find(words) != std::string_view::npos;
}

std::shared_ptr<const Dataset> ownDigits() {
    return std::make_shared<Dataset>(loadDataset(DigitsData{100, 1}, 8, 1));
}

struct PrivacyLog final : EventSink {
    using EventSink::publish;
    std::mutex mutex;
    std::vector<TrustMeasured> measured;
    std::vector<Notice> notices;
    void publish(std::span<Event> batch) override {
        const std::lock_guard lock(mutex);
        for (const Event& event : batch) {
            if (const auto* trust = std::get_if<TrustMeasured>(&event)) measured.push_back(*trust);
            if (const auto* notice = std::get_if<Notice>(&event)) notices.push_back(*notice);
        }
    }
};

}  // namespace

class TestPrivateRuns : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void everyWayOfRunning_drawsTheSameNoise_data() {
        QTest::addColumn<bool>("atClients");
        QTest::newRow("server") << false;
        QTest::newRow("clients") << true;
    }
    void everyWayOfRunning_drawsTheSameNoise() {
        QFETCH(bool, atClients);
        const DifferentialPrivacySpec noise{.at = atClients ? NoiseAddedBy::Clients : NoiseAddedBy::Server,
                                            .multiplier = 0.3};
        const Report one = train(noisy(noise, RunOn::Threads, 1)).report;
        QCOMPARE(one.status, RunState::Finished);
        QVERIFY(*one.epsilon > 0);
        const Report threads = train(noisy(noise, RunOn::Threads, 3)).report,
                     modelled = train(noisy(noise, RunOn::Virtual)).report;
        Coordinated processes(noisy(noise, RunOn::Processes));
        const Report apart = processes.train().report;
        for (const Report* other : {&threads, &modelled, &apart}) {
            QCOMPARE(other->weightsSha256, one.weightsSha256);
            QCOMPARE(*other->epsilon, *one.epsilon);
        }
        RunSpec otherSeed = noisy(noise);
        otherSeed.seed = 8;
        QVERIFY(train(otherSeed).report.weightsSha256 != one.weightsSha256);
    }

    // As a random walk goes: with such noise, what clients learn doesn't matter.
    void model_movesAsFarAsTheNoise() {
        const RunSpec spec = noisy({.clip = 0.01, .multiplier = 100});
        const TrainingResult run = train(spec);
        const double expected = 100 * 0.01 / 5 * std::sqrt(6.0 * static_cast<double>(run.weights.size()));
        compareClosely(*run.report.updateL2, expected, 0.02, "update_l2");
    }

    void epsilon_isToldWithEachEvaluation_asPredicted() {
        const RunSpec spec = noisy({.multiplier = 2});
        RunControl control(2, false);
        PrivacyLog log;
        const Report report = runTraining(spec, control, log, {.source = dataOnce}).report;
        QCOMPARE(report.history.size(), std::size_t{3});
        QCOMPARE(log.measured.size(), report.history.size());
        for (std::size_t i = 0; i < report.history.size(); ++i) {
            QCOMPARE(*report.history[i].epsilon, accountantOf(spec)->after(report.history[i].round));
            QCOMPARE(log.measured[i].epsilon, *report.history[i].epsilon);
        }
        QCOMPARE(*report.epsilon, *report.history.back().epsilon);
        QCOMPARE(*report.epsilon, *predict(spec).epsilon);
    }

    void budget_endsTheRun_data() {
        QTest::addColumn<bool>("elsewhere");
        QTest::newRow("threads") << false;
        QTest::newRow("processes") << true;
    }
    void budget_endsTheRun() {
        QFETCH(bool, elsewhere);
        RunSpec spec = noisy({.multiplier = 2, .delta = 1e-3, .budget = 3},
                             elsewhere ? RunOn::Processes : RunOn::Threads);
        spec.stop = {.rounds = 1000};
        const std::int64_t rounds = *roundsInBudget(spec);
        QVERIFY(rounds > 1 && rounds < 100);
        Report report;
        std::vector<Notice> notices;
        if (elsewhere) {
            Coordinated run(spec);
            report = run.train().report;
            notices = run.sink.notices;
        } else {
            RunControl control(2, false);
            PrivacyLog log;
            report = runTraining(spec, control, log, {.source = dataOnce}).report;
            notices = log.notices;
        }
        QCOMPARE(report.status, RunState::Finished);
        QCOMPARE(report.rounds, rounds);
        QVERIFY(*report.epsilon <= 3 && accountantOf(spec)->after(rounds + 1) > 3);
        QVERIFY(std::ranges::any_of(notices, [](const Notice& notice) {
            return notice.text.find("privacy budget is exhausted") != std::string::npos;
        }));
    }

    // Three clients, each in every third round or so: many rounds have none.
    void roundsWithoutClients_areNoDivergence() {
        RunSpec spec = noisy({.multiplier = 0.01});
        std::get<FederatedAlgorithm>(spec.algorithm).clients = {.clients = 3, .fraction = 0.34};
        spec.stop.rounds = 12;
        std::int64_t without = 0;
        for (std::int64_t round = 0; round < 12; ++round)
            without += drawClients(*clientsOf(spec), 7, round).empty() ? 1 : 0;
        QVERIFY(without > 0);
        RunControl control(2, false);
        PrivacyLog log;
        const Report report = runTraining(spec, control, log, {.source = dataOnce}).report;
        QCOMPARE(report.status, RunState::Finished);
        QCOMPARE(report.rounds, 12);
        for (const Notice& notice : log.notices) QVERIFY(notice.kind != Notice::Kind::Divergence);
    }

    void secureAggregation_changesOnlyTheLastDigits_data() { everyWayOfRunning_drawsTheSameNoise_data(); }
    void secureAggregation_changesOnlyTheLastDigits() {
        QFETCH(bool, atClients);
        DifferentialPrivacySpec noise{.at = atClients ? NoiseAddedBy::Clients : NoiseAddedBy::Server,
                                      .multiplier = 0.1};
        const auto withDropout = [&](double dropout, RunOn runOn) {
            RunSpec spec = noisy(noise, runOn);
            std::get<FederatedAlgorithm>(spec.algorithm).clients = kAllTen;
            spec.stop.rounds = 3;
            if (dropout > 0) spec.cluster.devices.emplace_back().dropout = dropout;
            return spec;
        };
        const TrainingResult plain = train(withDropout(0.1, RunOn::Virtual));
        noise.secureAggregation = true;
        const TrainingResult masked = train(withDropout(0.1, RunOn::Virtual));
        QVERIFY(apart(plain.weights, masked.weights) < 1e-4);
        QCOMPARE(*masked.report.epsilon, *plain.report.epsilon);
        QVERIFY(says(plain.report, "trust", "must be trusted"));
        QCOMPARE(says(masked.report, "trust", "must be trusted"), !atClients);
        QCOMPARE(privacyIn(masked.report).contains("server_epsilon"), atClients);
        if (atClients)
            QVERIFY(privacyIn(masked.report).at("server_epsilon").as_double() > *masked.report.epsilon);
        Coordinated processes(withDropout(0, RunOn::Processes));
        QCOMPARE(processes.train().report.weightsSha256,
                 train(withDropout(0, RunOn::Threads)).report.weightsSha256);
    }

    // Of nine clients a third are sampled on average, so some cohorts are empty or too small to unmask.
    void secureAggregation_withTinyCohorts_stillAddsTheFullNoise() {
        RunSpec spec =
            noisy({.at = NoiseAddedBy::Clients, .clip = 0.01, .multiplier = 100, .secureAggregation = true});
        std::get<FederatedAlgorithm>(spec.algorithm).clients = {.clients = 9, .fraction = 0.34};
        spec.model = LogisticModel{};
        std::set<std::size_t> sizes;
        std::int64_t rounds = 0;
        while (!sizes.contains(0) || !sizes.contains(1))
            sizes.insert(drawClients(*clientsOf(spec), 7, rounds++).size());
        spec.stop.rounds = rounds;
        const TrainingResult run = train(spec);
        QCOMPARE(run.report.rounds, rounds);
        compareClosely(*run.report.updateL2,
                       std::sqrt(static_cast<double>(rounds * std::ssize(run.weights))) / 3, 0.04,
                       "update_l2");
    }

    // Each client's update overflows, and withholding them would leave nothing to unmask.
    void secureAggregation_sendsZerosForANonFiniteUpdate() {
        RunSpec spec = noisy({.multiplier = 0, .secureAggregation = true}, RunOn::Virtual);
        std::get<FederatedAlgorithm>(spec.algorithm).clients = kAllTen;
        spec.optimizer = SgdOptimizer{1e30, 0, 0};
        spec.stop.rounds = 1;
        const Report report = train(spec).report;
        for (const ClientFigures& client : report.clients) QCOMPARE(client.counted, 1);
        QCOMPARE(report.clients.size(), std::size_t{10});
        QCOMPARE(*report.updateL2, 0.0);
    }

    void seededNoise_isCalledReproducible() {
        RunControl control(2, false);
        RunLog log;
        const Report report = runTraining(noisy({}), control, log, {.source = dataOnce}).report;
        QVERIFY(log.hasNotice("teaching only"));
        QVERIFY(!privacyIn(report).at("secure").as_bool());
        QVERIFY(says(report, "randomness", "teaching only"));
        QVERIFY(says(report, "not_covered", "training loss"));
    }

    void secureNoise_cannotBeRepeated_andWithholdsClientMetrics_data() {
        everyWayOfRunning_drawsTheSameNoise_data();
    }
    void secureNoise_cannotBeRepeated_andWithholdsClientMetrics() {
        QFETCH(bool, atClients);
        RunSpec spec = noisy({.at = atClients ? NoiseAddedBy::Clients : NoiseAddedBy::Server,
                              .multiplier = 10,
                              .secure = true});
        std::get<FederatedAlgorithm>(spec.algorithm).clients = kAllTen;  // so only the noise can differ
        spec.stop.rounds = 1;
        RunControl control(2, false);
        RunLog log;
        const TrainingResult run = runTraining(spec, control, log, {.source = dataOnce});
        // Two runs differ by two independent noise vectors, each with a standard deviation of 1.
        const std::vector<float> other = train(spec).weights;
        double squares = 0;
        for (std::size_t i = 0; i < other.size(); ++i) squares += std::pow(run.weights[i] - other[i], 2);
        compareClosely(squares / static_cast<double>(other.size()), 2, 0.06, "variance");
        QVERIFY(privacyIn(run.report).at("secure").as_bool());
        QVERIFY(!log.hasNotice("teaching only"));
        QVERIFY(toJson(run.report).at("train_loss").is_null());
        QCOMPARE(log.returned.size(), std::size_t{10});
        for (const ClientReturned& client : log.returned)
            QVERIFY(std::isnan(client.loss) && std::isnan(client.updateNorm) && std::isnan(client.cosine));
        QCOMPARE(log.clients.back().samples, std::vector<std::int32_t>(100, ClientsDescribed::kNotShared));
    }

    void ownData_turnsSecureNoiseOn_data() {
        QTest::addColumn<bool>("atClients");
        QTest::addColumn<bool>("turnedOff");
        QTest::addColumn<bool>("secure");
        QTest::newRow("server") << false << false << true;
        QTest::newRow("clients") << true << false << true;
        QTest::newRow("turned off") << true << true << false;
    }
    void ownData_turnsSecureNoiseOn() {
        QFETCH(bool, atClients);
        QFETCH(bool, turnedOff);
        QFETCH(bool, secure);
        DifferentialPrivacySpec noise{.at = atClients ? NoiseAddedBy::Clients : NoiseAddedBy::Server};
        if (turnedOff) noise.secure = false;
        RunSpec spec = noisy(noise, RunOn::Processes);
        std::get<FederatedAlgorithm>(spec.algorithm).clients = kAllTen;
        spec.stop.rounds = 2;
        std::set<std::string> models;
        for (int time = 0; time < 2; ++time) {
            Coordinated run(spec, {ownDigits()});
            std::atomic<bool> lossSent = false;
            run.pool.onSent = [&](Parcel& parcel) {
                if (parcel.tag != kRequest || parcel.bytes.size() < sizeof(WorkerMessage)) return;
                thread_local WorkerMessage message;
                std::memcpy(&message, parcel.bytes.data(), sizeof message);
                if (message.done.lossSum != 0) lossSent = true;
            };
            const Report report = run.train().report;
            QCOMPARE(report.status, RunState::Finished);
            QCOMPARE(privacyIn(report).at("secure").as_bool(), secure);
            QCOMPARE(run.sink.hasNotice("teaching only"), !secure);
            QCOMPARE(lossSent.load(), !secure);
            models.insert(report.weightsSha256);
        }
        QCOMPARE(std::ssize(models), secure ? 2 : 1);
    }

    void largeBatches_canHaveNoiseToo() {
        RunSpec spec = noisy({.multiplier = 0.1});
        spec.algorithm = LargeBatchAlgorithm{kTen};
        const Report report = train(spec).report;
        QCOMPARE(report.status, RunState::Finished);
        QVERIFY(*report.epsilon > 0 && *report.updateL2 > 0);
    }
};

RONDO_TEST(TestPrivateRuns)

}  // namespace tst_private_runs

#include "tst_private_runs.moc"
