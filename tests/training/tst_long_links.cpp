// Long links: the latencies and directions of uplinks, slow start, and deadlines under differential privacy.
#include <QTemporaryDir>
#include <QTest>

#include "engine/algorithms/federated/privacy_guarantee.h"
#include "engine/base/random.h"
#include "engine/comm/slow_start.h"
#include "engine/data/sources/data_files.h"
#include "engine/training/checkpoint/checkpoint.h"
#include "tests/support/runs/small_runs.h"
#include "tests/support/test_main.h"

namespace tst_long_links {

using namespace rondo;
using namespace rondo::test;

/// Two workers with a model of 0.2 MB, each in a site of its own behind 100 Mbit/s.
RunSpec farSites(const AlgorithmSpec& algorithm, double oneWayMs) {
    RunSpec spec = smallSpec(RunOn::Virtual, 2, 16);
    spec.algorithm = algorithm;
    spec.data = DigitsData{320, 50};
    spec.model = MlpModel{{64}};
    spec.optimizer = SgdOptimizer{0.1, 0, 0};
    spec.stop = {.steps = 12};
    spec.evaluateEvery = 0;
    spec.cluster.link.gbitPerS = 10;
    spec.cluster.sites = {{"east", {0}, 0.1, 1000 * oneWayMs}, {"west", {1}, 0.1, 1000 * oneWayMs}};
    return spec;
}

/// The workers compute for a second in each step, while their connections are idle.
RunSpec withPauses(RunSpec spec) {
    spec.cluster.times = {.forwardMs = 1000};
    return spec;
}

double stepSecondsOf(const RunSpec& spec) {
    const Report report = train(spec).report;
    return report.seconds / static_cast<double>(report.steps);
}

class TestLongLinks final : public QObject {
    Q_OBJECT
    QTemporaryDir folder_;

    Report runWith(const RunSpec& spec, TrainingOptions options) {
        RunControl control(static_cast<int>(spec.workers), true);
        NullSink sink;
        options.source = dataOnce;
        return runTraining(spec, control, sink, options).report;
    }

  private Q_SLOTS:
    /// The expected times were measured on Linux's TCP between network namespaces.
    void serverAfterAPause_takesAsLongAsOnRealTcp() {
        for (const auto& [oneWayMs, real] : {std::pair(10.0, 0.16), {25.0, 0.37}, {50.0, 0.72}}) {
            const RunSpec spec = withPauses(farSites(ParameterServerAlgorithm{}, oneWayMs));
            const Report report = train(spec).report;
            compareClosely(report.seconds / 12 - 1, real, 0.1, "a step without its pause");
            compareClosely(predict(spec).seconds.value_or(0), report.seconds, 0.005, "the prediction");
        }
    }

    /// Likewise. A chunk of the larger model needs one more round trip, but the chunks behind it need it
    /// anyway.
    void ringAfterAPause_takesAsLongAsOnRealTcp() {
        RunSpec spec = withPauses(farSites(AllReduceAlgorithm{.overlap = false}, 25));
        compareClosely(stepSecondsOf(spec) - 1, 0.37, 0.1, "two workers");
        spec.workers = 8;
        spec.stop = {.steps = 4};
        spec.cluster.times.forwardMs = 2000;
        spec.cluster.link.gbitPerS = 0.3;
        spec.cluster.sites = {{"east", {0, 1, 2, 3}, 0.3, 20'000}, {"west", {4, 5, 6, 7}, 0.3, 20'000}};
        spec.model = MlpModel{{250}};
        const double seconds = stepSecondsOf(spec) - 2;
        compareClosely(seconds, 0.57, 0.1, "eight workers");
        spec.model = MlpModel{{262}};
        compareClosely(stepSecondsOf(spec) - 2, seconds, 0.05, "slightly larger chunks");
    }

