#include <QAction>
#include <QLabel>
#include <QMenu>
#include <QScrollArea>
#include <QScrollBar>
#include <QTabBar>
#include <QTabWidget>
#include <QTest>
#include <QToolButton>
#include <QWidget>
#include <cmath>

#include "tests/support/samples/made_events.h"
#include "tests/support/test_main.h"
#include "tests/support/window/window_folder.h"
#include "ui/kit/outcome_words.h"
#include "ui/kit/theme.h"
#include "ui/pages/speed_button.h"
#include "ui/views/panels/fitting_label.h"
#include "ui/views/panels/message_bar.h"
#include "ui/views/panels/results_panel.h"
#include "ui/window/status_figures.h"

namespace tst_panels {

using namespace rondo;
using namespace rondo::ui;

class TestPanels final : public QObject {
    Q_OBJECT
  private Q_SLOTS:

    void results_neverScrollSideways_data() {
        QTest::addColumn<QString>("theme");
        QTest::addColumn<int>("width");
        QTest::newRow("light, pane narrowed") << "light" << 270;
        QTest::newRow("projector") << "projector" << 400;
    }
    void results_neverScrollSideways() {
        QFETCH(QString, theme);
        QFETCH(int, width);
        RunStore store;
        ResultsPanel panel(store);
        panel.setStyleSheet(windowSheet(Theme::byName(theme)));
        auto events = test::madeRun(3, false);
        std::get<RunStarted>(events[0]).virtualTime = true;
        std::get<RunStarted>(events[0]).prediction = R"({"seconds": 0.5109, "samples_per_second": 50123})";
        RunEnded end;
        end.report = R"({"status":"finished","test_accuracy":0.921,"train_loss":0.08,"seconds":0.511,)"
                     R"("samples_per_second":50080,"steps":200,"payload_bytes":2231152000})";
        events.push_back(end);
        panel.resize(width, 200);
        panel.show();
        QVERIFY(QTest::qWaitForWindowExposed(&panel));
        store.apply(events);
        QTRY_VERIFY(panel.widget()->findChildren<QLabel*>().size() > 10);
        QCoreApplication::processEvents();
        QCOMPARE(panel.horizontalScrollBar()->maximum(), 0);
    }

    void messageThatIsNotTrueAnyMore_isClosedAlone() {
        MessageBar bar;
        bar.show(Severity::Error, "first");
        bar.show(Severity::Error, "second");
        bar.withdraw("first");
        QCOMPARE(bar.count(), 1);
        QCOMPARE(bar.text(), QString("second"));
    }

    void messages_stackAndCloseOneByOne() {
        MessageBar bar;
        bar.show(Severity::Warning, "first");
        bar.show(Severity::Error, "second");
        bar.show(Severity::Error, "second");
        QCOMPARE(bar.count(), 2);
        QCOMPARE(bar.text(), QString("second"));
        bar.dismiss();
        QCOMPARE(bar.text(), QString("first"));
        bar.dismiss();
        QVERIFY(bar.isHidden());
    }

    void messagesBehindTheFirst_canBeReadByKeyboardToo() {
        MessageBar bar;
        bar.resize(900, 60);
        bar.show(Severity::Warning, "first <b>of all</b>");
        auto* more = bar.findChild<QToolButton*>("moreMessages");
        QVERIFY(more->isHidden());
        bar.show(Severity::Error, "second");
        QStringList many;
        for (int i = 0; i < 40; ++i) many << QStringLiteral("line %1").arg(i);
        bar.show(Severity::Error, many.join('\n'));
        static_cast<QWidget&>(bar).show();
        QVERIFY(QTest::qWaitForWindowExposed(&bar));
        const auto shown = [&] {
            QStringList texts;
            for (const QLabel* label : bar.findChild<QScrollArea*>()->widget()->findChildren<QLabel*>())
                if (!label->text().isEmpty()) texts << label->text();
            return texts;
        };
        QCOMPARE(more->text(), QString("2 more"));
        QCOMPARE(shown(), QStringList{many.join('\n')});
        // Long messages scroll instead of filling the window.
        QVERIFY(bar.findChild<QScrollArea*>()->verticalScrollBar()->maximum() > 0 && bar.height() < 250);
        more->setFocus();
        QTest::keyClick(more, Qt::Key_Space);
        QCOMPARE(shown(), (QStringList{many.join('\n'), "second", "first <b>of all</b>"}));
        for (const QLabel* label : bar.findChildren<QLabel*>())
            QVERIFY(label->text().isEmpty() || label->textFormat() == Qt::PlainText);
        bar.dismiss();
        bar.dismiss();
        QVERIFY(more->isHidden());
        QCOMPARE(shown(), QStringList{"first <b>of all</b>"});
        bar.show(Severity::Error, "next");
        QCOMPARE(shown(), QStringList{"next"});
    }

