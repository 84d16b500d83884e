// Members of a coordinated run fail, and the others go on.
#include <QTest>

#include "tests/support/runs/coordinated.h"
#include "tests/support/test_main.h"

namespace tst_lost_members {

using namespace rondo;
using namespace rondo::test;

class TestLostMembers : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void memberThatFails_orSendsImpossibleReports_isLostAlone_data() {
        QTest::addColumn<int>("which");
        QTest::addColumn<QString>("why");
        QTest::newRow("own failure") << 0 << "member 3: out of memory";
        QTest::newRow("a step out of turn") << 1 << "member 3 reported a step out of order";
        QTest::newRow("a meeting after 2^40 steps")
            << 2 << "member 3 requested an evaluation at the wrong step";
        QTest::newRow("steps left out") << 3 << "member 3 skipped an invalid range";
        QTest::newRow("weights of another model") << 4 << "member 3: rank 2: 3 weights, expected";
    }
    void memberThatFails_orSendsImpossibleReports_isLostAlone() {
        QFETCH(int, which);
        QFETCH(QString, why);
        const std::vector<RankReport> reports{
            RankFailed{std::nullopt, "out of memory", {}},
            StepEnded{.step = Step{9999}, .samples = 1},
            ReadyForEvaluation{std::int64_t{1} << 40, {}},
            StepsSkipped{Step{1000}, Step{2000}},
            ReadyForEvaluation{8, {1, 2, 3}},
        };
        Coordinated run(runOf(AllReduceAlgorithm{}));
        const MemberId victim = run.pool.workers()[2];
        afterFirstEvaluation(run, [&] {
            run.inbox.post({victim, reports[static_cast<std::size_t>(which)]});
        });
        const Report report = run.train().report;
        QCOMPARE(QString::fromStdString(report.error), QString());
        QCOMPARE(report.status, RunState::Finished);
        QCOMPARE(report.steps, 24);
        QCOMPARE(run.sink.worlds.size(), std::size_t{2});
        QCOMPARE(run.sink.worlds[1].workers, 3);
        const QString reason = QString::fromStdString(run.sink.worlds[1].why);
        QVERIFY2(reason.contains(why), qPrintable(reason));
    }
    void memberWithStepsItNeverReported_isLost() {
        Coordinated run(runOf(AllReduceAlgorithm{}));
        const auto members = run.pool.workers();
        afterFirstEvaluation(run, [&] { run.pool.kill(members[2]); });
        const auto strike = run.pool.onCommand;
        run.pool.onCommand = [&](MemberId member, const RankCommand& order) {
            strike(member, order);
            if (std::holds_alternative<EndWorld>(order) && member == members[1])
                run.inbox.post({member, StateAtEnd{0, RankState{1'000'000, {}, {}}, {}}});
        };
        const Report report = run.train().report;
        QCOMPARE(QString::fromStdString(report.error), QString());
        QCOMPARE(report.steps, 24);
        QCOMPARE(run.sink.worlds[1].workers, 2);
        const QString reason = QString::fromStdString(run.sink.worlds[1].why);
        QVERIFY2(reason.contains("member 2 sent a step count that does not match"), qPrintable(reason));
    }
    void serverThatFails_failsTheRunWithItsMessage() {
        Coordinated run(runOf(ParameterServerAlgorithm{}));
        const MemberId server = run.pool.workers().back() + 1;
        afterFirstEvaluation(run, [&] {
            run.inbox.post({server, RankFailed{std::nullopt, "no space", {}}});
        });
        const Report report = run.train().report;
        QCOMPARE(report.status, RunState::Failed);
        QVERIFY2(report.error.find("no space") != std::string::npos, report.error.c_str());
    }
    void runWhoseMembersAllFail_namesTheReason() {
        Coordinated run(runOf(AllReduceAlgorithm{}));
        afterFirstEvaluation(run, [&] {
            for (const MemberId member : run.pool.workers())
                run.inbox.post({member, RankFailed{std::nullopt, "no memory", {}}});
        });
        const Report report = run.train().report;
        QCOMPARE(report.status, RunState::Failed);
        QVERIFY2(report.error.find("member 4: no memory, and no workers are left") != std::string::npos,
                 report.error.c_str());
    }

    void failedRun_hasItsReport() {
        RunSpec spec = runOf(pipeline(ScheduleChoice::OneFOneB));
        spec.model = MlpModel{{31, 30, 29}};
        Coordinated run(spec);
        const MemberId victim = run.pool.workers()[2];
        afterFirstEvaluation(run, [&] { run.pool.kill(victim); });
        const Report report = run.train().report;
        QCOMPARE(report.status, RunState::Failed);
        QVERIFY(report.steps >= 8);
        QVERIFY(report.seconds > 0);
        QCOMPARE(report.history.front().step, 8);
        QVERIFY(!report.links.empty());
        QVERIFY(report.history.front().testAccuracy.has_value());
    }

