// An example as it is installed: the baseline runs when it opens, and its first control charts the answer.
#include <QDir>
#include <QPushButton>
#include <QSignalSpy>
#include <QTest>
#include <QToolButton>
#include <algorithm>

#include "engine/results/demo_file.h"
#include "engine/settings/run_spec_json.h"
#include "tests/support/exhaustive.h"
#include "tests/support/places.h"
#include "tests/support/test_main.h"
#include "tests/support/window/form_input.h"
#include "tests/support/window/keep_picture.h"
#include "tests/support/window/on_screen.h"
#include "tests/support/window/text_audit.h"
#include "tests/support/window/window_folder.h"
#include "ui/pages/lab/answer_view.h"
#include "ui/pages/lab/example_answers.h"
#include "ui/pages/lab/lower_tabs.h"
#include "ui/pages/lab/run_starter.h"
#include "ui/run/form/question_page.h"
#include "ui/views/curves/curve_plot.h"
#include "ui/views/panels/message_bar.h"
#include "ui/views/panels/preset_hint.h"
#include "ui/views/topology/topology_view.h"

namespace tst_example_answers {

using namespace rondo;
using namespace rondo::ui;
using namespace rondo::test;

class TestExampleAnswers final : public QObject {
    Q_OBJECT
    /// What each alternative shows beside its name.
    QStringList bars() const {
        QStringList texts;
        for (const auto* row : window_->findChild<AlternativeBars*>()->findChildren<QAbstractButton*>())
            texts << row->accessibleDescription();
        return texts;
    }
    bool settles() const {
        QCoreApplication::processEvents();
        return QTest::qWaitFor(
            [this] {
                return !window_->controller().busy() && !window_->findChild<ExampleAnswers*>()->isRunning() &&
                       window_->store().ended();
            },
            300'000);  // Run all may train a dozen alternatives.
    }
    bool choose(const QString& name) const { return clickInForm(window_->setup(), name) && settles(); }
    AnswerView& chart() const { return window_->panels().get<AnswerView>(); }
    QString verdict() const {
        QCoreApplication::processEvents();
        return chart().isVisible() ? chart().figure().wordings.value(0)
                                   : window_->findChild<PresetHint*>()->verdict();
    }
    bool explains() const { return window_->findChild<QLabel*>("exampleWhy")->isVisible(); }
    bool curvesAreFaded() const { return window_->panels().get<CurvePlot>().graphicsEffect() != nullptr; }
    void open(const QString& name) const {
        window_->openFirst(folder_->path("resources/runs/" + name + ".json"));
    }

    const QString notRun_ = "Not run yet";
    std::unique_ptr<WindowFolder> folder_;
    std::unique_ptr<MainWindow> window_;

  private Q_SLOTS:
    void init() {
        folder_ = std::make_unique<WindowFolder>(kEngine);
        QVERIFY(QDir().mkpath(folder_->path("resources/runs")));
        const QString entry =
            R"({"file": "%1.json", "speed": %2, "title": "%1", "hint": "Look", "why": "Because",
            "picture": "curves", "question": "How many?", "measure": ["steps"], "controls": [
            {"path": "stop.steps", "values": [3, 5, 8], "names": ["Few", "Some", "Many"],
             "phrases": ["a few", "some", "many"]},
            {"path": "seed", "values": [1, 2], "names": ["One", "Two"], "phrases": ["seed 1", "seed 2"]}]})";
        const QString settings = R"({"name": "%1", "run_on": "simulated", "workers": 2, "seed": 1,
            "data": {"kind": "moons"}, "stop": {"steps": 5}})";
        const QString list = '[' + entry.arg("few", "0") + ',' + entry.arg("slow", "1e-6") + ']';
        folder_->write("resources/runs/presets.json", list.toStdString());
        for (const QString name : {"few", "slow"})
            folder_->write("resources/runs/" + name + ".json", settings.arg(name).toStdString());
        window_ = folder_->openAsInstalled();
        window_->show();
        QVERIFY(QTest::qWaitForWindowExposed(window_.get()));
        open("few");
    }
    void cleanup() { window_.reset(); }

    void theBaseline_runsAtOnce_andTheFirstChangeIsExplained() {
        QVERIFY(settles());
        QCOMPARE(bars(), QStringList({notRun_, "5", notRun_}));
        QCOMPARE(verdict(), QString("With some, the run completes 5 steps."));
        QVERIFY(!explains());
        QVERIFY(choose("Many"));
        QCOMPARE(bars(), QStringList({notRun_, "5", "8"}));
        QCOMPARE(verdict(), QString("The run completes 8 steps with many, and 5 with some."));
        QVERIFY(explains() && !curvesAreFaded());
        QCOMPARE(textProblems(*window_), QStringList());
    }

    void aChangeBeforeTheBaselineHasEnded_isStillComparedWithIt() {
        SKIP_UNLESS_EXHAUSTIVE();
        QVERIFY(window_->controller().busy());
        QVERIFY(choose("Few"));
        QTRY_COMPARE_WITH_TIMEOUT(verdict(),
                                  QString("The run completes 3 steps with a few, and 5 with some."), 60'000);
    }

    void aChangeBeforeThePreviousExampleHasStopped_isComparedWithTheBaseline() {
        SKIP_UNLESS_EXHAUSTIVE();
        QVERIFY(settles());
        open("slow");
        QTRY_COMPARE_WITH_TIMEOUT(window_->controller().state(), RunController::State::Running, 60'000);
        open("few");
        QVERIFY(window_->controller().busy());
        QVERIFY(clickInForm(window_->setup(), "Few"));
        QTRY_COMPARE_WITH_TIMEOUT(verdict(),
                                  QString("The run completes 3 steps with a few, and 5 with some."), 60'000);
    }

    void runAll_fillsTheBars_andNoAlternativeRunsTwice() {
        QVERIFY(settles());
        const QSignalSpy starts(window_->findChild<RunStarter*>(), &RunStarter::starting);
        QVERIFY(choose("Run all"));
        QCOMPARE(bars(), QStringList({"3", "5", "8"}));
        QVERIFY2(verdict().contains("with a few") && verdict().contains("with many"), qPrintable(verdict()));
        QVERIFY(chart().isVisible() && !window_->panels().get<CurvePlot>().isVisible());
        QCOMPARE(chart().sheet().rows.size(), 6U);
        QCOMPARE(chart().figure().seriesNames, QStringList({"One", "Two"}));
        QCOMPARE(textProblems(*window_), QStringList());
        QVERIFY(clickOn(*window_, "Network") && window_->panels().get<TopologyView>().isVisible());
        for (const auto& [name, steps] : {std::pair("Many", 8), {"Few", 3}, {"Some", 5}}) {
            QVERIFY(choose(name));
            QTRY_COMPARE(window_->store().result()->steps, steps);
            QVERIFY(!curvesAreFaded());
        }
        QCOMPARE(verdict(), QString("The run completes 5 steps with some, and 3 with a few."));
        window_->document().undoStack().undo();
        QTRY_COMPARE(verdict(), QString("The run completes 3 steps with a few, and 5 with some."));
        QCOMPARE(starts.count(), 0);
        QCOMPARE(window_->messages().count(), 0);
    }

    void repeats_runInTheBackground_withoutRecordings() {
        SKIP_UNLESS_EXHAUSTIVE();
        QVERIFY(settles());
        boost::json::value demo = window_->document().demo();
        demo.at("controls").as_array().pop_back();
        window_->document().setDemo(demo);
        QVERIFY(choose("Run all"));
        const QStringList recordings = window_->controller().recordings().newestFirst();
        QVERIFY(choose("Check fairly"));
        QCOMPARE(verdict(),
                 QString("Over 3 seeds, the run completes 3 steps with a few, 5 with some and 8 with many."));
        QCOMPARE(window_->controller().recordings().newestFirst(), recordings);
    }

    void aConclusionAndItsWhy_needTheirClaim() {
        SKIP_UNLESS_EXHAUSTIVE();
        QVERIFY(settles());
        folder_->write("saved.json",
                       prettyPrint(*loadDemoJson(sourcePath("resources/runs/pipeline-gpipe.json"))));
        window_->openFirst(folder_->path("saved.json"));
        QVERIFY(settles() && choose("1F1B"));
        QVERIFY2(verdict().startsWith("No. The bubble is 27%") && explains(), qPrintable(verdict()));
        window_->document().change("algorithm.micro_batches", 2, false);
        QVERIFY(choose("Run all"));
        QVERIFY2(verdict().startsWith("The bubble is 60%") && !explains(), qPrintable(verdict()));
    }

    void switchingToAsync_sharesTheBudget() {
        SKIP_UNLESS_EXHAUSTIVE();
        QVERIFY(settles());
        SettingsDocument& document = window_->document();
        document.chooseAlgorithm(ParameterServerAlgorithm{});
        const RunSpec synchronous = document.validSpec();
        document.change("algorithm.mode", "async", false);
        QVERIFY(std::get<ParameterServerAlgorithm>(document.validSpec().algorithm).sharedBudget);
        document.change("algorithm.mode", "sync", false);
        QVERIFY(document.validSpec() == synchronous);
    }

    void runAll_canBeCancelled() {
        QVERIFY(settles());
        const QStringList recordings = window_->controller().recordings().newestFirst();
        QVERIFY(clickInForm(window_->setup(), "Run all"));
        QCOMPARE(bars().front(), QString("Running…"));
        const auto buttons = window_->setup().findChildren<QPushButton*>();
        const auto cancel = std::ranges::find_if(
            buttons, [](const QPushButton* button) { return button->text().startsWith("Cancel (1 of "); });
        QVERIFY(cancel != buttons.end() && choose((*cancel)->text()));
        QCOMPARE(bars(), QStringList({notRun_, "5", notRun_}));
        QCOMPARE(window_->controller().recordings().newestFirst(), recordings);
    }

    void anotherControl_startsNewBars_besideThePreviousOnes() {
        SKIP_UNLESS_EXHAUSTIVE();
        QVERIFY(settles() && choose("Many") && choose("Two"));
        QCOMPARE(bars(), QStringList({notRun_, notRun_, "8"}));
        QCOMPARE(verdict(), QString("The run completes 8 steps with seed 2, the same as with seed 1."));
        QVERIFY(std::ranges::any_of(window_->findChildren<QLabel*>(), [](const QLabel* label) {
            return label->isVisible() && label->text() == "Thin bars: seed 1 (5, 8).";
        }));
        QVERIFY(choose("One"));
        QCOMPARE(bars(), QStringList({notRun_, "5", "8"}));
    }

    void resultsOfOtherSettings_areFadedAndLabelled() {
        SKIP_UNLESS_EXHAUSTIVE();
        window_->findChild<ExampleRunner*>()->setPatience(0);
        QVERIFY(settles() && choose("Many"));
        QCOMPARE(verdict(),
                 QString("The faded results are those with some. Press Run to get those with many."));
        QCOMPARE(window_->topBar().status(), notRun_);
        QVERIFY(curvesAreFaded() && !explains());
        keepPicture(*window_, "outdated");
        QVERIFY(choose("Some") && !curvesAreFaded());
        QVERIFY(choose("Many") && clickOn(window_->topBar(), "Run") && settles());
        QVERIFY(verdict().startsWith("The run completes 8 steps with many") && !curvesAreFaded());
    }

    void inSlowMotion_theAnswerDoesNotWaitForThePicture() {
        SKIP_UNLESS_EXHAUSTIVE();
        QVERIFY(settles());
        open("slow");
        QTRY_COMPARE_WITH_TIMEOUT(bars(), QStringList({notRun_, "5", notRun_}), 60'000);
        QVERIFY(window_->controller().busy() && !explains());
        window_->controller().stop();
        QVERIFY(settles());
    }

    void theTabs_areFolded_andTheNetworkIsOneClickAway() {
        QVERIFY(settles());
        QVERIFY(!window_->panels().tabs()->isVisible());
        QVERIFY(clickOn(*window_, "Network") && window_->panels().get<TopologyView>().isVisible());
        QVERIFY(clickOn(*window_, "Timeline and details") && window_->panels().tabs()->isVisible());
    }

    void onTheProjector_theQuestionStays() {
        SKIP_UNLESS_EXHAUSTIVE();
        window_->setTheme(Theme::projector());
        QVERIFY(settles() && window_->setup().questionPage().isVisible());
        QVERIFY(choose("Many") && explains());
        window_->document().undoStack().setIndex(0);
        QVERIFY(!window_->setup().isVisible());
    }
};

RONDO_TEST(TestExampleAnswers)

}  // namespace tst_example_answers

#include "tst_example_answers.moc"
