// `rondo-cli lesson check --run`. tst_lesson_played checks the claims of its lessons on the runs that it
// makes anyway, so by default only one lesson is run here. tests/seeds runs all with other seeds.
#include <QJsonArray>
#include <QTemporaryDir>
#include <QTest>

#include "tests/support/exhaustive.h"
#include "tests/support/message_facts.h"
#include "tests/support/programs/programs.h"
#include "tests/support/runs/chosen_seed.h"
#include "tests/support/runs/course_files.h"
#include "tests/support/test_main.h"

namespace tst_lesson_claims {

using namespace rondo::test;

class TestLessonClaims final : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void everyClaim_holds_data() { addCourseRows(); }
    void everyClaim_holds() {
        QFETCH(QString, file);
        SKIP_UNLESS_ROW("14-cluster.md");
        QStringList arguments{"lesson", "check", file, "--run", "--json"};
        if (chosenSeed()) arguments << "--seed" << QString::number(*chosenSeed());
        const Outcome outcome = call(arguments);
        QVERIFY2(outcome.code == 0, qPrintable(outcome.err));
        const QJsonArray claims = outcome.json()["claims"].toArray();
        QVERIFY(!claims.isEmpty());
        for (const auto& claim : claims)
            for (const auto& value : claim.toObject()["values"].toArray())
                logMeasurement(qPrintable(claim.toObject()["claim"].toString()), value.toDouble());
    }

    /// Rondo 0.2.0 taught this, and no test of numbers noticed.
    void aFalseComparisonInWords_failsTheCheck() {
        const QTemporaryDir folder;
        QFile file(folder.filePath("memory.md"));
        QVERIFY(file.open(QIODevice::WriteOnly));
        file.write(
            "# Memory\nFormat: 2\nGroup: pipelines\nMinutes: 1\nLearn: nothing true\n## Run\n"
            "```open one\npreset: pipeline-gpipe\nset: stop.steps=2\nset: algorithm.micro_batches=1\n```\n"
            "```open many\nfrom: one\nset: algorithm.micro_batches=16\n```\n```run\n```\n"
            "## Result\nMicro-batches cost memory. They are faster.\n```claims\n"
            "\"cost memory\": @many.activation_bytes.0 > @one.activation_bytes.0\n```\n");
        file.close();
        const Outcome checked = call({"lesson", "check", file.fileName()});
        QCOMPARE(checked.code, 0);
        VERIFY_FACTS(checked.err.toStdString(), "Warning: …line 19: no claim…They are faster…");
        const Outcome run = call({"lesson", "check", file.fileName(), "--run"});
        QCOMPARE(run.code, 2);
        VERIFY_FACTS(run.err.toStdString(), "…line 21: \"cost memory\"…the two sides are…");
    }
};

RONDO_TEST(TestLessonClaims)

}  // namespace tst_lesson_claims

#include "tst_lesson_claims.moc"
