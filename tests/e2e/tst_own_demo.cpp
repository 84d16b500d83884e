// A user's own experiment in the window: its demo, its runs and its lesson.
#include <QTableView>
#include <QTest>

#include "tests/support/exhaustive.h"
#include "tests/support/test_main.h"
#include "tests/support/window/form_input.h"
#include "tests/support/window/keep_picture.h"
#include "tests/support/window/on_screen.h"
#include "tests/support/window/text_audit.h"
#include "tests/support/window/window_folder.h"
#include "ui/pages/lab/accuracy_explainer.h"
#include "ui/pages/lab/answer_view.h"
#include "ui/pages/lab/example_answers.h"
#include "ui/pages/lab/experiment_runs.h"
#include "ui/pages/lab/lab_page.h"
#include "ui/pages/lab/narration_bar.h"
#include "ui/pages/lab/ticked_runs_check.h"
#include "ui/pages/runs/run_list.h"
#include "ui/run/form/question_page.h"
#include "ui/views/comparison/learning_plots.h"
#include "ui/views/curves/curve_plot.h"
#include "ui/views/panels/comparison_panel.h"
#include "ui/views/panels/message_bar.h"
#include "ui/views/panels/preset_hint.h"
#include "ui/views/timeline/timeline_view.h"
#include "ui/views/topology/topology_view.h"

namespace tst_own_demo {

using namespace rondo;
using namespace rondo::ui;
using namespace rondo::test;

class TestOwnDemo final : public QObject {
    Q_OBJECT
    bool settles() const {
        QCoreApplication::processEvents();
        return QTest::qWaitFor(
            [this] {
                return !window_->controller().busy() && !window_->findChild<ExampleAnswers*>()->isRunning() &&
                       !window_->findChild<ExperimentRuns*>()->isReading();
            },
            60'000);
    }
    bool run() const {
        window_->startRun();
        return settles();
    }
    QString write(const std::string& more, const std::string& runOn = "simulated") const {
        const QString settings =
            R"({"workers": 2, "data": {"kind": "moons"}, "stop": {"steps": 4}, "run_on": "%1" %2})";
        return folder_->write("mine.json", settings.arg(runOn.c_str(), more.c_str()).toStdString());
    }
    void restart() {
        if (window_) window_->close();
        window_.reset();
        window_ = folder_->openAsInstalled(false);
        window_->show();
        QVERIFY(QTest::qWaitForWindowExposed(window_.get()));
    }
    QList<qint64> listedWorkers() const {
        QList<qint64> workers;
        for (const KeptRuns::Entry& entry : window_->kept().entries()) workers << entry.run->spec.workers;
        return workers;
    }
    QString verdict() const { return window_->findChild<PresetHint*>()->verdict(); }

    const std::string demo_ =
        R"(, "demo": {"question": "<b>How many?</b>", "hint": "<img src=x>", "measure": ["step_seconds"],
        "controls": [{"path": "workers", "label": "<i>N", "values": [2, 3, 4]}]})";
    std::unique_ptr<WindowFolder> folder_;
    std::unique_ptr<MainWindow> window_;

  private Q_SLOTS:
    void init() {
        folder_ = std::make_unique<WindowFolder>(kEngine);
        restart();
    }
    void cleanup() { window_.reset(); }

    void opening_startsNoRealWorkers_andTextStaysText() {
        for (const char* runOn : {"threads", "processes", "gloo", "class"}) {
            window_->openFile(write(demo_, runOn));
            QCoreApplication::processEvents();
            QVERIFY(window_->setup().showsQuestion());
            QVERIFY(!window_->controller().busy() && !window_->findChild<ExampleAnswers*>()->isRunning());
        }
        QCOMPARE(window_->findChild<QLabel*>("exampleQuestion")->text(), "<b>How many?</b>");
        for (const QLabel* label : window_->setup().questionPage().findChildren<QLabel*>())
            QCOMPARE(label->textFormat(), Qt::PlainText);
    }

    void aFaultyDemo_opensForCorrection_andLosesNothing() {
        const QString file = write(
            R"(, "demo": {"question": "Why?", "measure": "steps", "controls": [{"path": "wrokers", "values": [2, 3]}]})");
        window_->openFile(file);
        QCOMPARE(window_->messages().count(), 1);
        QVERIFY(window_->findChild<DemoEditor*>()->isVisible() && !window_->controller().busy());
        QVERIFY(run() && window_->store().state() == RunState::Finished);
        window_->document().save(file);
        QVERIFY(folder_->read("mine.json").contains("wrokers"));
        QVERIFY(clickInForm(window_->setup(), "Remove the demo") && !window_->setup().hasQuestion());
    }

