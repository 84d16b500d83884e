// An example in the window: its question, the verdict and its button, a change as a comparison, the replay
// after the run, and what remains of it when something else is opened.
#include <QTabBar>
#include <QTest>
#include <QToolButton>

#include "tests/support/exhaustive.h"
#include "tests/support/test_main.h"
#include "tests/support/window/form_input.h"
#include "tests/support/window/keep_picture.h"
#include "tests/support/window/on_screen.h"
#include "tests/support/window/text_audit.h"
#include "tests/support/window/window_folder.h"
#include "ui/kit/line_chart.h"
#include "ui/kit/segmented_control.h"
#include "ui/pages/course/views/client/round_updates.h"
#include "ui/pages/lab/accuracy_explainer.h"
#include "ui/pages/lab/answer_view.h"
#include "ui/pages/lab/example_answers.h"
#include "ui/pages/lab/example_runner.h"
#include "ui/pages/run_name.h"
#include "ui/run/form/question_page.h"
#include "ui/views/comparison/learning_plots.h"
#include "ui/views/comparison/side_by_side.h"
#include "ui/views/comparison/sweep_panel.h"
#include "ui/views/curves/curve_canvas.h"
#include "ui/views/curves/curve_plot.h"
#include "ui/views/panels/derivation_card.h"
#include "ui/views/panels/message_bar.h"
#include "ui/views/panels/preset_hint.h"
#include "ui/views/timeline/timeline_view.h"
#include "ui/views/topology/topology_view.h"

