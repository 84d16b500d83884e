#include <QFile>
#include <QTest>
#include <limits>

#include "tests/support/places.h"
#include "tests/support/test_main.h"
#include "tests/support/window/text_audit.h"
#include "ui/kit/line_chart.h"
#include "ui/kit/number_text.h"
#include "ui/tr.h"

namespace tst_line_chart {

using namespace rondo::ui;

ChartSpec ringTraffic(double modelBytes) {
    ChartSpec chart{.x = {tr("Workers"), wholeText, true},
                    .y = {tr("Sent per worker"), bytesText},
                    .xs = {2, 4, 8, 16, 32},
                    .series = {{tr("Ring"), {}}, {tr("Limit"), {}, true}}};
    for (const double workers : chart.xs) {
        chart.series[0].values.push_back(2 * modelBytes * (workers - 1) / workers);
        chart.series[1].values.push_back(2 * modelBytes);
    }
    return chart;
}

QString contentsOf(const QString& path) {
    QFile file(QString(rondo::test::sourcePath()) + "/" + path);
    return file.open(QIODevice::ReadOnly) ? QString::fromUtf8(file.readAll()) : QString();
}

class TestLineChart : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void theManualsRecipe_givesAChartWithTooltipAndTable() {
        const QString recipe =
            contentsOf(".github/CONTRIBUTING.md").section("### A chart", 1).section("```", 1, 1).mid(4);
        QVERIFY(recipe.startsWith("ChartSpec") &&
                contentsOf("tests/ui/kit/tst_line_chart.cpp").contains(recipe));
        LineChart chart;
        chart.resize(500, 240);
        chart.present(ringTraffic(1e6));
        chart.show();
        QCOMPARE(rondo::test::textProblems(chart), QStringList());
        QCOMPARE(chart.tipAt({280, 100}),
                 QString("Workers: 8\nRing: %1\nLimit: %2").arg(bytesText(1.75e6), bytesText(2e6)));
        QCOMPARE(chart.sheet().rows.size(), std::size_t{5});
        QCOMPARE(chart.sheet().rows[1][1].toDouble(), 1.5e6);
    }

    void missingValues_areGaps() {
        ChartSpec spec = ringTraffic(1e6);
        spec.series[0].values[0] = std::numeric_limits<double>::quiet_NaN();
        spec.series[1].values.clear();
        LineChart chart;
        chart.present(spec);
        QCOMPARE(chart.tipAt({0, 100}), QString("Workers: 2"));
        QCOMPARE(chart.sheet().rows[0], QStringList({"2", "", ""}));
        chart.present({});
        QCOMPARE(chart.tipAt({0, 100}), QString());
    }
};

RONDO_TEST(TestLineChart)

}  // namespace tst_line_chart

#include "tst_line_chart.moc"
