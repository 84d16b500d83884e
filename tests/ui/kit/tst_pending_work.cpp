#include <QCoreApplication>
#include <QTest>

#include "tests/support/test_main.h"
#include "tests/support/window/pending_count.h"
#include "ui/kit/child_process.h"
#include "ui/kit/pending_work.h"
#include "ui/kit/side_job.h"

namespace tst_pending_work {

using namespace rondo;
using namespace std::chrono_literals;
using test::pendingCount;

void doNothing(const std::stop_token& /*stop*/) {}

class TestPendingWork : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void cleanup() { QCOMPARE(pendingCount(), 0); }

    void debounceTimer_actsOnce_andIsPendingUntilThen() {
        int actions = 0;
        ui::DebounceTimer timer(1ms, [&] { ++actions; });
        timer.start();
        timer.start();
        QCOMPARE(pendingCount(), 1);
        QTRY_COMPARE(pendingCount(), 0);
        QCOMPARE(actions, 1);
        QVERIFY(!timer.isActive());
        timer.start();
        timer.stop();
        QCOMPARE(pendingCount(), 0);
        timer.start();  // It is destroyed while it is pending.
    }

    void sideJob_isPendingUntilTheLastOfAChainHasDelivered() {
        ui::SideJob job;
        bool hasDelivered = false;
        job.start(doNothing, [&] { job.start(doNothing, [&] { hasDelivered = true; }); });
        while (pendingCount() > 0) QCoreApplication::processEvents(QEventLoop::WaitForMoreEvents);
        QVERIFY(hasDelivered);
        job.start(doNothing, [] {});
        job.cancel();
        QCOMPARE(pendingCount(), 0);
        job.markAsPartOfRun();
        job.start(doNothing, [] {});
        QCOMPARE(pendingCount(), 0);
    }

    void childProcess_isPendingOnlyAsARequest() {
        ui::ChildProcess process;
        process.request("cat", {});
        QCOMPARE(pendingCount(), 1);
        process.start("cat", {});
        QCOMPARE(pendingCount(), 0);
        for (const char* program : {"true", "/no/such/program"}) {
            process.request(program, {});
            QTRY_COMPARE(pendingCount(), 0);
            QVERIFY(!process.running());
        }
    }
};

RONDO_TEST(TestPendingWork)

}  // namespace tst_pending_work

#include "tst_pending_work.moc"
