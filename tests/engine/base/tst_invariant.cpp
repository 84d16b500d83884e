#include <QTest>
#include <stdexcept>

#include "engine/base/invariant.h"
#include "tests/support/test_main.h"

namespace tst_invariant {

using namespace rondo;

class TestInvariant : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void brokenInvariant_throwsWithItsClaim() {
        QString message;
        try {
            checkInvariant(true, "this one holds");
            checkInvariant(false, "a link has room");
        } catch (const std::logic_error& error) {
            message = error.what();
        }
        QVERIFY2(message.contains("a link has room"), qPrintable(message));
    }
};

RONDO_TEST(TestInvariant)

}  // namespace tst_invariant

#include "tst_invariant.moc"
