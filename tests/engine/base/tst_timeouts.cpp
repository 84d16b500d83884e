#include <QTest>

#include "engine/base/result.h"
#include "engine/base/timeouts.h"
#include "tests/support/test_main.h"

namespace tst_timeouts {

using namespace rondo;

class TestTimeouts : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void namedTimeouts_change_andOthersStay() {
        const Timeouts changed = parseTimeouts("direct_join=1,silence=600");
        QCOMPARE(changed.directJoin.count(), 1);
        QCOMPARE(changed.silence.count(), 600);
        QCOMPARE(changed.sshLogin.count(), Timeouts().sshLogin.count());
        QCOMPARE(parseTimeouts("").silence.count(), Timeouts().silence.count());
    }

    void mistake_isRefused_insteadOfIgnored() {
        for (const char* changes :
             {"silense=1", "silence", "silence=", "silence=0", "silence=-1", "silence=1.5",
              "silence=99999999999", "silence=1,", "=1", "join=1 silence=1"})
            QVERIFY_THROWS_EXCEPTION(BadInput, parseTimeouts(changes));
    }
};

RONDO_TEST(TestTimeouts)

}  // namespace tst_timeouts

#include "tst_timeouts.moc"
