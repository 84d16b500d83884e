// How many steps ranks are granted in advance.
#include <QTest>

#include "engine/training/coordinator/step_grants.h"
#include "tests/support/test_main.h"

namespace tst_step_grants {

using namespace rondo;
using namespace std::chrono_literals;

namespace {

constexpr Rank kA{0}, kB{1};

/// The rank reports these steps one after the other, each of which took as long.
void train(StepGrants& grants, Rank rank, int from, int to, Nanoseconds took) {
    for (int step = from; step < to; ++step) grants.report(rank, Step{step}, took * (step + 1));
}
/// The last step of a new grant; −2: there is none.
int upTo(StepGrants& grants, Rank rank) {
    const auto grant = grants.next(rank);
    return grant ? grant->upTo.value : -2;
}

}  // namespace

class TestStepGrants : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void aSlowRank_holdsOnlyOneStepOfASharedBudget() {
        RunControl control(2, false);
        control.makeIndependent();
        control.shareSteps(1000);
        StepGrants grants(control, 2, Step{0}, 0, 0, 0, 10);
        for (std::int32_t step = 0; step < 2; ++step)
            for (const auto& [rank, ms] : {std::pair(Rank{0}, 1), {Rank{1}, 20}}) {
                QCOMPARE(grants.next(rank).value().upTo.value, step);
                grants.report(rank, Step{step}, std::chrono::milliseconds(ms * (step + 1)));
            }
        // In 10× slow motion, their steps last 10 ms and 200 ms.
        QVERIFY(grants.next(Rank{0}).value().upTo.value > 2);
        QCOMPARE(grants.next(Rank{1}).value().upTo.value, 2);
    }

    void firstGrant_isOfTwoSteps() {
        RunControl control(2, false);
        StepGrants grants(control, 2, Step{0}, 0, 0);
        QCOMPARE(grants.furthest(), Step{-1});
        QVERIFY(!grants.expects(kA, Step{0}));
        QCOMPARE(upTo(grants, kA), 1);
        QCOMPARE(upTo(grants, kA), -2);  // granted once
        QCOMPARE(grants.furthest(), Step{1});
        QVERIFY(grants.expects(kA, Step{0}));
        QVERIFY(!grants.expects(kA, Step{1}));  // 0 comes first
        QCOMPARE(grants.granted(kA), Step{1});
        QVERIFY(!grants.expects(kB, Step{0}));  // not granted
    }
    void worldThatContinuesARun_beginsAtItsFirstStep() {
        RunControl control(2, false);
        control.beginWorld(1, Step{40});
        StepGrants grants(control, 1, Step{40}, 0, 16);
        QCOMPARE(grants.lastReported(kA), Step{39});
        QCOMPARE(upTo(grants, kA), 41);
        QVERIFY(grants.expects(kA, Step{40}));
        QVERIFY(!grants.expects(kA, Step{0}));
        train(grants, kA, 40, 47, 1ms);
        QCOMPARE(upTo(grants, kA), 47);  // the next meeting is after 48, the multiple of 16
    }
    void grants_reachFiftyMillisecondsAhead_data() {
        QTest::addColumn<int>("microseconds");
        QTest::addColumn<int>("ahead");
        QTest::newRow("10 µs: no more than 256") << 10 << 256;
        QTest::newRow("1 ms") << 1000 << 50;
        QTest::newRow("10 ms") << 10'000 << 5;
        QTest::newRow("1 s: two are needed to go on without a pause") << 1'000'000 << 2;
    }
    void grants_reachFiftyMillisecondsAhead() {
        QFETCH(int, microseconds);
        QFETCH(int, ahead);
        RunControl control(1, false);
        StepGrants grants(control, 1, Step{0}, 0, 0);
        QCOMPARE(upTo(grants, kA), 1);
        train(grants, kA, 0, 2, std::chrono::microseconds(microseconds));
        QCOMPARE(upTo(grants, kA), 1 + ahead);
        // Half of the grant is left, so there is no new one yet.
        train(grants, kA, 2, 2 + ahead / 2 - 1, std::chrono::microseconds(microseconds));
        if (ahead > 3) QCOMPARE(upTo(grants, kA), -2);
    }
    void waitingRank_getsAGrantAtOnce() {
        RunControl control(1, false);
        StepGrants grants(control, 1, Step{0}, 0, 0);
        QVERIFY(!grants.allWait());
        grants.waits(kA, Step{0});
        QVERIFY(grants.allWait());
        QCOMPARE(upTo(grants, kA), 1);
        QVERIFY(!grants.allWait());
        grants.waits(kA, Step{1});  // sent before the grant arrived
        QVERIFY(!grants.allWait());
    }