    void anUnsavedDemo_isSetAside() {
        window_->setup().editDemo(true);
        QTest::keyClicks(window_->findChild<QWidget*>("question"), "Mine?");
        window_->openFile(write({}));
        QVERIFY(window_->session().aside().at(0).text.contains("Mine?"));
    }

    void aLesson_startsFromAFileBesideIt() {
        write(demo_);
        window_->openFile(folder_->write("lesson.md",
                                         "# Mine\nFormat: 2\nGroup: gradients\nMinutes: 1\nLearn: it\n\n## "
                                         "The run\nWatch.\n\n```open mine\npreset: "
                                         "mine.json\n```\n```run\n```\n"));
        QCOMPARE(window_->messages().count(), 0);
        QVERIFY(window_->inLesson() && window_->place() == Place::Course);
    }

    void anExperiment_keepsItsRuns_asLongAsTheirRecordings() {
        SKIP_UNLESS_EXHAUSTIVE();
        window_->openFile(write({}));
        for (const int workers : {2, 3, 4}) {
            window_->document().setWorkers(workers);
            QCOMPARE(window_->panels().get<CurvePlot>().graphicsEffect() != nullptr, workers > 2);
            QVERIFY(run() && !window_->panels().get<CurvePlot>().graphicsEffect());
        }
        QCOMPARE(listedWorkers(), QList<qint64>({2, 3, 4}));
        const QString last = window_->controller().recordingFile(), file = folder_->path("other name.json");
        const auto stepSeconds = window_->kept().entries().front().run->metrics[Metric::StepSeconds];
        window_->document().save(file);
        window_->findChild<SettingsFiles*>()->startNew();
        restart();
        QVERIFY(settles() && listedWorkers().isEmpty());
        window_->openFile(file);
        QVERIFY(settles());
        QCOMPARE(listedWorkers(), QList<qint64>({2, 3, 4}));
        QCOMPARE(window_->kept().entries().front().run->metrics[Metric::StepSeconds], stepSeconds);

        window_->kept().remove(std::array{window_->kept().entries().front().id});
        QVERIFY(QFile::remove(last));
        restart();
        QVERIFY(settles());
        QCOMPARE(listedWorkers(), QList<qint64>({3}));
        QCOMPARE(window_->kept().stored().size(), 0U);
        for (const bool isTicked : {false, true})
            window_->kept().setShown(window_->kept().entries().front().id, isTicked);
        QCOMPARE(window_->kept().stored().size(), 1U);
    }

    void runsInTheBackground_areKeptToo_andRunsComparesThemAll() {
        SKIP_UNLESS_EXHAUSTIVE();
        const QString file = write(demo_);
        window_->openFile(file);
        QVERIFY(settles() && clickInForm(window_->setup(), "Run all") && settles());
        QCOMPARE(listedWorkers(), QList<qint64>({2, 3, 4}));
        restart();
        QVERIFY(settles() && window_->setup().showsQuestion());
        const QStringList recordings = window_->controller().recordings().newestFirst();
        QVERIFY(clickInForm(window_->setup(), "Run all") && settles());
        QCOMPARE(window_->findChild<ExampleAnswers*>()->count(), 3U);
        QCOMPARE(window_->controller().recordings().newestFirst(), recordings);  // none was run again

        window_->findChild<SettingsFiles*>()->startNew();
        window_->showPlace(Place::Runs);
        auto* list = window_->findChild<RunList*>();
        QTRY_COMPARE(list->table().model()->rowCount(), 4);  // with the row of their experiment
        list->table().selectAll();
        QVERIFY(clickInForm(*list, "Co&mpare") && settles());
        QCOMPARE(window_->kept().entries().size(), 3U);
        QCOMPARE(window_->place(), Place::Lab);
    }

    void anotherStrategy_isJudgedBySpeed() {
        SKIP_UNLESS_EXHAUSTIVE();
        window_->openFile(write(R"(, "cluster": {"device_gflops": 0.001})"));
        QVERIFY(run());
        window_->document().chooseStrategy(Strategy::Zero);
        QVERIFY(run());
        QVERIFY2(verdict().startsWith("A step takes"), qPrintable(verdict()));
    }

    void controls_doNotAskToSave_butOtherEditsDo() {
        window_->openFile(write(demo_));
        SettingsDocument& document = window_->document();
        QVERIFY(clickInForm(window_->setup(), "4") && document.validSpec().workers == 4);
        QVERIFY(!document.dirty());
        document.change("batch", 16, false);
        QVERIFY(document.dirty());
        document.undoStack().undo();
        QVERIFY(!document.dirty());
        document.rename("Mine");
        QVERIFY(document.dirty() && settles());
    }