    void report_standsInTheTable() {
        RunStore store;
        ResultsPanel panel(store);
        store.apply(test::madeRun(3));
        QCOMPARE(panel.cell("Test accuracy", 0), QString("95.3%"));
        QCOMPARE(panel.cell("Time", 0), QString("12 s").replace(' ', QChar(0x00a0)));
        store.clear();
        QCOMPARE(panel.cell("Test accuracy", 0), QString());
    }

    void pipeline_hasItsBubbleBesideTheory() {
        RunStore store;
        ResultsPanel panel(store);
        auto events = test::madeRun(4, false);
        RunSpec spec;
        spec.runOn = RunOn::Virtual;
        spec.workers = 4;
        spec.model = MlpModel{{20, 20, 20}};
        spec.stop.steps = 10;
        spec.algorithm =
            PipelineAlgorithm{{.schedule = ScheduleChoice::GPipe, .microBatches = 8, .recompute = false}};
        auto& started = std::get<RunStarted>(events[0]);
        started.spec = prettyPrint(toJson(spec));
        started.prediction = R"({"bubble_fraction": 0.2727, "peak_activations": [8, 8, 8, 8],
                                 "weight_versions": [1, 1, 1, 1]})";
        RunEnded end;
        end.report = R"({"status": "finished", "bubble_fraction": 0.30, "peak_activations": [8, 8, 8, 7],
                         "weight_versions": [1, 1, 1, 1], "weight_delay": [0, 0, 0, 0]})";
        events.push_back(end);
        store.apply(events);
        QCOMPARE(panel.cell("Longest-span bubble", 0), QString("30.0%"));
        QCOMPARE(panel.cell("Longest-span bubble", 1), QString("27.3%"));
        QCOMPARE(panel.cell("Peak activations", 0), QString("8, 8, 8, 7"));
        QCOMPARE(panel.cell("Peak activations", 2), QString("differs"));
        QCOMPARE(panel.cell("Weight versions", 2), QString("exact"));
        QCOMPARE(panel.cell("Weight delay", 0), QString());  // where there is none
        QVERIFY2(panel.theory().contains("(p − 1) / (m + p − 1) = 27.3%"), qPrintable(panel.theory()));
        QVERIFY(panel.theory().contains("p = 4, m = 8"));
        store.clear();
        QVERIFY(panel.theory().isEmpty());
    }

    void manyStages_areNamedByTheFirstAndLast() {
        QCOMPARE(byStageText({}), QString());
        QCOMPARE(byStageText({4, 3, 2, 1}), QString("4, 3, 2, 1"));
        QCOMPARE(byStageText({8, 7.5, 6, 5, 4}), QString("8, 7.5, 6 … 4"));
    }

    void runThatNeverBegan_hasNoResults() {
        RunStore store;
        ResultsPanel panel(store);
        RunEnded failed;
        failed.state = RunState::Failed;
        failed.report = R"({"status":"failed","error":"no such folder","seconds":0.0,"steps":0})";
        store.apply(std::vector<Event>{failed});
        QCOMPARE(panel.cell("Steps", 0), QString());
        QCOMPARE(panel.cell("Time", 0), QString());
    }

    void figures_areRoundedAndHaveUnits_data() {
        QTest::addColumn<QByteArray>("report");
        QTest::addColumn<QString>("name");
        QTest::addColumn<QString>("text");
        QTest::newRow("below a second") << QByteArray(R"({"seconds":0.9996})") << "Time"
                                        << "1.00 s";
        QTest::newRow("minutes") << QByteArray(R"({"seconds":1234.4})") << "Time"
                                 << "1234 s";
        QTest::newRow("many steps") << QByteArray(R"({"steps":1234567})") << "Steps"
                                    << "1,234,567";
        QTest::newRow("samples") << QByteArray(R"({"samples_per_second":84123.4})") << "Samples/s"
                                 << "84,123";
        QTest::newRow("loss") << QByteArray(R"({"train_loss":0.01234})") << "Training loss"
                              << "0.0123";
    }
    void figures_areRoundedAndHaveUnits() {
        QFETCH(QByteArray, report);
        QFETCH(QString, name);
        QFETCH(QString, text);
        RunStore store;
        ResultsPanel panel(store);
        auto events = test::madeRun(3, false);
        RunEnded end;
        end.state = RunState::Finished;
        end.report = report.toStdString();
        events.push_back(end);
        store.apply(events);
        QCOMPARE(panel.cell(name, 0).replace(QChar(0x00a0), QLatin1Char(' ')), text);
    }

    void damagedReport_isNoOutcome() {
        QVERIFY(!readReport("{\"status\":"));
        QVERIFY(!readReport(""));
    }

    void frameTime_isTheMedianOfTheLastFrames() {
        FrameClock clock;
        QCOMPARE(clock.median(), 0.0);
        for (int i = 0; i < 200; ++i) clock.add(i % 10 == 0 ? 100 : 3);
        QCOMPARE(clock.median(), 3.0);
    }

    void speedMenu_hasOnlyRoundSpeeds() {
        SpeedButton button;
        QStringList names;
        for (QAction* entry : button.menu()->actions()) {
            entry->trigger();
            names << button.text();
        }
        QCOMPARE(names.join(' '),
                 QString("Max speed 1× 1/2× 1/5× 1/10× 1/20× 1/50× 1/100× 1/200× 1/500× 1/1000×"));
        button.setSpeed(0.11);
        QCOMPARE(button.speed(), 0.1);
    }

    void fittingLabel_showsTheLongestWordingThatFits() {
        FittingLabel label;
        label.setWordings(leadingParts("Finished · 92.1% test accuracy · 511 ms"));
        label.show();
        for (const QString text :
             {"Finished · 92.1% test accuracy · 511 ms", "Finished · 92.1% test accuracy", "Finished", ""}) {
            label.resize(label.fontMetrics().horizontalAdvance(text) + 8, 30);
            QTRY_COMPARE(label.text(), text);
        }
        QVERIFY(label.accessibleName().endsWith("511 ms"));
        QCOMPARE(
            leadingSentences("It takes 2.6 s. Try more. Why?"),
            (QStringList{"It takes 2.6 s. Try more. Why?", "It takes 2.6 s. Try more.", "It takes 2.6 s."}));
    }

    void topBar_leavesRoomForTheStatusOfTheRun() {
        const test::WindowFolder folder;
        const auto window = folder.open(false);
        window->show();
        const QString status = QStringLiteral("Simulated time · step 157 of 200");
        window->topBar().setStatus({status});
        QTRY_COMPARE(window->findChild<QLabel*>(QStringLiteral("runStatus"))->text(), status);
    }

    void everyTab_isWholeInTheSmallestWindow_data() {
        QTest::addColumn<QString>("theme");
        for (const char* theme : {"light", "projector"}) QTest::newRow(theme) << QString::fromLatin1(theme);
    }
    void everyTab_isWholeInTheSmallestWindow() {
        QFETCH(QString, theme);
        const test::WindowFolder folder;
        const auto window = folder.open(false);
        window->setTheme(Theme::byName(theme));
        window->show();
        QVERIFY(QTest::qWaitForWindowExposed(window.get()));
        window->resize(window->minimumSizeHint());
        QCoreApplication::processEvents();
        const QTabBar& tabs = *window->panels().tabs()->tabBar();
        for (int i = 0; i < tabs.count(); ++i) {
            if (!tabs.isTabVisible(i)) continue;
            QVERIFY2(tabs.rect().contains(tabs.tabRect(i)), qPrintable(tabs.tabText(i)));
            QVERIFY(tabs.tabRect(i).width() > tabs.fontMetrics().horizontalAdvance(tabs.tabText(i)));
        }
    }
};

RONDO_TEST(TestPanels)

}  // namespace tst_panels

#include "tst_panels.moc"