    void plannedEnd_isNotPassed() {
        RunControl control(1, false);
        StepGrants grants(control, 1, Step{0}, 3, 0);
        QCOMPARE(upTo(grants, kA), 1);
        train(grants, kA, 0, 1, 1us);
        QCOMPARE(upTo(grants, kA), 2);
        train(grants, kA, 1, 3, 1us);
        QCOMPARE(upTo(grants, kA), -2);
    }
    void evaluation_isNotPassedBeforeItIsOver() {
        RunControl control(2, false);
        StepGrants grants(control, 2, Step{0}, 0, 4);
        for (const Rank rank : {kA, kB}) {
            QCOMPARE(upTo(grants, rank), 1);
            train(grants, rank, 0, 1, 1s);
            QCOMPARE(upTo(grants, rank), 2);
            train(grants, rank, 1, 2, 1s);
            QCOMPARE(upTo(grants, rank), 3);
            train(grants, rank, 2, 4, 1s);
            grants.waits(rank, Step{4});
            QCOMPARE(upTo(grants, rank), -2);
        }
        QVERIFY(grants.allWait());
        grants.met(4);
        QCOMPARE(upTo(grants, kA), 5);
        grants.met(2);  // an earlier evaluation revokes nothing
        QCOMPARE(upTo(grants, kB), 5);
    }
    void ranksWithOverlappingSteps_areGrantedMore_alsoPastEvaluations() {
        RunControl control(1, false);
        StepGrants grants(control, 1, Step{0}, 0, 4, 3);
        QCOMPARE(upTo(grants, kA), 4);  // two ahead and three under way, beyond the meeting after step 3
    }

    void pause_closesTheFirstBorderNoRankHasCrossed() {
        RunControl control(2, false);
        StepGrants grants(control, 2, Step{0}, 0, 0);
        QCOMPARE(upTo(grants, kA), 1);
        control.pause();
        // A was granted step 1, so B must be, too: otherwise A would wait for it forever.
        QCOMPARE(upTo(grants, kB), 1);
        train(grants, kA, 0, 2, 1us);
        QCOMPARE(upTo(grants, kA), -2);
        control.stepOnce();
        QCOMPARE(upTo(grants, kA), 2);
        train(grants, kA, 2, 3, 1us);
        QCOMPARE(upTo(grants, kA), -2);
        control.resume();
        QVERIFY(upTo(grants, kA) > 3);
    }
    void stop_grantsTheEndOnce() {
        RunControl control(2, false);
        StepGrants grants(control, 2, Step{0}, 0, 0);
        upTo(grants, kA);
        control.stop();
        QCOMPARE(upTo(grants, kB), 1);  // as far as the other rank
        for (const Rank rank : {kA, kB}) {
            QVERIFY(!grants.next(rank));
            train(grants, rank, 0, 1, 1s);
            const auto grant = grants.next(rank);
            QVERIFY(grant && grant->end);
            QCOMPARE(grant->upTo, Step{1});
            QVERIFY(!grants.next(rank));
        }
        QVERIFY(grants.allWait());  // no rank has steps left
    }
    void rankThatLeft_isNotWaitedFor() {
        RunControl control(2, false);
        StepGrants grants(control, 2, Step{0}, 0, 0);
        upTo(grants, kB);
        grants.leaves(kB);
        QVERIFY(!grants.next(kB));
        QVERIFY(!grants.expects(kB, Step{0}));
        QCOMPARE(grants.furthest(), Step{-1});  // of the ranks that still train
        grants.waits(kA, Step{0});
        QVERIFY(grants.allWait());
        QCOMPARE(*grants.commonBorder(), Step{0});
    }
    void gather_stopsAllRanksBeforeTheSameStep() {
        RunControl control(2, false);
        StepGrants grants(control, 2, Step{0}, 0, 0);
        upTo(grants, kA);
        train(grants, kA, 0, 2, 1us);
        const int far = upTo(grants, kA);
        QVERIFY(far > 10);
        grants.gather();
        QVERIFY(!grants.commonBorder());
        grants.waits(kB, Step{0});
        upTo(grants, kB);
        train(grants, kB, 0, far - 1, 1us);
        QCOMPARE(upTo(grants, kB), far);  // as far as A was granted before
        train(grants, kA, 2, far + 1, 1us);
        QCOMPARE(upTo(grants, kA), -2);
        train(grants, kB, far - 1, far + 1, 1us);
        grants.waits(kA, Step{far + 1});
        QVERIFY(!grants.commonBorder());
        grants.waits(kB, Step{far + 1});
        QCOMPARE(*grants.commonBorder(), Step{far + 1});
    }
};

RONDO_TEST(TestStepGrants)

}  // namespace tst_step_grants

#include "tst_step_grants.moc"