    // Lost while the others wait for an evaluation.
    void everyEvaluation_isMade_whicheverMemberIsLost() {
        for (const AlgorithmSpec& algorithm :
             {AlgorithmSpec{AllReduceAlgorithm{}}, AlgorithmSpec{ParameterServerAlgorithm{}}})
            for (std::size_t victim = 0; victim < 4; ++victim) {
                Coordinated run(runOf(algorithm));
                const MemberId member = run.pool.workers()[victim];
                std::atomic<bool> struck = false;
                run.sink.onStep = [&](std::int32_t step) {
                    if (step == 7 && !struck.exchange(true)) run.pool.kill(member);
                };
                const Report report = run.train().report;
                QCOMPARE(QString::fromStdString(report.error), QString());
                QVERIFY(struck);
                QCOMPARE(run.sink.worlds.size(), std::size_t{2});
                QCOMPARE(report.history.size(), std::size_t{3});
                double before = 0;
                for (std::size_t i = 0; i < 3; ++i) {
                    QCOMPARE(report.history[i].step, std::int64_t(8 * (i + 1)));
                    QVERIFY(report.history[i].testAccuracy.has_value());
                    // Time goes on from world to world.
                    QVERIFY(report.history[i].seconds > before);
                    before = report.history[i].seconds;
                }
                QVERIFY(report.seconds >= before);
            }
    }

    void plannedFaults_followTheirMachines_andHappenOnce() {
        RunSpec spec = runOf(AllReduceAlgorithm{});
        FaultSpec pause;
        pause.kind = FaultKind::Pause;
        pause.worker = 1;
        pause.atStep = 3;
        pause.forSeconds = 0.001;
        FaultSpec slow;
        slow.kind = FaultKind::Slow;
        slow.worker = 3;  // there is none in a world of three
        slow.atStep = 20;
        slow.factor = 1.5;
        spec.faults = {pause, slow};
        Coordinated run(spec);
        const MemberId victim = run.pool.workers()[2];
        afterFirstEvaluation(run, [&] { run.pool.kill(victim); });
        const Report report = run.train().report;
        QCOMPARE(QString::fromStdString(report.error), QString());
        QCOMPARE(report.steps, 24);
        QCOMPARE(report.faults.size(), std::size_t{2});
        int pauses = 0;
        for (const FaultHappened& fault : report.faults) {
            if (fault.kind == FaultKind::Pause) ++pauses;
            if (fault.kind == FaultKind::Slow) QCOMPARE(fault.stamp.rank, Rank{3});  // it has rank 2 by then
        }
        QCOMPARE(pauses, 1);
    }

    void workerThatReturns_getsItsNumberBack() {
        struct Numbers final : EventSink {
            std::vector<std::vector<std::int32_t>> byGeneration;
            void publish(std::span<Event> batch) override {
                for (const Event& event : batch)
                    if (const auto* placed = std::get_if<WorkersPlaced>(&event))
                        byGeneration.push_back(placed->numbers);
            }
        } numbers;
        Coordinated run(runOf(AllReduceAlgorithm{}));
        const MemberId leaver = run.pool.workers()[1];
        run.pool.onCommand = [&](MemberId member, const RankCommand& order) {
            if (member != run.pool.workers()[0]) return;
            if (std::holds_alternative<EvaluationOver>(order) && numbers.byGeneration.size() == 1)
                run.inbox.post({leaver, MemberLost{"", MemberLost::How::Left}});
            if (std::holds_alternative<BeginWorld>(order) && numbers.byGeneration.size() == 2)
                run.inbox.post({leaver, MemberJoined{}});
        };
        const Report report =
            coordinateTraining(run.spec, run.control, numbers, run.pool, run.inbox, {}).report;
        QCOMPARE(QString::fromStdString(report.error), QString());
        QVERIFY(numbers.byGeneration ==
                decltype(numbers.byGeneration)({{0, 1, 2, 3}, {0, 2, 3}, {0, 2, 3, 1}}));
    }

    void remainingMembers_trainInTheLargestWorldThatTheSettingsAllow() {
        RunSpec spec = runOf(AllReduceAlgorithm{.collective = Collective::Hierarchical});
        spec.cluster.groups.size = 2;
        Coordinated run(spec);
        const MemberId victim = run.pool.workers()[2];
        afterFirstEvaluation(run, [&] { run.pool.kill(victim); });
        const Report report = run.train().report;
        QCOMPARE(QString::fromStdString(report.error), QString());
        QCOMPARE(report.steps, 24);
        QCOMPARE(run.sink.worlds[1].workers, 2);
        const QString reason = QString::fromStdString(run.sink.worlds[1].why);
        QVERIFY2(reason.contains("member 4 is on standby"), qPrintable(reason));
    }
};

RONDO_TEST(TestLostMembers)

}  // namespace tst_lost_members

#include "tst_lost_members.moc"
