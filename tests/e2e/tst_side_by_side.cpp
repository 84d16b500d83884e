// Comparing in the window: the table, two runs side by side, a remedy and a sweep.
#include <QLabel>
#include <QPushButton>
#include <QSlider>
#include <QTableView>
#include <QTest>
#include <QToolButton>
#include <algorithm>
#include <cmath>

#include "tests/support/exhaustive.h"
#include "tests/support/test_main.h"
#include "tests/support/window/on_screen.h"
#include "tests/support/window/text_audit.h"
#include "tests/support/window/window_folder.h"
#include "ui/kit/replay_bar.h"
#include "ui/pages/lab/run_pair.h"
#include "ui/pages/lab/run_series.h"
#include "ui/pages/runs/run_list.h"
#include "ui/run/form/question_page.h"
#include "ui/run/form/setup_form.h"
#include "ui/views/comparison/side_by_side.h"
#include "ui/views/comparison/sweep_panel.h"
#include "ui/views/panels/comparison_panel.h"
#include "ui/views/panels/message_bar.h"
#include "ui/views/timeline/timeline_view.h"
#include "ui/views/topology/topology_view.h"

namespace tst_side_by_side {

using namespace rondo;
using namespace rondo::ui;
using namespace rondo::test;

class TestSideBySide final : public QObject {
    Q_OBJECT
    void open(const QString& name) {
        for (const Preset& preset : findPresets(sourcePath("resources/runs")))
            if (QFileInfo(preset.file).baseName() == name)
                window_->findChild<SettingsFiles*>()->openTemplate(preset.file);
        window_->document().change("stop.steps", 4, false);
    }
    ChartSpec sweep(const QString& example, const QString& setting) {
        open(example);
        window_->setup().showQuestion(false);
        auto* panel = window_->findChild<SweepPanel*>();
        const bool done =
            clickSweepOf(*window_, setting) && comesToShow(*panel, "Predicted for the simulated");
        return done ? panel->findChild<LineChart*>()->spec() : ChartSpec();
    }
    SideBySide& pair() const { return *window_->findChild<SideBySide*>(); }

    std::unique_ptr<WindowFolder> folder_;
    std::unique_ptr<MainWindow> window_;

  private Q_SLOTS:
    void init() {
        folder_ = std::make_unique<WindowFolder>(kEngine);
        window_ = folder_->open(false);
        window_->show();
        QVERIFY(QTest::qWaitForWindowExposed(window_.get()));
    }
    void cleanup() { window_.reset(); }

