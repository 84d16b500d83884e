// rondo-cli branch, from recordings and from settings.
#include <QJsonArray>
#include <QTest>

#include "tests/support/exhaustive.h"
#include "tests/support/programs/programs.h"
#include "tests/support/test_main.h"

namespace tst_branch_command {

using namespace rondo::test;

class TestBranchCommand : public QObject {
    Q_OBJECT
    QTemporaryDir folder_;
    QString at(const char* name) const { return folder_.filePath(name); }
    static QString sha(const Outcome& outcome) { return outcome.json()["weights_sha256"].toString(); }

  private Q_SLOTS:
    void initTestCase() {
        QFile file(at("run.json"));
        QVERIFY(file.open(QIODevice::WriteOnly));
        file.write(
            R"({"run_on": "simulated", "workers": 3, "batch": 8, "stop": {"steps": 12}, "evaluate_every": 4,
                       "data": {"kind": "digits", "train": 200, "test": 50}, "model": {"kind": "logistic"}})");
    }

    void branch_repeatsItsParent_orContinuesWithoutAWorker_data() {
        QTest::addColumn<QString>("runOn");
        for (const char* runOn : {"simulated", "processes"}) QTest::newRow(runOn) << runOn;
    }
    void branch_repeatsItsParent_orContinuesWithoutAWorker() {
        SKIP_UNLESS_ROW("simulated");
        QFETCH(QString, runOn);
        const Outcome parent =
            call({"run", at("run.json"), "--set", "run_on=" + runOn, "--record", at("a.rondo"), "--json"});
        const Outcome same = call({"branch", at("a.rondo"), "--at", "5", "--json"});
        QVERIFY2(same.code == 0, qPrintable(same.err));
        QCOMPARE(sha(same), sha(parent));

        const QStringList changes{"--at",  "5", "--kill", "1", "--set", "optimizer.learning_rate=0.01",
                                  "--json"};
        const Outcome other = call(QStringList{"branch", at("a.rondo"), "--record", at("b.rondo")} + changes);
        QVERIFY2(other.code == 0, qPrintable(other.err));
        QCOMPARE(other.json()["branch"].toObject()["changes"].toArray(),
                 (QJsonArray{"kill=1", "optimizer.learning_rate=0.01"}));
        QCOMPARE(sha(call({"replay", at("b.rondo"), "--json"})), sha(other));
        QCOMPARE(call({"compare", at("a.rondo"), at("b.rondo")}).code, 0);
        QCOMPARE(call({"export", at("b.rondo"), "--to", "svg", "--out", at("b.svg")}).code, 0);
        if (runOn == "simulated")
            QCOMPARE(sha(call(QStringList{"branch", at("run.json")} + changes)), sha(other));
    }

    void newFaultsAndOverrides_nameWorkersByTheirLastingNumbers() {
        const QStringList run{"run", at("run.json"), "--set", "run_on=processes", "--json"};
        const Outcome parent =
            call(run + QStringList{"--set", R"(faults=[{"kind":"kill","worker":0,"at_step":2}])", "--set",
                                   "stop.steps=6", "--checkpoint", at("lost.ckpt")});
        QVERIFY2(parent.code == 0, qPrintable(parent.err));
        const QStringList resume =
            run + QStringList{"--resume", at("lost.ckpt"), "--set", "workers=2", "--set"};
        const Outcome slowed =
            call(resume + QStringList{R"(faults=[{"kind":"slow","worker":2,"at_step":7,"factor":2}])"});
        QVERIFY2(slowed.code == 0, qPrintable(slowed.err));
        QCOMPARE(slowed.json()["faults"].toArray().last().toObject()["worker"].toInt(), 2);
        const Outcome lost =
            call(resume + QStringList{R"(faults=[{"kind":"slow","worker":0,"at_step":7,"factor":2}])"});
        QVERIFY2(lost.code == 2 && lost.err.contains("worker 0 was lost"), qPrintable(lost.err));
    }

    void badInput_isRefused_andTheParentSurvives() {
        const qint64 size = QFileInfo(at("a.rondo")).size();
        for (const QStringList& more :
             {QStringList{"--at", "5", "--record", at("a.rondo")}, QStringList{"--at", "13"},
              QStringList{"--at", "5", "--set", "seed=2"}})
            QCOMPARE(call(QStringList{"branch", at("a.rondo")} + more).code, 2);
        QCOMPARE(QFileInfo(at("a.rondo")).size(), size);
    }
};

RONDO_TEST(TestBranchCommand)

}  // namespace tst_branch_command

#include "tst_branch_command.moc"
