#include <QTest>

#include "engine/comm/control/run_control.h"
#include "tests/support/test_main.h"

namespace tst_run_control {

using namespace rondo;
using Gate = RunControl::Gate;

class TestRunControl : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void pause_closesTheFirstBorderNoRankHasCrossed() {
        RunControl control(2, false);
        QCOMPARE(control.tryEnter(Rank{0}, Step{0}), Gate::Open);
        control.pause();
        QCOMPARE(control.tryEnter(Rank{1}, Step{0}), Gate::Open);  // rank 0 may already wait for it
        QCOMPARE(control.tryEnter(Rank{0}, Step{1}), Gate::Closed);
        control.resume();
        QCOMPARE(control.tryEnter(Rank{0}, Step{1}), Gate::Open);
    }

    void scheduledPause_holdsEveryRankAfterThatManySteps_once_data() {
        QTest::addColumn<bool>("isIndependent");
        QTest::newRow("lock-step") << false;
        QTest::newRow("independent") << true;
    }
    void scheduledPause_holdsEveryRankAfterThatManySteps_once() {
        QFETCH(bool, isIndependent);
        RunControl control(2, false);
        if (isIndependent) control.makeIndependent();
        std::vector<RunState> states;
        control.listen([&](RunState state) { states.push_back(state); });
        control.pauseAfter(3);
        control.resume();  // does not cancel it
        for (const Rank rank : {Rank{0}, Rank{1}}) {
            for (int step = 0; step < 3; ++step) QCOMPARE(control.tryEnter(rank, Step{step}), Gate::Open);
            QCOMPARE(control.tryEnter(rank, Step{3}), Gate::Closed);
        }
        QCOMPARE(states, (std::vector{RunState::Running, RunState::Running, RunState::Paused}));
        control.resume();
        for (int step = 3; step < 6; ++step) QCOMPARE(control.tryEnter(Rank{0}, Step{step}), Gate::Open);
        control.pauseAfter(1);  // is in the past
        QCOMPARE(control.tryEnter(Rank{0}, Step{6}), Gate::Closed);
        control.stop();
        QCOMPARE(control.tryEnter(Rank{0}, Step{6}), Gate::End);
    }

    void requestedCheckpoint_isSavedByEachRankOnce_atTheFirstBorderNoneHasCrossed() {
        RunControl control(2, false);
        std::vector<std::pair<int, Save>> given;
        control.saveCheckpoint("before");  // kept until saveAtBorders names a callback
        control.saveAtBorders(Step{0}, 3, "every", [&](Rank rank, const Save& save) {
            given.emplace_back(rank.value, save);
            if (rank.value == 1) control.saved(save);
        });
        QCOMPARE(control.tryEnter(Rank{0}, Step{0}), Gate::Open);
        QVERIFY(control.saveCheckpoint("asked"));  // rank 0 is past border 0
        for (int step = 0; step < 4; ++step)
            for (int rank = 0; rank < 2; ++rank)
                QCOMPARE(control.tryEnter(Rank{rank}, Step{step}), Gate::Open);
        QStringList saves;
        for (const auto& [rank, save] : given)
            saves << QString("%1 gives %2 at %3").arg(rank).arg(save.file.c_str()).arg(save.border.value);
        QCOMPARE(saves, (QStringList{"0 gives before at 0", "1 gives before at 0", "0 gives asked at 1",
                                     "1 gives asked at 1", "0 gives every at 3", "1 gives every at 3"}));
        control.stop();
        control.saveCheckpoint("last");
        QCOMPARE(control.tryEnter(Rank{0}, Step{4}), Gate::End);
        QCOMPARE(given.back().second.file, std::string("last"));
        // Rank 1 never reached the last border, so its state is still missing when the run ends.
        const std::vector<Save> open = control.stopSaving();
        QCOMPARE(open.size(), std::size_t(1));
        QCOMPARE(open.front().file, std::string("last"));
        QVERIFY(!control.saveCheckpoint("too late"));
    }

    void stepOnce_opensOneStepForAll() {
        RunControl control(2, false);
        control.pause();
        QCOMPARE(control.tryEnter(Rank{0}, Step{0}), Gate::Closed);
        control.stepOnce();
        QCOMPARE(control.tryEnter(Rank{0}, Step{0}), Gate::Open);
        QCOMPARE(control.tryEnter(Rank{1}, Step{0}), Gate::Open);
        QCOMPARE(control.tryEnter(Rank{1}, Step{1}), Gate::Closed);
    }

    void virtualPause_freezesAtOnce_andAStepGoesToTheBorder() {
        RunControl control(2, true);
        QCOMPARE(control.tryEnter(Rank{0}, Step{0}), Gate::Open);
        QCOMPARE(control.tryEnter(Rank{1}, Step{0}), Gate::Open);
        control.pause();
        QVERIFY(control.frozen());
        control.stepOnce();
        QVERIFY(!control.frozen());
        QCOMPARE(control.tryEnter(Rank{0}, Step{1}), Gate::Closed);
        control.stepOnce();
        QCOMPARE(control.tryEnter(Rank{0}, Step{1}), Gate::Open);
        QCOMPARE(control.tryEnter(Rank{0}, Step{2}), Gate::Closed);
    }

    void stop_endsAllAtTheSameBorder_evenWhilePaused() {
        RunControl control(3, false);
        QCOMPARE(control.tryEnter(Rank{0}, Step{5}), Gate::Open);
        control.pause();
        control.stop();
        QVERIFY(control.stopToken().stop_requested());
        QCOMPARE(control.tryEnter(Rank{1}, Step{5}), Gate::Open);
        for (int rank = 0; rank < 3; ++rank) QCOMPARE(control.tryEnter(Rank{rank}, Step{6}), Gate::End);
    }

    void listener_getsTheStateAtOnceAndAfterEachCommand() {
        RunControl control(2, false);
        control.pause();
        std::vector<RunState> states;
        control.listen([&](RunState state) { states.push_back(state); });
        control.resume();
        control.stepOnce();
        control.stop();
        QVERIFY((states ==
                 std::vector{RunState::Paused, RunState::Running, RunState::Paused, RunState::Stopping}));
        control.listen({});
        control.pause();
        QCOMPARE(states.size(), 4u);
    }

    void speed_isNeverNegative() {
        RunControl control(1, true);
        control.setSpeed(-3);
        QCOMPARE(control.speed(), 0.0);
        control.setSpeed(0.25);
        QCOMPARE(control.speed(), 0.25);
    }

    void waiting_endsWithACommandOrItsTime() {
        RunControl control(1, true);
        const auto seen = control.commands();
        QVERIFY(!control.waitForCommandUntil(
            seen, std::chrono::steady_clock::now() + std::chrono::milliseconds(1)));
        control.pause();
        QVERIFY(control.waitForCommandUntil(seen, std::chrono::steady_clock::now() + std::chrono::hours(1)));
    }
};

RONDO_TEST(TestRunControl)

}  // namespace tst_run_control

#include "tst_run_control.moc"
