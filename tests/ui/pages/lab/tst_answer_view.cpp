// The large chart of an answer, with made-up results for the controls of every example.
#include <QTest>

#include "engine/results/demo_file.h"
#include "tests/support/places.h"
#include "tests/support/test_main.h"
#include "tests/support/window/keep_picture.h"
#include "tests/support/window/text_audit.h"
#include "ui/html/packed_page.h"
#include "ui/pages/lab/answer_view.h"

namespace tst_answer_view {

using namespace rondo;
using namespace rondo::ui;
using namespace rondo::test;

namespace {

/// The values grow with the alternative and with the column, and one run has diverged.
AnswerGrid madeUpGrid(const ExampleQuestion& question) {
    const ExampleControl& first = question.controls.front();
    const std::size_t columns = question.controls.size() > 1 ? question.controls[1].values.size() : 1;
    AnswerGrid grid{std::vector<std::vector<AnswerChart::Entry>>(std::max<std::size_t>(1, columns)), 0, 0};
    for (double column = 0; auto& entries : grid.columns) {
        for (const boost::json::value& value : first.values) {
            const auto spec = question.with(question.baseline, first, value);
            RunOutcome outcome{spec ? *spec : question.baseline, {}};
            const double size = (1 + static_cast<double>(entries.size()) + 2 * column) / 20;
            for (const Metric metric : question.measure) {
                outcome.metrics[metric] =
                    infoOf(metric).unit == MetricUnit::Fraction ? size : std::round(1234 * size);
                outcome.theory[metric] = 0.9 * *outcome.metrics[metric];
            }
            outcome.metrics[Metric::StepsToTarget] = outcome.metrics[Metric::StepsToTarget].value_or(1);
            outcome.ending.diverged = column == 1 && entries.empty();
            entries.push_back({outcome});
        }
        ++column;
    }
    return grid;
}

Preset example(const QString& name) {
    const std::string file = sourcePath("resources/runs/") + name.toStdString();
    return {.question = *loadQuestion(file)};
}

}  // namespace

class TestAnswerView final : public QObject {
    Q_OBJECT

  private Q_SLOTS:
    void everyExample_isLegible_inThePresentationAndTheLab() {
        QStringList problems;
        for (const Preset& listed : findPresets(sourcePath("resources/runs"))) {
            if (listed.question.controls.empty()) continue;
            const QString name = QFileInfo(listed.file).fileName();
            const Preset demo = example(name);
            for (const Theme* theme : {&Theme::light(), &Theme::projector()}) {
                AnswerView view;
                view.setSource([&demo] { return figureOfDemo(demo, madeUpGrid(demo.question)); });
                showOffscreen(view, theme->sparse ? QSize(940, 620) : QSize(1060, 630));
                view.setStyleSheet(windowSheet(*theme));
                setTheme(view, *theme);
                QCoreApplication::processEvents();
                keepPicture(view, name + '-' + theme->name);
                for (const QString& problem : textProblems(view)) problems << name + ": " + problem;
                if (view.findChild<QLabel*>("answerSentence")->text().isEmpty())
                    problems << name + ": no sentence";
            }
        }
        for (const QString& problem : problems) qWarning("%s", qPrintable(problem));
        QCOMPARE(problems.size(), 0);
    }

    void eachValue_standsUnderItsOwnNames() {
        const Preset demo = example("server-or-ring.json");
        AnswerGrid grid = madeUpGrid(demo.question);
        grid.column = 3;
        grid.chosen = 1;
        AnswerView view;
        view.setSource([&] { return figureOfDemo(demo, grid); });
        const Sheet sheet = view.sheet();
        QCOMPARE(sheet.header.first(2), QStringList({"Workers", "Strategy"}));
        QCOMPARE(sheet.rows.at(5 + 3).first(3),
                 QStringList({"16", "Ring", "494"}));  // 1234 · (1 + 1 + 6) / 20
        QCOMPARE(view.figure().series.at(1).chosen, std::optional<std::size_t>(3));
        QVERIFY(!view.figure().series.at(0).chosen);
        QVERIFY(view.figure().wordings.first().endsWith("These figures are for 16 workers."));
    }

    void aSingleColumn_isDrawnAsBars() {
        const Preset demo = example("server-or-ring.json");
        AnswerGrid grid = madeUpGrid(demo.question);
        for (std::size_t column = 1; column < grid.columns.size(); ++column)
            grid.columns[column].assign(2, {});
        const AnswerFigure figure = figureOfDemo(demo, grid);
        QVERIFY(!figure.hasLines && figure.series.size() == 1);
        QCOMPARE(figure.series.front().names, QStringList({"Server", "Ring"}));
    }
};

RONDO_TEST(TestAnswerView)

}  // namespace tst_answer_view

#include "tst_answer_view.moc"