    void twoAlternatives_shareOneClock_andSoDoesRuns() {
        open("server-or-ring");
        QVERIFY(clickOn(*window_, "Run"));
        QTRY_VERIFY_WITH_TIMEOUT(window_->store().ended() && !window_->controller().busy(), 60'000);
        QVERIFY(clickOn(window_->setup(), "Ring") && clickOn(*window_, "Side by side"));
        QVERIFY(comesToShow(*window_, "A · Server") && comesToShow(pair(), "B · Ring"));
        QVERIFY(comesToShow(pair(), "with the server: a factor of 4"));
        QCOMPARE(textProblems(pair()), QStringList());
        RunColumn &a = pair().column(0), &b = pair().column(1);
        for (const PaintedText& painted : TextRecorder::record(b.timeline()))
            QVERIFY2(!painted.text.startsWith("Backward ("), "no schedule splits this backward pass");
        b.timeline().moveTo({0.002, 0.006});
        QCOMPARE(a.timeline().window().begin, 0.002);
        QCOMPARE(a.timeline().window().end, 0.006);
        pair().findChild<ReplayBar*>()->findChild<QSlider*>()->setValue(500);
        for (RunColumn* column : {&a, &b}) QCOMPARE(column->focus().playhead()->seconds, 0.004);
        a.focus().setPlayhead(Playhead{0.0145});  // all workers are pushing for the second update
        QTRY_VERIFY(std::ranges::count(TextRecorder::record(*a.findChild<TopologyView*>()),
                                       QString("0 of 8 gradients received"), &PaintedText::text) > 0);
        QVERIFY(clickOn(pair(), "Back to one run"));
        QVERIFY(!pair().isVisible());
        QVERIFY(std::holds_alternative<AllReduceAlgorithm>(window_->document().validSpec().algorithm));

        window_->showPlace(Place::Runs);
        auto* runs = window_->findChild<RunList*>()->findChild<QTableView*>();
        QTRY_COMPARE(runs->model()->rowCount(), 2);
        runs->selectAll();
        QVERIFY(clickOn(*window_, "Co&mpare"));
        QVERIFY(comesToShow(*window_, "faster per step"));
        for (const QLabel* label : pair().findChildren<QLabel*>())
            QVERIFY2(!label->text().contains("Settings: "), "the headline has already named them");
    }

    void aRemedy_runsBesideThePresentRun() {
        SKIP_UNLESS_EXHAUSTIVE();
        open("server-or-ring-straggler");
        window_->document().change("stop.steps", 40, false);
        window_->document().change("cluster.overrides.0.speed", 0.03, false);
        QVERIFY(clickOn(*window_, "Run"));
        const auto* button = window_->findChild<QToolButton*>("remedyButton");
        window_->setup().showQuestion(false);
        QTRY_VERIFY_WITH_TIMEOUT(button->text().startsWith("Split the batch by speed: "), 60'000);
        const QString offer = button->text();
        QVERIFY(clickOn(*window_, offer));
        QTRY_VERIFY_WITH_TIMEOUT(window_->findChild<SideBySide*>(), 60'000);
        QVERIFY(comesToShow(pair(), "with a split by speed, and "));
        QVERIFY(comesToShow(pair(), "a factor of " + offer.section(": ", 1).section(u'×', 0, 0)));
        QCOMPARE(window_->kept().entries().size(), std::size_t{2});
    }

    void aDamagedRecording_isNamed() {
        const QString file = folder_->write("damaged.rondo", "no recording");
        window_->findChild<RunPair*>()->showFiles(file, file);
        QTRY_VERIFY(window_->messages().text().contains("damaged.rondo"));
        QVERIFY(pair().isHidden());
    }

    void theTable_showsWhatDiffers_alsoAfterARestart() {
        SKIP_UNLESS_EXHAUSTIVE();
        open("zero-does-not-fit");
        std::vector<RunSpec> stages;
        for (const auto& spec : window_->setup().questionPage().alternatives())
            stages.push_back(spec.value());
        QVERIFY(window_->findChild<RunSeries*>()->run(stages));
        QTRY_COMPARE_WITH_TIMEOUT(window_->kept().entries().size(), std::size_t{4}, 60'000);
        window_->panels().show({"compare"});
        const auto* table = window_->findChild<ComparisonPanel*>()->findChild<QTableView*>();
        QVERIFY(!table->isColumnHidden(ComparisonModel::columnOf(Metric::PeakMemory)));
        QVERIFY(table->isColumnHidden(ComparisonModel::columnOf(Metric::Steps)) &&
                table->isColumnHidden(ComparisonModel::StepsToTarget));
        const auto memory = [&](int row) {
            return table->model()
                ->index(row, ComparisonModel::columnOf(Metric::PeakMemory))
                .data()
                .toString();
        };
        QVERIFY(memory(0).contains("does not fit") && !memory(3).contains("does not fit"));

        const auto before = window_->kept().entries().back().run;
        QTRY_VERIFY(!window_->controller().busy());
        QVERIFY(window_->close());
        window_.reset();
        window_ = folder_->open(false);
        QTRY_COMPARE(window_->kept().entries().size(), std::size_t{4});
        const KeptRun& after = *window_->kept().entries().back().run;
        QVERIFY(after.metrics[Metric::StepSeconds] &&
                after.metrics[Metric::StepSeconds] == before->metrics[Metric::StepSeconds]);
        QVERIFY(after.metrics[Metric::PeakMemory] == before->metrics[Metric::PeakMemory] &&
                after.memoryCapacity == before->memoryCapacity);
    }

    void sweepOfWorkers_givesAScalingCurve() {
        const ChartSpec chart = sweep("server-or-ring", "Workers");
        QCOMPARE(chart.y.title, QString("Speed-up"));
        QCOMPARE(chart.series[1].values, chart.xs);
        const std::vector<double>& speedups = chart.series[0].values;
        QVERIFY(speedups.size() > 5 && speedups.back() < 1.1 * speedups[4]);  // the server's link is full
        QCOMPARE(textProblems(*window_->findChild<SweepPanel*>()), QStringList());
    }

    void sweepOfMicroBatches_followsTheBubblesFormula() {
        SKIP_UNLESS_EXHAUSTIVE();
        const ChartSpec chart = sweep("pipeline-gpipe", "Micro-batches");
        QCOMPARE(chart.y.title, QString("Bubble"));
        for (std::size_t i = 0; i < chart.xs.size(); ++i)
            for (const ChartSeries& series : chart.series)
                QVERIFY(std::abs(series.values[i] - 3 / (chart.xs[i] + 3)) < 1e-4);
    }

    void sweepOfTheZeroStage_showsWhichStageFits() {
        SKIP_UNLESS_EXHAUSTIVE();
        const ChartSpec chart = sweep("zero-does-not-fit", "ZeRO stage");
        QCOMPARE(chart.y.title, QString("Memory"));
        for (std::size_t stage = 0; stage < 4; ++stage)
            QCOMPARE(chart.series.front().values[stage] <= chart.series.back().values[stage], stage == 3);
    }

    void aSweep_showsProgress_andCanBeCancelled() {
        auto* panel = window_->findChild<SweepPanel*>();
        sweep("server-or-ring", "Workers");
        panel->sweep({"workers", "Workers", {2, 4}, [](double value) { return QString::number(value); }});
        QVERIFY(labelsOf(*panel).contains("Predicted 0 of 2"));
        panel->findChild<QPushButton*>()->click();
        QVERIFY(!panel->underWay() && labelsOf(*panel).contains("Cancelled after 0 of 2"));
    }
};

RONDO_TEST(TestSideBySide)

}  // namespace tst_side_by_side

#include "tst_side_by_side.moc"
