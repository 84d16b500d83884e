// Which workers are named as standing still. A check stands for a second.
#include <QTest>
#include <latch>

#include "engine/base/pulse.h"
#include "engine/comm/control/standstill_watch.h"
#include "engine/comm/rank_threads.h"
#include "tests/support/message_facts.h"
#include "tests/support/test_main.h"

namespace tst_standstill_watch {

using namespace rondo;

constexpr int kQuiet = StandstillWatch::kQuietSeconds;

struct Watch {
    /// The notices of these seconds, in which worker 0 waits and worker 1 makes progress.
    std::string pass(int seconds, std::int64_t third, std::int64_t fourth = 0) {
        std::string texts;
        for (int second = 0; second < seconds; ++second)
            for (const Notice& notice : watch.check(std::vector<std::int64_t>{0, ++beats, third, fourth}))
                texts += notice.text;
        return texts;
    }
    StandstillWatch watch{4, [](std::size_t rank) { return "worker " + std::to_string(rank); }};
    std::int64_t beats = 0;
};

class TestStandstillWatch final : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void stuckWorker_isNamedOnce_andThoseThatWaitForItAreNot() {
        Watch run;
        QCOMPARE(run.pass(kQuiet, 7), std::string());
        VERIFY_FACTS(run.pass(1, 7), "Worker 2 has shown no progress for 15 s…");
        QCOMPARE(run.pass(1000, 7), std::string());
        QVERIFY(run.watch.standsStill(2) && !run.watch.standsStill(0));
    }
    void workersThatStopTogether_shareANotice() {
        VERIFY_FACTS(Watch().pass(2 * kQuiet, 7, 9), "Worker 2 and worker 3 have…");
    }
    void slowWorker_isClearedAndNotNamedForItsNextPass() {
        Watch run;
        run.pass(2 * kQuiet, 7);
        VERIFY_FACTS(run.pass(2 * kQuiet, 8), "Worker 2 is making progress again.");
        QVERIFY(!run.watch.standsStill(2));
        VERIFY_FACTS(run.pass(10 * kQuiet, 9), "Worker 2 has shown no progress…");
    }

    void pulse_isSilentDuringAWait_andChangesWithProgress() {
        Pulse pulse;
        {
            const Pulse::Scope working(&pulse);
            const std::int64_t first = pulse.read();
            QVERIFY(first != 0 && pulse.read() == first);
            Pulse::beat();
            const std::int64_t second = pulse.read();
            {
                const auto waiting = Pulse::waiting();
                QCOMPARE(pulse.read(), 0);
            }
            QVERIFY(first < second && second < pulse.read());
        }
        QCOMPARE(pulse.read(), 0);
    }
    void workOfTheCommunicationLane_countsForItsWorker() {
        Pulse pulse;
        ThreadLane lane;
        std::latch began(1), mayEnd(1);
        {
            const Pulse::Scope working(&pulse);
            lane.post([&] {
                began.count_down();
                mayEnd.wait();
            });
        }
        began.wait();
        const std::int64_t during = pulse.read();
        mayEnd.count_down();
        lane.finish();
        QVERIFY(during != 0 && pulse.read() == 0);
    }
};

RONDO_TEST(TestStandstillWatch)

}  // namespace tst_standstill_watch

#include "tst_standstill_watch.moc"
