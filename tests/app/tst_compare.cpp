// rondo-cli compare, on recordings of real runs.
#include <QTest>

#include "tests/support/programs/programs.h"
#include "tests/support/test_main.h"

namespace tst_compare {

using namespace rondo::test;

class TestCompare : public QObject {
    Q_OBJECT
    QTemporaryDir folder_;
    QString at(const char* name) const { return folder_.filePath(name); }

    /// Records a run in virtual time of 12 steps.
    void record(const char* name, const QStringList& more = {}) {
        const Outcome run =
            call(smallRun(R"({"kind":"all_reduce"})", "8", {"--set", "run_on=virtual", "--quiet"}) + more +
                 QStringList{"--record", at(name), "--report", at(name) + ".json"});
        QVERIFY2(run.code == 0, qPrintable(run.err));
    }

  private Q_SLOTS:
    void initTestCase() {
        record("a.rondo");
        record("again.rondo");
        record("rate.rondo", {"--set", "optimizer.learning_rate=0.05", "--set", "name=Slower"});
        record("link.rondo", {"--set", "cluster.link.gbit_per_s=0.5"});
    }

    void moreRuns_getAColumnEach() {
        const QStringList command{"compare", at("a.rondo"), at("rate.rondo"), at("link.rondo.json"),
                                  at("again.rondo")};
        const QString text = call(command).out;
        for (const char* row : {R"(A +B +C +D\s)", R"(Learning rate +(\S+) +0.05 +\1 +\1 )",
                                R"(Bandwidth +(\S+) +\1 +0.5 +\1 )"})
            QVERIFY2(text.contains(QRegularExpression(row)), qPrintable(text));
        const QJsonArray all = call(command + QStringList{"--json"}).json()["comparisons"].toArray();
        QCOMPARE(all.size(), 3);
        QCOMPARE(all[1]["figures"],
                 call({"compare", command[1], command[3], "--json"}).json().value("figures"));
    }

    void sameRunTwice_isEqual() {
        for (const char* other : {"a.rondo", "again.rondo"}) {
            const Outcome outcome = call({"compare", at("a.rondo"), at(other), "--json"});
            QVERIFY2(outcome.code == 0, qPrintable(outcome.err));
            const QJsonObject json = outcome.json();
            QVERIFY(json["settings"].toArray().isEmpty());
            QVERIFY(json["first_difference"]["weights"].isNull());
            QVERIFY(json["first_difference"]["times"].isNull());
            const QString text = call({"compare", at("a.rondo"), at("rate.rondo")}).out;
            QVERIFY2(text.contains("training loss at step 2 differs"), qPrintable(text));
            const QJsonObject figures = json["figures"].toObject();
            for (const QString& name : figures.keys()) QCOMPARE(figures[name]["a"], figures[name]["b"]);
        }
        const QString text = call({"compare", at("a.rondo"), at("again.rondo")}).out;
        QVERIFY2(text.contains("Weights: the final weights (SHA-256) and") &&
                     text.contains("identical to the nanosecond"),
                 qPrintable(text));
    }

    void otherLearningRate_showsInTheSecondStep() {
        const QJsonObject json = call({"compare", at("a.rondo"), at("rate.rondo"), "--json"}).json();
        QCOMPARE(json["settings"].toArray(),
                 (QJsonArray{QJsonObject{{"path", "optimizer.learning_rate"}, {"a", 0.03}, {"b", 0.05}}}));
        QCOMPARE(json["first_difference"]["weights"]["step"].toInt(), 1);
        QVERIFY(json["first_difference"]["times"].isNull());
        const QString text = call({"compare", at("a.rondo"), at("rate.rondo")}).out;
        QVERIFY2(text.contains("training loss at step 2 differs"), qPrintable(text));
    }

    void slowerLink_changesTimesOnly() {
        const QJsonObject json = call({"compare", at("a.rondo"), at("link.rondo"), "--json"}).json();
        QVERIFY(json["first_difference"]["weights"].isNull());
        QCOMPARE(json["first_difference"]["times"]["step"].toInt(-1), 0);
        QVERIFY(call({"compare", at("a.rondo"), at("link.rondo")}).out.contains(" at step 1. "));
        QVERIFY(json["figures"]["seconds"]["b"].toDouble() > json["figures"]["seconds"]["a"].toDouble());
    }

    void reports_canBeComparedToo() {
        const Outcome outcome = call({"compare", at("a.rondo.json"), at("rate.rondo"), "--json"});
        QVERIFY2(outcome.code == 0, qPrintable(outcome.err));
        // At the first evaluation, after four steps.
        const QJsonObject json = outcome.json();
        QCOMPARE(json["first_difference"]["weights"]["step"].toInt(), 3);
    }

    void table_fitsATerminal() {
        record("other.rondo", {"--set", "algorithm.kind=gossip", "--set", "workers=3", "--set",
                               "name=" + QString(200, 'x'), "--set", "cluster.times.backward_weight_ms=1"});
        const QString text = call({"compare", at("a.rondo"), at("other.rondo")}).out;
        const QStringList lines = text.split('\n');
        for (const QString& line : lines.mid(2)) QVERIFY2(line.size() <= 100, qPrintable(line));
        QVERIFY2(text.contains("algorithm.graph"), qPrintable(text));
    }

    void badFiles_exitWith2() {
        for (const QString& file : {QString("/no/such.rondo"), kRuns + "welcome.json", folder_.path()}) {
            const Outcome outcome = call({"compare", at("a.rondo"), file});
            QCOMPARE(outcome.code, 2);
            QVERIFY2(outcome.err.contains(file), qPrintable(outcome.err));
        }
        QCOMPARE(call({"compare", at("a.rondo")}).code, 2);
    }

    void recordingOfTheFirstVersion_isRead() {
        const QString old = sourcePath("resources/recordings/welcome.rondo");
        const Outcome outcome = call({"compare", old, at("a.rondo"), "--json"});
        QVERIFY2(outcome.code == 0, qPrintable(outcome.err));
        const QJsonObject json = outcome.json();
        QCOMPARE(json["figures"]["status"]["a"].toString(), "finished");
    }
};

RONDO_TEST(TestCompare)

}  // namespace tst_compare

#include "tst_compare.moc"
