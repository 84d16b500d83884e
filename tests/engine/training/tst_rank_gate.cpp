// The clock of a rank elsewhere: the host's, less the time the run stood still.
#include <QTest>

#include "engine/training/messages/rank_gate.h"
#include "tests/support/test_main.h"

namespace tst_rank_gate {

using namespace rondo;
using namespace std::chrono_literals;

class TestRankGate : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void clockReadWhileTheRunStood_isNotAheadAfterwards_data() {
        QTest::addColumn<bool>("pause");
        QTest::newRow("a pause") << true;
        QTest::newRow("an evaluation") << false;
    }
    void clockReadWhileTheRunStood_isNotAheadAfterwards() {
        QFETCH(bool, pause);
        Nanoseconds host = 100s;
        BeginWorld world;
        world.runBegan = 90s;
        world.stoodStill = 1s;
        RankGate gate([](const RankReport&) {}, [&] { return host; }, world);
        QCOMPARE(gate.now(), Nanoseconds(9s));
        host = 700s;
        QCOMPARE(gate.now(), Nanoseconds(609s));  // the rank doesn't know of the pause yet
        if (pause)
            gate.take(AllowSteps{Step{3}, false, 601s});
        else
            gate.take(EvaluationOver{601s});
        QCOMPARE(gate.now(), Nanoseconds(9s));
        host += 2s;
        QCOMPARE(gate.now(), Nanoseconds(11s));
    }

    void trainingClock_startsWithTheFirstStep_andRunsInSlowMotion() {
        Nanoseconds host = 100s;
        BeginWorld world;
        world.runBegan = 99s;
        RankGate gate([](const RankReport&) {}, [&] { return host; }, world);
        gate.useTrainingClock(5);
        host = 104s;
        QCOMPARE(gate.now(), Nanoseconds(0s));
        gate.take(AllowSteps{Step{1}, false, 5s});
        host += 10s;
        QCOMPARE(gate.now(), Nanoseconds(2s));
    }

    /// The coordinator removes a worker that reports a negative time.
    void estimateBehindTheHostsClock_givesNoTimeBeforeTheRun() {
        Nanoseconds estimate = 104s - 3ms;
        BeginWorld world;
        world.runBegan = 99s;
        RankGate gate([](const RankReport&) {}, [&] { return estimate; }, world);
        gate.useTrainingClock(1);
        gate.take(AllowSteps{Step{1}, false, 5s});
        QCOMPARE(gate.now(), Nanoseconds(0s));
        estimate += 10ms;
        QCOMPARE(gate.now(), Nanoseconds(7ms));
    }

    void betterEstimateOfTheHostsClock_neverSetsItBack() {
        Nanoseconds host = 100s;
        RankGate gate([](const RankReport&) {}, [&] { return host; }, BeginWorld{});
        QCOMPARE(gate.now(), Nanoseconds(100s));
        host = 99s;
        QCOMPARE(gate.now(), Nanoseconds(100s));
        host = 101s;
        QCOMPARE(gate.now(), Nanoseconds(101s));
    }
};

RONDO_TEST(TestRankGate)

}  // namespace tst_rank_gate

#include "tst_rank_gate.moc"
