// cluster.link.sharing: what auto chooses, and what a slow link does under each kind.
#include <QTest>

#include "engine/base/random.h"
#include "engine/data/data_files.h"
#include "engine/spec/link_sharing.h"
#include "tests/support/exhaustive.h"
#include "tests/support/runs/chosen_seed.h"
#include "tests/support/runs/small_runs.h"
#include "tests/support/test_main.h"

namespace tst_link_sharing {

using namespace rondo;
using namespace rondo::test;

RunSpec shapeOnlyRun(const AlgorithmSpec& algorithm, std::int64_t workers = 4) {
    RunSpec spec = smallSpec(RunOn::Virtual, workers, 16);
    spec.algorithm = algorithm;
    spec.model = MlpModel{.hidden = std::vector<std::int64_t>(7, 120)};
    spec.weights.modelled = true;
    spec.cluster.deviceGflops = 1;
    spec.stop = {.steps = 6};
    spec.evaluateEvery = 0;
    return spec;
}

RunSpec withSharing(RunSpec spec, LinkSharing sharing) {
    spec.cluster.link.setSharing(sharing);
    return spec;
}

bool warnsOfFifo(const Report& report) {
    return std::ranges::any_of(
        report.notices, [](const std::string& text) { return text.find("fifo") != std::string::npos; });
}

double secondsOfRun(const RunSpec& spec) {
    return train(resolveRun(spec).spec()).report.seconds;
}

RunSpec drawSynchronousRun(Random& random) {
    const AlgorithmSpec algorithms[]{AllReduceAlgorithm{},
                                     AllReduceAlgorithm{.collective = Collective::Tree},
                                     AllReduceAlgorithm{.collective = Collective::HalvingDoubling},
                                     AllReduceAlgorithm{.collective = Collective::Naive},
                                     ParameterServerAlgorithm{},
                                     ParameterServerAlgorithm{.servers = 2},
                                     GossipAlgorithm{},
                                     GossipAlgorithm{.graph = GraphKind::Star},
                                     MapReduceAlgorithm{},
                                     ZeroAlgorithm{},
                                     LocalSgdAlgorithm{.period = 2},
                                     TensorAlgorithm{},
                                     pipeline(ScheduleChoice::OneFOneB)};
    const AlgorithmSpec& algorithm = algorithms[random.below(std::size(algorithms))];
    RunSpec spec = shapeOnlyRun(algorithm, 2 + static_cast<std::int64_t>(random.below(5)));
    spec.cluster.deviceGflops = std::pow(10, random.uniform(-1, 2));
    spec.cluster.link.gbitPerS = std::pow(10, random.uniform(-2, 1));
    return spec;
}

class TestLinkSharing final : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void automatic_isFairOnlyWhereLinksDiffer_data() {
        QTest::addColumn<QString>("settings");
        QTest::addColumn<bool>("isFair");
        const QString slow = R"("overrides": [{"worker": 1, "gbit_per_s": 0.1}])";
        const QString fault = R"(}, "faults": [{"kind": "degrade_link", "worker": 1, "at_step": 2)";
        QTest::newRow("equal links") << R"("device_gflops": 1})" << false;
        QTest::newRow("a slow device") << R"("overrides": [{"worker": 1, "speed": 0.1}]})" << false;
        QTest::newRow("the usual link again") << R"("overrides": [{"worker": 1, "gbit_per_s": 1}]})" << false;
        QTest::newRow("a slow link") << slow + "}" << true;
        QTest::newRow("a slow download")
            << R"("overrides": [{"worker": 1, "down_gbit_per_s": 0.1}]})" << true;
        QTest::newRow("a fault") << R"("device_gflops": 1)" + fault + R"(, "peer": 0}])" << true;
        QTest::newRow("a medium") << R"("medium_gbit_per_s": 0.1})" << true;
        QTest::newRow("shaped") << slow + R"(, "shaped": true}, "run_on": "processes")" << true;
        QTest::newRow("shaped racks")
            << slow + R"(, "shaped": true, "groups": {"size": 2}}, "run_on": "processes")" << true;
        QTest::newRow("shaped racks of a class")
            << slow + R"(, "shaped": true, "groups": {"size": 2}}, "run_on": "class")" << false;
        QTest::newRow("real links") << slow + R"(}, "run_on": "class")" << false;
        QTest::newRow("serving") << slow + R"(}, "task": "serve")" << false;
        QTest::newRow("fixed delay") << slow + R"(, "times": {"message_ms": 1}})" << false;
        QTest::newRow("devices") << R"("devices": [{"kind": "phone"}])" + fault +
                                        R"(}], "algorithm": {"kind": "federated"})"
                                 << false;
    }
    void automatic_isFairOnlyWhereLinksDiffer() {
        QFETCH(QString, settings);
        const QString place = settings.contains("run_on") ? "" : R"(, "run_on": "simulated")";
        const QString text =
            R"({"stop": {"steps": 3}, "cluster": {"link": {"sharing": "auto"}, )" + settings + place + "}";
        const auto spec = parseRunSpec(text.toStdString());
        QVERIFY2(spec.ok(), spec ? "" : spec.error().c_str());
        QTEST(spec->cluster.link.sharing == LinkSharing::Fair, "isFair");
        QVERIFY(toText(*spec).find(R"("sharing": "auto")") != std::string::npos);
        QVERIFY(toText(settingsForWorkers(*spec)).find(R"("sharing": "auto")") == std::string::npos);
    }