    void aSecondSlider_becomesTheAxis_withTheoryBesideTheMeasurements() {
        window_->openFile(write(
            R"(, "cluster": {"device_gflops": 1000, "link": {"gbit_per_s": 1000, "latency_us": 1000, "sharing": "fifo"}}, "demo": {"question": "Which?",
            "measure": ["step_seconds"], "controls": [{"path": "algorithm.collective", "values": ["ring", "tree"]},
            {"path": "workers", "values": [2, 3, 4, 8]}]})"));
        QVERIFY(settles() && clickInForm(window_->setup(), "Run all") && settles());
        settleLayouts();
        const AnswerView& view = window_->panels().get<AnswerView>();
        const AnswerFigure& figure = view.figure();
        QVERIFY(view.isVisible() && figure.hasLines);
        QCOMPARE(figure.seriesNames, QStringList({"Ring", "Tree"}));
        QCOMPARE(figure.series[0].names, QStringList({"2", "3", "4", "8"}));
        // Latency dominates: a ring of 8 needs 2 · 7 messages in a row, and a tree 2 · 3.
        for (const auto& [series, messages] : {std::pair(0U, 14), {1U, 6}})
            for (const auto valueOf : {&AnswerChart::value, &AnswerChart::theory})
                QCOMPARE(qRound(1000 * (figure.series[series].*valueOf)(3, Metric::StepSeconds).value_or(0)),
                         messages);
        QCOMPARE(window_->kept().entries().size(), 8U);
        QCOMPARE(textProblems(*window_), QStringList());

        QVERIFY(run());
        QVERIFY(window_->panels().get<TimelineView>().isVisible() && !view.isVisible());
    }

    void compare_chartsItsRuns_outsideADemo() {
        window_->openFile(write({}));
        QVERIFY(run());
        window_->document().chooseStrategy(Strategy::ParameterServer);
        QVERIFY(run());
        window_->panels().show({"compare"});
        QVERIFY(clickOn(*window_->panels().tabs(), "Chart"));
        const AnswerView& view = window_->panels().get<AnswerView>();
        QVERIFY(view.isVisible());
        QCOMPARE(view.figure().series.at(0).names, QStringList({"Ring", "Parameter server"}));
        QVERIFY(view.figure().wordings.value(0).contains("with the parameter server"));
        window_->panels().show({"compare"});
        QTRY_VERIFY(window_->panels().tabs()->isVisible() && !view.isVisible());
    }

    void ticks_decideTheChartAndTheHeadline() {
        window_->openFile(write({}));
        for (const int workers : {2, 3, 4}) {
            window_->document().setWorkers(workers);
            QVERIFY(run());
        }
        QVERIFY2(verdict().contains("4 workers") && verdict().contains("3 workers"), qPrintable(verdict()));
        KeptRuns& kept = window_->kept();
        kept.setShown(kept.entries()[0].id, true);
        kept.setShown(kept.entries()[1].id, false);
        QVERIFY2(verdict().contains("4 workers") && verdict().contains("2 workers"), qPrintable(verdict()));
        QCOMPARE(figureOfRuns(kept, false).series.at(0).names,
                 QStringList({"Ring, 2 workers", "Ring, 4 workers"}));

        window_->showPlace(Place::Runs);
        RunListModel& runs = window_->findChild<RunList*>()->model();
        QTRY_VERIFY(runs.runs().size() == 3 && !runs.reading());
        QVERIFY(runs.setData(runs.index(2, RunListModel::Name), "Two", Qt::EditRole));
        QCOMPARE(kept.entries()[0].name, "Two");
    }

    void aQuestionAboutLearning_isAnsweredWithCurves() {
        window_->openFile(folder_->write(
            "rates.json", R"({"run_on": "simulated", "workers": 2, "batch": 8, "data": {"kind": "moons"},
            "stop": {"steps": 40}, "evaluate_every": 10, "demo": {"question": "Which rate?", "measure": ["test_accuracy"],
            "controls": [{"path": "batch", "values": [8, 16]}]}})"));
        QVERIFY(settles() && clickInForm(window_->setup(), "Run all") && settles());
        const AnswerView& view = window_->panels().get<AnswerView>();
        QTRY_VERIFY(view.isVisible() && view.showsCurves());
        const ChartSpec& chart = view.findChild<LearningPlots*>()->overSamples().spec();
        QCOMPARE(chart.series.size(), 2U);
        QCOMPARE(qRound(chart.xs.back()), 40 * 2 * 16);
        QVERIFY(std::isnan(chart.series[0].values.back()) && chart.series[1].values.back() > 0.5);
        QCOMPARE(textProblems(*window_), QStringList());
    }