    void connection_carriesAtMostFourMebibytesPerRoundTrip() {
        const LinkTerms path{.latency = 0.05, .bytesPerSecond = 1e9};
        constexpr double kLargest = 4 << 20;
        Random random(5);
        for (const double size : {3e4, 1e6, 3e6, 8e7}) {
            // A checkpoint may have a larger window.
            CongestionWindow window{.bytes = std::int64_t{1} << 40};
            Picoseconds now{0};
            for (int message = 0; message < 200; ++message)
                now = window.send(now + picosecondsOf(0.01 * random.uniform()), size, path);
            QVERIFY(200 * size <= kLargest * (secondsOf(now) / 0.1 + 1));
            // After a round trip, a message that fits into the window leaves at once.
            const Picoseconds ready = now + picosecondsOf(0.1);
            QCOMPARE(secondsOf(window.send(ready, size, path) - ready) < 1.001 * size / 1e9, size < kLargest);
        }
    }

    void largeRing_isPredictedWithSlowStart() {
        for (const std::int64_t workers : {64, 65, 90}) {
            RunSpec spec = farSites(AllReduceAlgorithm{.overlap = false}, 20);
            spec.workers = workers;
            spec.batch = 1;
            spec.model = MlpModel{{2048}};
            spec.weights.modelled = true;
            spec.stop = {.steps = 2};
            spec.cluster.sites = {{"east", {}, 1, 20'000}, {"west", {}, 1, 20'000}};
            for (std::int64_t worker = 0; worker < workers; ++worker)
                spec.cluster.sites[worker < 32 ? 0 : 1].workers.push_back(worker);
            compareClosely(predict(spec).seconds.value_or(0), train(spec).report.seconds, 0.02,
                           "the prediction");
        }
    }

    void shortPaths_andFifo_haveNoSlowStart() {
        RunSpec spec = withPauses(farSites(ParameterServerAlgorithm{}, 0));
        spec.cluster.sites.clear();
        spec.workers = 1;
        const double onWire = 2 * 4 * 50'890 / 1.25e9;
        const auto roundTripsAt = [&](double latencyUs) {
            spec.cluster.link.latencyUs = latencyUs;
            return (stepSecondsOf(spec) - 1 - onWire) / (2e-6 * latencyUs);
        };
        compareClosely(roundTripsAt(999), 1, 0.01, "below 2 ms");
        QVERIFY(roundTripsAt(1000) > 4);
        spec.cluster.link.sharing = LinkSharing::Fifo;
        compareClosely(roundTripsAt(1000), 1, 0.01, "fifo");
    }

    void federatedRound_takesAsLongAsAServersStep() {
        for (const double oneWayMs : {10.0, 50.0})
            for (const double gflops : {0.003, 1e6}) {
                RunSpec server = farSites(ParameterServerAlgorithm{}, oneWayMs);
                server.batch = 160;
                server.cluster.deviceGflops = gflops;
                RunSpec clients = server;
                clients.algorithm = LargeBatchAlgorithm{.clients = {.clients = 2, .fraction = 1}};
                clients.stop = {.rounds = 12};
                const auto communication = [](RunSpec spec) {
                    const double far = stepSecondsOf(spec);
                    for (SiteSpec& site : spec.cluster.sites) site.latencyUs = 0;
                    return far - stepSecondsOf(spec);
                };
                compareClosely(communication(clients), communication(server), 0.02,
                               "the time that latency adds");
            }
    }

    void verdict_countsSlowStartAsLatency() {
        RunSpec spec = withPauses(farSites(ParameterServerAlgorithm{}, 50));
        QCOMPARE(train(spec).report.bottleneck.kind, BottleneckKind::Latency);
        // Each of 100 clients has a new connection, and one round trip alone would be shorter than the bytes.
        spec = farSites(FederatedAlgorithm{.clients = {.clients = 100, .fraction = 0.02}}, 10);
        spec.stop = {.rounds = 4};
        QCOMPARE(train(spec).report.bottleneck.kind, BottleneckKind::Latency);
    }