namespace tst_example_page {

using namespace rondo;
using namespace rondo::ui;
using namespace rondo::test;

class TestExamplePage final : public QObject {
    Q_OBJECT
    void open(const QString& name) {
        window_->openFirst(sourcePath("resources/runs/") + name + ".json");
        QCoreApplication::processEvents();
    }
    bool ends() const {
        return QTest::qWaitFor([this] { return !window_->controller().busy() && window_->store().ended(); },
                               120'000);
    }
    bool run() const { return clickOn(window_->topBar(), "Run") && ends(); }
    bool stepsOnce() const {
        const auto actions = window_->actions();
        QAction* step = *std::ranges::find(actions, QStringLiteral("Step"), &QAction::text);
        if (!QTest::qWaitFor([step] { return step->isEnabled(); }, 60'000)) return false;
        step->trigger();
        return true;
    }
    QString verdict() const { return window_->findChild<PresetHint*>()->verdict(); }
    QToolButton& button() const { return *window_->findChild<QToolButton*>("remedyButton"); }
    const CurveCanvas::Scene& curves() const { return window_->panels().get<CurvePlot>().canvas().scene(); }
    bool pictureShows(const QString& words) const {
        return std::ranges::any_of(TextRecorder::record(window_->panels().get<TopologyView>()),
                                   [&](const PaintedText& painted) { return painted.text.contains(words); });
    }
    DerivationCard& card() const { return *window_->findChild<DerivationCard*>(); }
    bool cardSays(const QString& words) const {
        if (QTest::qWaitFor(
                [&] {
                    return card().isVisible() && card().accessibleDescription().simplified().contains(words);
                },
                30'000))
            return true;
        qWarning("%s", qPrintable(card().accessibleDescription()));
        return false;
    }
    double fractionOfPicture() const {
        const QSize picture = window_->findChild<QWidget*>("centreCard")->size();
        return 1.0 * picture.width() * picture.height() / (window_->width() * window_->height());
    }
    /// Each tab and each segment counts.
    int visibleControls() const {
        int count = 0;
        for (const QWidget* widget : window_->centralWidget()->findChildren<QWidget*>()) {
            if (!widget->isVisible()) continue;
            if (const auto* tabs = qobject_cast<const QTabBar*>(widget))
                for (int i = 0; i < tabs->count(); ++i) count += tabs->isTabVisible(i) ? 1 : 0;
            for (const char* kind : {"QAbstractButton", "QAbstractSlider", "QComboBox", "QLineEdit"})
                count += widget->inherits(kind) ? 1 : 0;
        }
        return count;
    }

    std::unique_ptr<WindowFolder> folder_;
    std::unique_ptr<MainWindow> window_;

  private Q_SLOTS:
    void init() {
        folder_ = std::make_unique<WindowFolder>(kEngine);
        window_ = folder_->openAsInstalled();
        window_->findChild<ExampleRunner*>()->setRunsBaselines(false);
        window_->show();
        QVERIFY(QTest::qWaitForWindowActive(window_.get()));
    }
    void cleanup() { window_.reset(); }

    void theLab_hasFewControlsAndALargePicture() {
        QCOMPARE(window_->size(), QSize(1366, 768));
        const auto isCalm = [this](const char* name, int most) {
            finishPreviews(*window_);
            if (!QTest::qWaitFor([this] { return !card().isPredicting(); }, 30'000)) return false;
            settleLayouts();
            keepPicture(*window_, name);
            qInfo("%s: %d controls, the picture has %.1f%%", name, visibleControls(),
                  100 * fractionOfPicture());
            return visibleControls() <= most && fractionOfPicture() >= 0.3;
        };
        window_->showPlace(Place::Home);
        QVERIFY(clickOn(*window_, "New experiment"));
        QVERIFY(isCalm("new-experiment", 40));
        open("server-or-ring");
        QVERIFY(run());
        QVERIFY(isCalm("first-example", 28));
    }

    void theCard_derivesTheSelection_andReturnsAfterARun() {
        window_->showPlace(Place::Home);
        QVERIFY(clickOn(*window_, "New experiment"));
        window_->document().change("stop.steps", 5, false);
        window_->document().change("cluster.link.gbit_per_s", 0.1, false);
        QVERIFY(cardSays("1.34 MB ÷ 100 Mbit/s"));
        QTRY_COMPARE(textProblems(*window_), QStringList());
        auto& picture = window_->panels().get<TopologyView>();
        QTest::mouseClick(&picture, Qt::LeftButton, {},
                          picture.diagram().layout().nodes.at(1).box.center().toPoint());
        QVERIFY(cardSays("Worker 1's forward and backward passes"));
        keepPicture(*window_, "derived-worker");
        const RunSpec slow = window_->document().validSpec();
        QTRY_VERIFY(!card().isPredicting());
        QTest::mouseClick(card().findChild<QAbstractButton*>("bestRemedy"), Qt::LeftButton);
        QTRY_VERIFY(window_->document().validSpec() != slow);
        QVERIFY(run());
        QVERIFY(!card().isVisible() && clickOn(*window_, "Where the time goes ›"));
        QTRY_VERIFY(card().isVisible() && !card().isPredicting() && card().parts());
        const double measured =
            window_->store().result()->seconds / static_cast<double>(window_->store().result()->steps);
        QVERIFY(std::abs(card().parts()->step / measured - 1) < 0.01);
        QVERIFY(clickOn(*window_, "‹ Curves") && !card().isVisible());
    }

    void aDemo_hidesTheCard_andAnExactPredictionAnswersBeforeTheRuns() {
        open("ring-order");
        finishPreviews(*window_);
        QVERIFY(!card().isVisible());
        window_->document().change("stop.steps", 100'000, false);
        QVERIFY(clickInForm(window_->setup(), "Run all"));
        const auto* answers = window_->findChild<ExampleAnswers*>();
        QTRY_VERIFY(answers->grid().columns.at(0).at(1).outcome);
        QCOMPARE(answers->count(), std::size_t{0});
        QTRY_VERIFY(answers->comparesRuns());
    }

    void differentialPrivacy_hasFewControlsAndHighCurves() {
        SKIP_UNLESS_EXHAUSTIVE();
        open("differential-privacy");
        QVERIFY(run());
        for (const bool compared : {false, true}) {
            if (compared) QVERIFY(clickSlider(window_->setup(), "privacy.noise_multiplier", 4) && ends());
            QCoreApplication::processEvents();
            keepPicture(*window_, compared ? "privacy-compared" : "privacy");
            qInfo("%d controls, curves of %.0f pixels", visibleControls(),
                  curves().charts.front().frame.area.height());
            QVERIFY(visibleControls() <= 30);
            QCOMPARE(curves().charts.size(), std::size_t{4});
            for (const CurveChart& chart : curves().charts) QVERIFY(chart.frame.area.height() >= 130);
        }
        QVERIFY2(verdict().startsWith("Test accuracy is") &&
                     verdict().contains(QRegularExpression("ε is 0.59.* 4.85")),
                 qPrintable(verdict()));
    }

    void theMedian_isComparedWithTheAverage_afterTwoClicksFromHome() {
        window_->findChild<ExampleRunner*>()->setRunsBaselines(true);
        window_->showPlace(Place::Home);
        QVERIFY(clickOn(*window_, "Byzantine clients"));
        QVERIFY(window_->controller().busy() && ends());
        QVERIFY2(verdict().startsWith("The model learnt nothing"), qPrintable(verdict()));
        QVERIFY2(!button().isVisible(), "a remedy would give the answer away");
        QCOMPARE(window_->messages().count(), 0);
        keepPicture(*window_, "attack");
        QVERIFY(clickInForm(window_->setup(), "Median"));
        QVERIFY(window_->controller().busy() && ends());
        QVERIFY2(
            QRegularExpression(
                R"(^Test accuracy is 8\d% with the median, and 10% with the average. Training diverges with)")
                .match(verdict())
                .hasMatch(),
            qPrintable(verdict()));
        const QString legend = curves().legend.texts().join('|');
        QVERIFY2(legend.startsWith("Median") && legend.contains("|Average"), qPrintable(legend));
        QCOMPARE(window_->kept().entries().size(), std::size_t{2});
        QVERIFY(window_->kept().stored().empty());
        QTRY_COMPARE(textProblems(*window_), QStringList());
        keepPicture(*window_, "median");

        QVERIFY(clickOn(*window_, "Side by side"));
        QTRY_VERIFY(window_->findChild<SideBySide*>());
        const auto* chart = window_->findChild<SideBySide*>()->findChild<LineChart*>();
        QTRY_VERIFY(chart->isVisible());
        QCOMPARE(chart->spec().series.at(1).name, QString("B · Median"));
        QCOMPARE(chart->spec().series.at(1).values.back(), window_->store().result()->testAccuracy);
        QVERIFY(comesToShow(*window_->findChild<SideBySide*>(), "with the median, and 10% with the average"));
        keepPicture(*window_, "median-side-by-side");
        QCOMPARE(textProblems(*window_), QStringList());
    }

    void anExampleAboutLearning_leadsWithItsAccuracy_notWithALink() {
        SKIP_UNLESS_EXHAUSTIVE();
        open("break-same-shard");
        QVERIFY(run());
        QVERIFY2(verdict().contains(", test accuracy is"), qPrintable(verdict()));
        QVERIFY(!button().isVisible());
        keepPicture(*window_, "same-shard");
    }

    void theButton_addressesWhatTheVerdictNames_data() {
        QTest::addColumn<QString>("lead");
        QTest::addColumn<QString>("remedy");
        QTest::addColumn<QString>("cause");
        QTest::newRow("break-sum") << "The model learnt nothing"
                                   << "Explain the accuracy"
                                   << "Summed gradients cost";
        QTest::newRow("zero-does-not-fit") << "The model does not fit"
                                           << "ZeRO stage 3"
                                           << "";
        QTest::newRow("krum-rare") << "The model learnt nothing"
                                   << "Explain the accuracy"
                                   << "The defence costs";
    }
    void theButton_addressesWhatTheVerdictNames() {
        SKIP_UNLESS_EXHAUSTIVE();
        QFETCH(QString, lead);
        QFETCH(QString, remedy);
        QFETCH(const QString, cause);
        // As the user's own settings, because an example's question hides the remedies.
        const QString file = QString(sourcePath("resources/runs/")) + QTest::currentDataTag() + ".json";
        const QTemporaryDir own;
        QVERIFY(QFile::copy(file, own.filePath("own.json")));
        window_->openFirst(own.filePath("own.json"));
        QCoreApplication::processEvents();
        QVERIFY(run());
        QTRY_VERIFY(window_->panels().get<TopologyView>().bannerText().startsWith(lead));
        QTRY_VERIFY2(button().isVisible() && button().text().startsWith(remedy), qPrintable(button().text()));
        QCOMPARE(window_->messages().count(), 0);
        button().click();
        if (remedy == "Explain the accuracy") {
            const AnswerView& answer = window_->panels().get<AnswerView>();
            QTRY_VERIFY_WITH_TIMEOUT(!window_->findChild<AccuracyExplainer*>()->isTraining(), 600'000);
            keepPicture(*window_, QString("explained-") + QTest::currentDataTag());
            QVERIFY2(answer.figure().wordings.first().contains(cause),
                     qPrintable(answer.figure().wordings.first()));
            QVERIFY(clickOn(*answer.findChild<LearningPlots*>(), "Use this"));
            QTRY_COMPARE_WITH_TIMEOUT(window_->kept().entries().size(), 2U, 120'000);
        }
        QVERIFY(ends());
        QVERIFY2(verdict().contains(" with "), qPrintable(verdict()));
        QVERIFY(!window_->panels().get<TopologyView>().bannerText().startsWith(lead));
    }

    void aMendedDeadlock_getsNoRemedyForItsSpeed() {
        open("break-send-first");
        QVERIFY(run());
        QVERIFY(verdict().contains("deadlock", Qt::CaseInsensitive));
        QVERIFY(clickInForm(window_->setup(), "Ring") && ends());
        QVERIFY2(verdict().contains("completes all") && verdict().contains("the run deadlocks"),
                 qPrintable(verdict()));
        QVERIFY2(!button().isVisible(), qPrintable(button().text()));
    }

    void otherGlobalBatches_areComparedByThroughput() {
        SKIP_UNLESS_EXHAUSTIVE();
        open("simulated-ring-8");
        window_->document().change("stop.steps", 10, false);
        QVERIFY(run());
        QVERIFY(clickSlider(window_->setup(), "workers", 2) && ends());
        QVERIFY2(verdict().contains("samples/s"), qPrintable(verdict()));
        QVERIFY(clickOn(*window_, "Side by side"));
        QVERIFY(comesToShow(*window_, "samples/s with 2 workers"));
    }

    void aChangeDuringARun_replacesIt_andKeepsTheFinishedOne() {
        SKIP_UNLESS_EXHAUSTIVE();
        open("server-or-ring");
        QVERIFY(run());
        const RunSpec finished = window_->store().spec();
        QVERIFY(clickSlider(window_->setup(), "workers", 32));
        QTRY_VERIFY_WITH_TIMEOUT(!window_->store().steps().empty(), 60'000);
        const bool interrupts = window_->controller().busy();
        QVERIFY(clickSlider(window_->setup(), "workers", 4));
        QTRY_COMPARE_WITH_TIMEOUT(window_->store().spec().workers, 4, 60'000);
        QVERIFY(ends());
        QCOMPARE(window_->kept().previous(window_->store())->spec.workers,
                 interrupts ? finished.workers : 32);
    }

    void aChangeThatWaitsForARunToStop_leavesTheUserOnAnotherPage() {
        open("server-or-ring");
        window_->document().change("stop.steps", 10, false);
        QVERIFY(stepsOnce());
        QTRY_VERIFY_WITH_TIMEOUT(window_->controller().state() == RunController::State::Paused, 60'000);
        window_->document().change("workers", 2, false);
        Q_EMIT window_->setup().questionPage().controlReleased();
        window_->showPlace(Place::Home);
        QTRY_VERIFY_WITH_TIMEOUT(window_->store().hasRun() && window_->store().spec().workers == 2, 60'000);
        QVERIFY(ends());
        QVERIFY(window_->place() == Place::Home);
        window_->startRun();
        QVERIFY(window_->place() == Place::Lab);
    }

    void anInterruptedBaseline_saysSoInTheLegend() {
        SKIP_UNLESS_EXHAUSTIVE();
        open("server-or-ring");
        window_->document().change("stop.steps", 10, false);
        QVERIFY(stepsOnce());
        QTRY_VERIFY_WITH_TIMEOUT(!window_->store().steps().empty(), 60'000);
        QVERIFY(clickInForm(window_->setup(), "Ring"));
        QTRY_VERIFY_WITH_TIMEOUT(window_->store().state() == RunState::Finished, 60'000);
        QTRY_VERIFY(curves().legend.texts().contains("Server (stopped early)"));
    }

    void afterASlowRun_aChangeWaitsForRun() {
        SKIP_UNLESS_EXHAUSTIVE();
        window_->findChild<ExampleRunner*>()->setPatience(0);
        open("server-or-ring");
        QVERIFY(run());
        QVERIFY(clickInForm(window_->setup(), "Ring"));
        QVERIFY(!window_->controller().busy());
        QVERIFY(labelsOf(window_->setup()).contains("The last run was slow") && !verdict().isEmpty());
        QVERIFY(run());
        QVERIFY2(verdict().startsWith("The ring is") && verdict().contains("reaches 90% accuracy"),
                 qPrintable(verdict()));
    }

    void theControls_stayInPlace_whileTheTextBelowThemChanges() {
        open("federated");
        QuestionPage& page = window_->setup().questionPage();
        const auto controlTops = [&] {
            QList<int> tops;
            for (const SettingEditor* editor : page.editors())
                tops << editor->field()->mapTo(window_.get(), QPoint()).y();
            return tops;
        };
        const QList<int> before = controlTops();
        QCOMPARE(before.size(), 3);
        for (const int lines : {1, 2, 5, 1, 0}) {
            page.setCaption(QString("A line\n").repeated(lines));
            // A frame can be painted and a click can arrive in any pass of the event loop.
            for (int pass = 0; pass < 10; ++pass) {
                QCoreApplication::sendPostedEvents();
                QCOMPARE(controlTops(), before);
            }
        }
    }

    void aNewPipeline_hasOneStepTime() {
        SKIP_UNLESS_EXHAUSTIVE();
        window_->showPlace(Place::Home);
        QVERIFY(clickOn(*window_, "New experiment") && clickInForm(window_->setup(), "Pipeline"));
        window_->document().change("stop.steps", 10, false);
        QTRY_VERIFY(!card().isPredicting() && !card().lines().empty());
        finishPreviews(*window_);
        keepPicture(*window_, "new-pipeline");
        const QString time =
            QString::fromStdString(card().lines().back().arithmetic).section("= ", -1).simplified();
        QVERIFY2(window_->findChild<CurveCanvas*>()->summary().simplified().contains(time), qPrintable(time));
        QVERIFY(std::ranges::any_of(
            TextRecorder::record(window_->panels().get<TimelineView>()),
            [&](const PaintedText& painted) { return painted.text.simplified() == "One step: " + time; }));
        const auto restore = qScopeGuard([this, size = window_->size()] { window_->resize(size); });
        window_->resize(1366, 1200);  // for all four plots
        QVERIFY(run());
        QVERIFY2(window_->findChild<CurveCanvas*>()->summary().simplified().contains(time), qPrintable(time));
    }

    void allSettings_leadsToTheFormAndBack_andTheLessonOpens() {
        open("pipeline-gpipe");
        QVERIFY(clickInForm(window_->setup(), "All settings"));
        QVERIFY(!window_->setup().showsQuestion() && verdict().isEmpty());
        keepPicture(*window_, "all-settings");
        QVERIFY(clickInForm(window_->setup(), "‹ Question"));
        QVERIFY(clickInForm(window_->setup(), "Open the lesson"));
        QVERIFY(window_->inLesson() && window_->place() == Place::Course);
    }

    void aSweepOfALearningSetting_trains() {
        SKIP_UNLESS_EXHAUSTIVE();
        open("federated");
        window_->document().change("stop.rounds", 3, false);
        window_->document().change("algorithm.local_epochs", 1, false);
        QVERIFY(run());
        QVERIFY(clickSweepOf(*window_, "Client fraction"));
        auto* panel = window_->findChild<SweepPanel*>();
        QVERIFY(comesToShow(*panel, "Trained once per value"));
        keepPicture(*window_, "sweep");
        const ChartSpec& chart = panel->findChild<LineChart*>()->spec();
        QCOMPARE(chart.y.title, QString("Test accuracy"));
        const std::vector<double>& accuracies = chart.series.front().values;
        QCOMPARE(accuracies.at(2), window_->store().result()->testAccuracy);  // the example's own fraction
        QVERIFY(accuracies.front() != accuracies.back());
    }

    void theLastStep_isReplayed_whileItIsVisibleAndNotPaused() {
        SKIP_UNLESS_EXHAUSTIVE();
        open("two-racks");
        window_->document().change("cluster.link.sharing", "fifo", false);  // shared uplinks have no formula
        window_->document().change("stop.steps", 20, false);
        QVERIFY(run());
        QTRY_VERIFY(pictureShows("eplay"));
        keepPicture(*window_, "replay");
        window_->showPlace(Place::Home);
        QVERIFY(!pictureShows("eplay"));
        window_->showPlace(Place::Lab);
        QVERIFY(pictureShows("eplay"));
        QVERIFY(clickOn(*window_, "Pause or resume the replay"));
        QVERIFY(!pictureShows("eplay") && verdict().contains(QRegularExpression("^Step 20\\b")));
        QVERIFY(clickOn(*window_, "Pause or resume the replay"));
        QVERIFY(pictureShows("eplay"));
        QVERIFY(clickInForm(window_->setup(), "All settings") && clickOn(*window_, "Where the time goes ›"));
        QVERIFY(cardSays("Step = compute + 2(g−1)"));
    }

    void localTraining_isOneSpanWithItsSteps() {
        SKIP_UNLESS_EXHAUSTIVE();
        open("federated");
        window_->document().change("stop.rounds", 2, false);
        QVERIFY(run());
        window_->panels().show({"timeline"});
        QCoreApplication::processEvents();
        keepPicture(*window_, "local-training");
        // Five epochs over 80 samples, in batches of 10.
        QVERIFY(std::ranges::any_of(
            TextRecorder::record(window_->panels().get<TimelineView>()),
            [](const PaintedText& painted) { return painted.text.endsWith("40 steps"); }));
        QVERIFY(window_->panels()
                    .get<CurvePlot>()
                    .canvas()
                    .headerOf(curves().charts.front())
                    .details.value(0)
                    .contains("clients' local"));
    }

    void privacyNoise_isDrawnApartFromTheMeanThatItHides() {
        SKIP_UNLESS_EXHAUSTIVE();
        open("differential-privacy");
        window_->document().change("stop.rounds", 1, false);
        std::vector<RoundUpdates> rounds;
        for (const int noise : {0, 2}) {
            window_->document().change("privacy.noise_multiplier", noise, false);
            QVERIFY(run());
            rounds.push_back(roundUpdatesOf(window_->store(), 0));
        }
        const double mean = rounds[0].aggregateNorm.value_or(0);
        QVERIFY(rounds[1].noiseNorm > 2 * mean);
        QVERIFY(std::abs(rounds[1].aggregateNorm.value_or(0) / mean - 1) < 0.15);
        keepPicture(*window_, "privacy-noise");
    }

    void scaffold_isDrawnInARoundThatItChanges() {
        SKIP_UNLESS_EXHAUSTIVE();
        open("federated");
        window_->document().change("stop.rounds", 6, false);
        for (const char* correction : {"none", "scaffold"}) {
            window_->document().change("algorithm.correction", correction, false);
            QVERIFY(run());
        }
        keepPicture(*window_, "scaffold");
        QSet<QString> texts;
        for (const PaintedText& painted :
             TextRecorder::record(*window_->panels().featured().widget->findChild<QWidget*>()))
            texts << painted.text;
        QVERIFY2(texts.contains("The updates of round 6"), qPrintable(texts.values().join('|')));
        QCOMPARE(texts.values().filter(QRegularExpression("^norm ")).size(), 2);
    }

    void nothingOfAnExample_outlivesIt_data() {
        QTest::addColumn<bool>("byUndo");
        QTest::newRow("a trace is opened") << false;
        QTest::newRow("its opening is undone") << true;
    }
    void nothingOfAnExample_outlivesIt() {
        SKIP_UNLESS_EXHAUSTIVE();
        QFETCH(bool, byUndo);
        open("server-or-ring");
        QVERIFY(run());
        if (byUndo) {
            window_->document().undoStack().undo();
            QVERIFY(!window_->store().hasRun());
        } else {
            window_->openFile(sourcePath("resources/traces/slow-data-loader"));
            QTRY_VERIFY_WITH_TIMEOUT(isOutside(window_->store().spec()) && window_->store().over(), 60'000);
        }
        QCoreApplication::processEvents();
        QVERIFY(!window_->setup().showsQuestion() && !window_->kept().previous(window_->store()));
        QCOMPARE(window_->findChild<PresetHint*>()->text(), QString());
        QVERIFY(window_->kept().question().text.empty());
        QVERIFY(!window_->topBar().runName()->name().contains("server", Qt::CaseInsensitive));
    }
};

RONDO_TEST(TestExamplePage)

}  // namespace tst_example_page

#include "tst_example_page.moc"
