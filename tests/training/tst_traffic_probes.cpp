// A class whose traffic has become slower measures its links again. tests/rooms/links tries real links.
#include <QTest>

#include "engine/training/coordinator/probe_budget.h"
#include "tests/support/runs/coordinated.h"
#include "tests/support/test_main.h"

namespace tst_traffic_probes {

using namespace rondo;
using namespace rondo::test;
using namespace std::chrono_literals;

RunSpec strategyNamed(const QString& name) {
    if (name == "pipeline") return pipelineSpec(RunOn::Lab, ScheduleChoice::OneFOneB);
    if (name == "PipeDream") return pipelineSpec(RunOn::Lab, ScheduleChoice::PipeDream);
    if (name == "FedAvg") return clientsSpec(FederatedAlgorithm{kTen});
    const std::map<QString, AlgorithmSpec> algorithms{
        {"ring", AllReduceAlgorithm{}},
        {"gossip", GossipAlgorithm{}},
        {"ZeRO", ZeroAlgorithm{}},
        {"local SGD", LocalSgdAlgorithm{}},
        {"server", ParameterServerAlgorithm{}},
        {"backup", ParameterServerAlgorithm{.backup = 1}},
        {"async", ParameterServerAlgorithm{.mode = ServerMode::Async}},
        {"stale", ParameterServerAlgorithm{.mode = ServerMode::Stale}}};
    return runOf(algorithms.at(name));
}

class TestTrafficProbes : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void probe_waitsForAllWorkers_andIsNoTrainingTime_data() {
        QTest::addColumn<QString>("strategy");
        for (const char* name : {"ring", "gossip", "ZeRO", "local SGD", "server", "backup", "async", "stale",
                                 "pipeline", "PipeDream", "FedAvg"})
            QTest::newRow(name) << name;
    }
    void probe_waitsForAllWorkers_andIsNoTrainingTime() {
        QFETCH(QString, strategy);
        RunSpec spec = strategyNamed(strategy);
        spec.runOn = RunOn::Lab;
        spec.stop = {.steps = 10'000'000};
        spec.evaluateEvery = 0;
        Coordinated run(spec);
        run.pool.slowSince = 0s;
        int probes = 0, stepsAfterwards = 0;
        std::mutex mutex;
        std::set<MemberId> resting;
        run.pool.onReport = [&](MemberId member, const RankReport& report) {
            const std::lock_guard lock(mutex);
            if (std::holds_alternative<StepEnded>(report)) resting.erase(member);
            if (std::holds_alternative<WaitingForStep>(report)) resting.insert(member);
            return true;
        };
        std::ptrdiff_t restingInProbe = 0;
        run.pool.onProbe = [&] {
            if (++probes == 1) return;
            const std::lock_guard lock(mutex);
            restingInProbe = std::ssize(resting);
            run.pool.skippedTime = 1h;
        };
        run.sink.onStep = [&](std::int32_t) {
            if (probes > 1 && ++stepsAfterwards == 30) run.control.stop();
        };
        const Report report = run.train().report;
        QCOMPARE(report.status, RunState::Stopped);
        QCOMPARE(probes, 2);
        QCOMPARE(restingInProbe, spec.workers);
        QVERIFY(report.seconds < 3600);
        QVERIFY(run.sink.hasNotice("measure the links again"));
    }

    void furtherProbes_takeAtMostATwentiethOfTheRun() {
        ProbeBudget budget;
        QVERIFY(budget.allows(0));
        budget.spend(5);
        double spent = 0;
        for (int second = 0; second <= 1000; ++second) {
            if (!budget.allows(second)) continue;
            budget.spend(5);
            spent += 5;
            QVERIFY(20 * spent <= second);
        }
        QCOMPARE(spent, 50.0);
    }
};

RONDO_TEST(TestTrafficProbes)

}  // namespace tst_traffic_probes

#include "tst_traffic_probes.moc"