    void latenciesOfTwoSites_addUp_butNotThoseOfRacks() {
        RunSpec spec = farSites(AllReduceAlgorithm{.overlap = false}, 50);
        spec.data = MoonsData{};
        spec.model = MlpModel{{2}};
        compareClosely(stepSecondsOf(spec), 2 * 0.1, 0.001, "two sites");
        spec.cluster.sites.clear();
        spec.cluster.groups = {.size = 1, .latencyUs = 50'000};
        compareClosely(stepSecondsOf(spec), 2 * 0.05, 0.001, "two racks");
    }

    void uplink_hasARateForEachDirection() {
        for (const AlgorithmSpec& algorithm :
             {AlgorithmSpec(ParameterServerAlgorithm{}),
              {LargeBatchAlgorithm{.clients = {.clients = 2, .fraction = 1}}}}) {
            RunSpec spec = farSites(algorithm, 0);
            spec.cluster.deviceGflops = 1e6;
            spec.cluster.sites = {
                {.name = "home", .workers = {0, 1}, .gbitPerS = 0.002, .downGbitPerS = 0.05}};
            spec.compression = Fp16Compression{};
            const double bits = 2 * 32 * 50'890;
            compareClosely(stepSecondsOf(spec), bits / 2 / 2e6 + bits / 50e6, 0.01, "a step");
        }
    }

    void resumedRun_keepsItsWindows() {
        RunSpec federated = farSites(FederatedAlgorithm{.clients = {.clients = 4, .fraction = 0.5}}, 25);
        federated.stop = {.rounds = 12};
        for (const RunSpec& whole :
             {farSites(ParameterServerAlgorithm{}, 25), farSites(AllReduceAlgorithm{}, 25),
              farSites(pipeline(ScheduleChoice::GPipe), 0), federated}) {
            const std::string file = folder_.filePath(QString::number(whole.algorithm.index())).toStdString();
            RunSpec half = whole;
            (clientsOf(half) ? half.stop.rounds : half.stop.steps) = 6;
            runWith(half, {.checkpoints = {.file = file}});
            auto saved = readCheckpoint(file);
            QVERIFY2(saved.ok(), saved ? "" : saved.error().c_str());
            const Report resumed =
                runWith(whole, {.resume = std::make_shared<const Checkpoint>(*std::move(saved))});
            compareClosely(resumed.seconds, train(whole).report.seconds, 1e-9, "seconds");
        }
    }

    /// Alone, a client needs about 0.4 s. Ten at once need 3.3 s.
    void deadlineUnderPrivacy_judgesEachClientAlone() {
        RunSpec spec = farSites(FederatedAlgorithm{.clients = kAllTen}, 0);
        spec.stop = {.rounds = 3};
        spec.cluster.sites.clear();
        spec.cluster.link.gbitPerS = 0.01;
        spec.privacy = DifferentialPrivacySpec{};
        for (const LinkSharing sharing : {LinkSharing::Fair, LinkSharing::Fifo}) {
            spec.cluster.link.sharing = sharing;
            clientsOf(spec)->deadline.reset();
            const TrainingResult unlimited = train(spec);
            clientsOf(spec)->deadline = 1;
            const TrainingResult timely = train(spec);
            QCOMPARE(whyEpsilonIsVoid(spec), std::string());
            QCOMPARE(timely.weights, unlimited.weights);
            QVERIFY(timely.report.seconds > 3 * 1.5);
            clientsOf(spec)->deadline = 0.2;
            const TrainingResult late = train(spec);
            QVERIFY(late.weights != unlimited.weights);
            compareClosely(late.report.seconds, 3 * 0.2, 1e-9, "seconds");
        }
    }
};

RONDO_TEST(TestLongLinks)

}  // namespace tst_long_links

#include "tst_long_links.moc"