    void slowLinkOfAnAsynchronousWorker_slowsOnlyThatWorker_orIsWarnedOf() {
        RunSpec spec =
            shapeOnlyRun(ParameterServerAlgorithm{.mode = ServerMode::Async, .sharedBudget = true});
        spec.stop.steps = 200;
        const Report equal = train(spec).report;
        QVERIFY(!warnsOfFifo(equal));
        spec.cluster.overrides = {{.worker = 2, .gbitPerS = 0.01}};
        const Report fifo = train(spec).report;
        QVERIFY(fifo.seconds > 10 * equal.seconds && warnsOfFifo(fifo));
        spec.cluster.link.autoSharing = true;
        const Report automatic = train(resolveRun(spec).spec()).report;
        QVERIFY(automatic.seconds < 1.5 * equal.seconds && !warnsOfFifo(automatic));
    }

    void fifo_isWarnedOf_onlyWhereItDecides() {
        RunSpec ring = shapeOnlyRun(AllReduceAlgorithm{}), server = shapeOnlyRun(ParameterServerAlgorithm{});
        ring.cluster.overrides = {{.worker = 2, .gbitPerS = 0.25}};
        QVERIFY(!warnsOfFifo(train(ring).report));
        server.faults = {{.kind = FaultKind::DegradeLink, .worker = 2, .peer = 4, .atStep = 1}};
        server.cluster.deviceGflops = 100;
        QVERIFY(secondsOfRun(server) > 1.1 * secondsOfRun(withSharing(server, LinkSharing::Fair)));
        QVERIFY(warnsOfFifo(train(server).report));
    }

    void slowingALinkOrADevice_neverSpeedsUpASynchronousRun() {
        Random random(static_cast<std::uint64_t>(chosenSeed().value_or(1)));
        double largestGain = 0, fastestSwitch = 1, slowestSwitch = 1;
        for (int trial = 0; trial < (exhaustive() ? 1500 : 100); ++trial) {
            const RunSpec equal = drawSynchronousRun(random);
            RunSpec slowed = equal;
            WorkerOverride& own = slowed.cluster.overrides.emplace_back();
            own.worker = static_cast<std::int64_t>(random.below(static_cast<std::uint64_t>(equal.workers)));
            const double fraction = std::pow(10, -std::pow(random.uniform(), 2));
            const bool slowsLink = random.below(2) == 0;
            if (slowsLink)
                own.gbitPerS = fraction * equal.cluster.link.gbitPerS;
            else
                own.speed = fraction;
            for (const LinkSharing sharing : {LinkSharing::Fifo, LinkSharing::Fair}) {
                const double gain =
                    secondsOfRun(withSharing(equal, sharing)) / secondsOfRun(withSharing(slowed, sharing)) -
                    1;
                largestGain = std::max(largestGain, gain);
                QVERIFY2(gain <= 0.02, qPrintable(QString("%1% faster: %2")
                                                      .arg(100 * gain)
                                                      .arg(toText(withSharing(slowed, sharing)).c_str())));
            }
            if (!slowsLink) continue;
            own.gbitPerS = 0.999 * equal.cluster.link.gbitPerS;
            slowed.cluster.link.autoSharing = true;
            const double jump = secondsOfRun(slowed) / secondsOfRun(equal);
            fastestSwitch = std::min(fastestSwitch, jump);
            slowestSwitch = std::max(slowestSwitch, jump);
        }
        qInfo("largest gain %.2f%%; where auto switches, a run takes %.2f to %.2f times as long",
              100 * largestGain, fastestSwitch, slowestSwitch);
    }
};

RONDO_TEST(TestLinkSharing)

}  // namespace tst_link_sharing

#include "tst_link_sharing.moc"