    void aRunThatLearnsNothing_isExplained_andCanBeStoppedAndRepaired() {
        window_->openFile(folder_->write(
            "high.json", R"({"run_on": "simulated", "workers": 2, "batch": 32, "stop": {"steps": 100},
            "data": {"kind": "digits", "train": 1000, "test": 200}, "model": {"kind": "mlp", "hidden": [16]},
            "optimizer": {"kind": "sgd", "learning_rate": 2, "momentum": 0.9}})"));
        QVERIFY(run());
        auto* button = window_->findChild<QToolButton*>("remedyButton");
        QTRY_COMPARE(button->text(), "Explain the accuracy");
        button->click();
        AccuracyExplainer& explainer = *window_->findChild<AccuracyExplainer*>();
        const AnswerView& view = window_->panels().get<AnswerView>();
        QVERIFY(view.isVisible() && explainer.isTraining());
        QTRY_VERIFY(view.figure().detail.contains("to go"));
        QVERIFY(clickOn(window_->topBar(), "Stop") && !explainer.isTraining());
        explainer.action().trigger();
        QTRY_VERIFY_WITH_TIMEOUT(!explainer.isTraining(), 120'000);
        QVERIFY2(view.figure().wordings.first().contains("The learning rate is too high"),
                 qPrintable(view.figure().wordings.first()));
        QCOMPARE(window_->kept().entries().size(), 1U);
        settleLayouts();
        keepPicture(*window_, "explained");
        QCOMPARE(textProblems(*window_), QStringList());
        QVERIFY(clickOn(*view.findChild<LearningPlots*>(), "Use this"));
        QTRY_COMPARE_WITH_TIMEOUT(window_->kept().entries().size(), 2U, 60'000);
        QVERIFY(window_->store().result()->testAccuracy > 0.4 && !view.isVisible());
    }

    void tickedRuns_areCheckedFairly_andTheCheckCanBeStopped() {
        window_->openFile(folder_->write(
            "slow.json", R"({"run_on": "simulated", "workers": 2, "batch": 32, "stop": {"steps": 60},
            "evaluate_every": 10, "data": {"kind": "linear", "train": 1000, "test": 300},
            "model": {"kind": "least_squares"}, "optimizer": {"kind": "sgd", "learning_rate": 0.005}})"));
        QVERIFY(run());
        window_->document().change("optimizer.momentum", 0.9, false);
        QVERIFY(run());
        auto& compare = window_->panels().get<ComparisonPanel>();
        window_->panels().show({"compare"});
        QVERIFY(clickOn(compare, "Chart"));
        const AnswerView& view = window_->panels().get<AnswerView>();
        QCOMPARE(view.figure().detail, "This rests on one seed and one learning rate.");
        FairChecker& checker = window_->findChild<TickedRunsCheck*>()->checker();
        Q_EMIT compare.fairCheckWanted();
        QTRY_VERIFY(checker.isRunning() && view.figure().detail.startsWith("Training run"));
        QVERIFY(clickOn(window_->topBar(), "Stop") && !checker.isRunning());
        Q_EMIT compare.fairCheckWanted();
        QTRY_VERIFY_WITH_TIMEOUT(view.figure().detail.startsWith("The best learning rate"), 120'000);
        QVERIFY2(view.figure().wordings.first().contains("no clear winner"),
                 qPrintable(view.figure().wordings.first()));
        QCOMPARE(window_->kept().entries().size(), 2U);
        settleLayouts();
        keepPicture(*window_, "fair-check");
        QCOMPARE(textProblems(*window_), QStringList());
    }

    void aMaximisedPicture_isNarratedUpToItsResult() {
        window_->openFile(write(demo_));
        QVERIFY(settles());
        window_->findChild<LabPage*>()->enlarge(PanelPlace::Picture);
        for (int press = 0; press < 20; ++press) window_->findChild<NarrationBar*>()->step(true);
        QCOMPARE(window_->findChild<QLabel*>("narration")->text(), "Every worker has the sum");
        QCOMPARE(window_->panels().get<TopologyView>().diagram().status().first(),
                 "Every worker has the sum");
    }
};

RONDO_TEST(TestOwnDemo)

}  // namespace tst_own_demo

#include "tst_own_demo.moc"
