// A script may requeue a run until it is finished, and once more.
#include <QFileInfo>
#include <QJsonArray>

#include "tests/support/exhaustive.h"
#include "tests/support/programs/programs.h"
#include "tests/support/test_main.h"

namespace tst_finished_resume {

using namespace rondo::test;

class TestFinishedResume : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void resume_trainsNothing_andKeepsItsCheckpoint_data() {
        QTest::addColumn<QString>("stop");
        QTest::addColumn<QString>("runOn");
        QTest::newRow("steps") << "stop.steps=3"
                               << "simulated";
        QTest::newRow("seconds") << "stop.seconds=0.001"
                                 << "simulated";
        QTest::newRow("accuracy") << "stop.accuracy=0.01"
                                  << "threads";
        QTest::newRow("accuracy in processes") << "stop.accuracy=0.01"
                                               << "processes";
    }
    void resume_trainsNothing_andKeepsItsCheckpoint() {
        SKIP_UNLESS_ROW("steps", "seconds", "accuracy");
        QFETCH(QString, stop);
        QFETCH(QString, runOn);
        const QTemporaryDir folder;
        const QString file = folder.filePath("run.safetensors"), copy = folder.filePath("copy.safetensors");
        QStringList run{"run", "top-k", "--json"};
        for (const QString& setting :
             QStringList{stop, "run_on=" + runOn, "workers=2", "evaluate_every=2", "data.train=200"})
            run << "--set" << setting;
        const QJsonObject first = call(run + QStringList{"--checkpoint", file}).json();
        const QDateTime written = QFileInfo(file).lastModified();
        // Training with these settings would drop the error feedback.
        run << "--set"
            << R"(compression={"kind": "none"})"
            << "--resume" << file << "--checkpoint";
        for (const QString& output : {file, copy}) {
            const QJsonObject again = call(run + QStringList{output}).json();
            QCOMPARE(again["status"].toString(), "finished");
            for (const char* key : {"steps", "weights_sha256"}) QCOMPARE(again[key], first[key]);
            QVERIFY(again["notices"].toVariant().toStringList().join(' ').contains("nothing left to train"));
        }
        QCOMPARE(QFileInfo(file).lastModified(), written);
        QVERIFY(std::abs(QFileInfo(copy).size() - QFileInfo(file).size()) <
                1000);  // the error feedback takes 400 kB
    }
};

RONDO_TEST(TestFinishedResume)

}  // namespace tst_finished_resume

#include "tst_finished_resume.moc"
