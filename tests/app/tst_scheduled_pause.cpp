// Other tests rely on a run pausing at exactly the step that they choose.
#include <QTest>

#include "tests/support/exhaustive.h"
#include "tests/support/programs/programs.h"
#include "tests/support/test_main.h"

namespace tst_scheduled_pause {

using namespace rondo::test;

class TestScheduledPause : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void runThatIsStoppedThere_hasTheWeightsOfARunOfThatLength_data() { algorithmRows(); }
    void runThatIsStoppedThere_hasTheWeightsOfARunOfThatLength() {
        QFETCH(QString, algorithm);
        QStringList places{"simulated", "threads"};
        if (exhaustive() || isRow({"ring"})) places << "processes";
        for (const QString& place : places) {
            const QStringList run = smallRun(algorithm, "8,8,8", {"--set", "run_on=" + place});
            PausedProgram paused(run, 5);
            QVERIFY2(paused.hasPaused, qPrintable(paused.errors));
            paused.terminate();
            QCOMPARE(paused.code(), 0);
            const QJsonObject stopped = paused.json();
            const QJsonObject finished = call(run + QStringList{"--set", "stop.steps=5"}).json();
            QCOMPARE(stopped["status"].toString(), "stopped");
            QCOMPARE(stopped["steps"].toInt(), 5);
            QCOMPARE(stopped["weights_sha256"].toString(), finished["weights_sha256"].toString("missing"));
        }
    }

    void stepThatIsNoNumber_isRefused() {
        QProcessEnvironment environment = QProcessEnvironment::systemEnvironment();
        for (const char* steps : {"", "0", "5x", "99999999999"}) {
            environment.insert("RONDO_PAUSE_AT", steps);
            QCOMPARE(Program(quick(), {}, environment).code(), 2);
        }
    }
};

RONDO_TEST(TestScheduledPause)

}  // namespace tst_scheduled_pause

#include "tst_scheduled_pause.moc"
