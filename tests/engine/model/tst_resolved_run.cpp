#include <QFile>
#include <QTemporaryDir>
#include <QTest>

#include "engine/data/sources/data_files.h"
#include "engine/estimate/predict.h"
#include "engine/settings/validate.h"
#include "tests/support/test_main.h"

namespace tst_resolved_run {

using namespace rondo;

class TestResolvedRun : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void defaults_matchResolvedDefaultSettings() { QVERIFY(ResolvedRun().data() == resolveRun({}).data()); }

    void afterResolving_nothingReadsTheFilesAgain() {
        QTemporaryDir folder;
        QFile table(folder.filePath("table.csv"));
        QVERIFY(table.open(QIODevice::WriteOnly));
        table.write("a,b,c,label\n");
        for (int row = 0; row < 200; ++row)
            table.write(QString("%1.5,%2.25,%3.75,%4\n")
                            .arg(row % 7)
                            .arg(row % 11)
                            .arg(row % 13)
                            .arg(row % 5)
                            .toUtf8());
        table.close();
        RunSpec spec;
        spec.data = CsvData{.path = table.fileName().toStdString()};
        spec.model = LogisticModel{};
        spec.stop.steps = 1;
        const ResolvedRun run = resolveRun(spec);
        QVERIFY(table.remove());

        constexpr std::int64_t kParameters = (3 + 1) * std::int64_t{5};
        QCOMPARE(run.model().parameters(), kParameters);
        QCOMPARE(predict(run).parameters, kParameters);
        spec.split = LabelsSplit{6};  // more labels than the table has
        QCOMPARE(validate(run.with(spec)).at(0).where, "split.per_worker");
        QVERIFY(run.data().shapeKnown && !resolveRun(spec).data().shapeKnown);
    }

    void modelThatDoesNotFitTheData_throwsWhenAskedFor() {
        RunSpec spec;
        spec.data = MoonsData{};
        spec.model = LenetModel{};
        const ResolvedRun run = resolveRun(spec);
        QVERIFY(run.data().shape.isInPlane());
        QVERIFY_THROWS_EXCEPTION(BadInput, run.model());
    }
};

RONDO_TEST(TestResolvedRun)

}  // namespace tst_resolved_run

#include "tst_resolved_run.moc"
