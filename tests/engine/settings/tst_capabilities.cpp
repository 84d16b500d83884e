// What machines announce, and what follows from it for a run.
#include <QTest>

#include "engine/base/version.h"
#include "engine/settings/capabilities.h"
#include "tests/support/test_main.h"

namespace tst_capabilities {

using namespace rondo;

RunSpec privateRun() {
    RunSpec spec;
    spec.algorithm = FederatedAlgorithm{};
    spec.privacy = DifferentialPrivacySpec{};
    spec.weights.frozen = 1;
    return spec;
}

class TestCapabilities : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void ownAnnouncement_coversEveryRun_andFitsIntoAMessage() {
        const Announcement own(Announcement::own());
        QCOMPARE(own.version(), programVersion());
        QCOMPARE(capabilitiesOf(privateRun()).size(), std::size_t{2});
        QVERIFY(!own.whyUnfit(privateRun()));
        QVERIFY(Announcement::own().size() <= 1000);
        QVERIFY(own.has(kTimeSplitCapability));
        QVERIFY(!Announcement("rondo/0.2.0 (serving attacks)").has(kTimeSplitCapability));
    }

    void plainRun_needsNoCapability() {
        QVERIFY(capabilitiesOf(RunSpec{}).empty());
        QVERIFY(!Announcement("rondo/0.1.5 ()").whyUnfit(RunSpec{}));
    }

    void missingCapability_isNamed_andUnknownOnesAreIgnored() {
        const Announcement other("rondo/9.0.0 (teleportation differential_privacy) more");
        QCOMPARE(other.whyUnfit(privateRun()).value_or(""),
                 std::string("runs an older Rondo without frozen layers"));
    }

    void otherTexts_announceNothing() {
        for (const char* text : {"", "rondo", "rondo 0.1.0", "rondo/", "rondo/0.2.0 (", "rondo/ ()",
                                 "rondo/)(", "Mozilla/5.0 (X11; Linux x86_64)"}) {
            QVERIFY2(!Announcement(text).announced(), text);
            QVERIFY2(!Announcement(text).whyUnfit(privateRun()), text);
        }
    }

    void failureOfRondo01_isExplainedOnlyIfItConcernsACapability() {
        const Announcement old("rondo 0.1.0");
        for (const char* error : {"privacy: unknown setting", "model.frozen: unknown setting"})
            QVERIFY2(old.whyRefused(privateRun(), error).value_or("").ends_with("differential privacy"),
                     error);
        QVERIFY(!old.whyRefused(privateRun(), "model: 10 parameters take too much memory"));
        QVERIFY(!old.whyRefused(RunSpec{}, "privacy: unknown setting"));
        QVERIFY(!Announcement(Announcement::own()).whyRefused(privateRun(), "privacy: unknown setting"));
    }
};

RONDO_TEST(TestCapabilities)

}  // namespace tst_capabilities

#include "tst_capabilities.moc"
