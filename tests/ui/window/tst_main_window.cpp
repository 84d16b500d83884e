#include <QAbstractButton>
#include <QAbstractSpinBox>
#include <QAction>
#include <QApplication>
#include <QButtonGroup>
#include <QComboBox>
#include <QLabel>
#include <QLineEdit>
#include <QMenu>
#include <QMenuBar>
#include <QPushButton>
#include <QSignalSpy>
#include <QSlider>
#include <QTabBar>
#include <QTabWidget>
#include <QTemporaryDir>
#include <QTest>
#include <QToolButton>
#include <QWidget>
#include <algorithm>

#include "tests/support/exhaustive.h"
#include "tests/support/places.h"
#include "tests/support/samples/made_events.h"
#include "tests/support/samples/ring_run.h"
#include "tests/support/test_main.h"
#include "tests/support/window/menu_entries.h"
#include "ui/pages/speed_button.h"
#include "ui/run/form/setup_form.h"
#include "ui/run/settings/presets.h"
#include "ui/views/curves/curve_plot.h"
#include "ui/views/panels/message_bar.h"
#include "ui/views/panels/preset_hint.h"
#include "ui/views/timeline/timeline_view.h"
#include "ui/views/topology/topology_view.h"
#include "ui/window/main_window.h"

namespace tst_main_window {

using namespace rondo;
using namespace rondo::ui;
using rondo::test::RingRun;

namespace {
const QString kResources = test::sourcePath("resources");
}

class TestMainWindow final : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void init() { folder_ = std::make_unique<QTemporaryDir>(); }

    void firstLaunch_showsASimulatedExperiment() {
        auto window = make();
        QCOMPARE(window->document().validSpec().runOn, RunOn::Virtual);
        QVERIFY(!window->document().undoStack().canUndo());
        QVERIFY(!window->document().dirty());
        QVERIFY(window->topBar().runButton()->isEnabled());
        QCOMPARE(window->topBar().runButton()->text(), QString("Run"));
    }

    void messageOfProblems_closesWhenTheyAreSolved_data() {
        QTest::addColumn<bool>("undo");
        QTest::newRow("corrected") << true;
        QTest::newRow("others loaded") << false;
    }
    void messageOfProblems_closesWhenTheyAreSolved() {
        QFETCH(bool, undo);
        auto window = make();
        window->document().change("batch", -3, false);
        window->startRun();
        QCOMPARE(window->messages().count(), 1);
        if (undo)
            window->document().undoStack().undo();
        else
            test::chooseExample(*window, "Gossip SGD");
        QCOMPARE(window->messages().count(), 0);
    }

    void hintOfAPreset_staysUntilOtherSettingsAreLoaded() {
        auto window = make();
        auto* hint = window->findChild<PresetHint*>();
        QVERIFY(hint->text().isEmpty());
        test::chooseExample(*window, "Gossip SGD");
        QVERIFY(hint->text().contains("neighbours"));
        QVERIFY(window->panels().featured().name == QLatin1String("workerModels"));
        window->document().change("seed", 3, false);
        QVERIFY2(!hint->text().isEmpty(), "a changed setting is still the same experiment");
        window->messages().show(Severity::Error, "more urgent");
        QVERIFY(!hint->text().isEmpty());
        window->document().undoStack().undo();
        window->document().undoStack().undo();
        QVERIFY(hint->text().isEmpty());
        window->document().undoStack().redo();
        QVERIFY(!hint->text().isEmpty());
        window->openFile(kResources + "/runs/welcome.json");
        QVERIFY(hint->text().isEmpty());
    }
    void presetDuringARun_saysThatItsHintIsForTheNext() {
        auto window = make();
        auto* hint = window->findChild<PresetHint*>();
        const auto forNext = [&] {
            const auto labels = hint->findChildren<QLabel*>();
            return std::any_of(labels.begin(), labels.end(), [](const QLabel* label) {
                return label->text().contains("For the next run");
            });
        };
        test::chooseExample(*window, "Ring all-reduce");
        window->startRun();
        QVERIFY(window->controller().busy() && !forNext());
        window->document().change("seed", 3, false);
        QVERIFY(!forNext());
        test::chooseExample(*window, "Gossip SGD");
        QVERIFY(window->controller().busy() && forNext());
        QTRY_VERIFY(!window->controller().busy());  // there is no training process
        QVERIFY(!forNext());
    }
    void messagesOfTheLastRun_closeWithTheNextExample() {
        auto window = make();
        window->messages().show(Severity::Error, "The run failed.");
        test::chooseExample(*window, "Gossip SGD");
        QCOMPARE(window->messages().count(), 0);
        QVERIFY(!window->findChild<PresetHint*>()->text().isEmpty());
    }
    void presets_nameViewsThatAreThere() {
        auto window = make();
        QStringList views;
        for (const Panel& panel : window->panels().table()) views << panel.name;
        for (const Preset& preset : findPresets(kResources + "/runs")) {
            QVERIFY2(views.contains(panelNameFor(preset.picture)), qPrintable(preset.title));
            for (const QString& name : preset.show)
                QVERIFY2(views.contains(panelNameFor(name)), qPrintable(name));
        }
    }
    void preset_isTakenBackByOneUndo() {
        auto window = make();
        window->document().change("name", "Mine", false);
        const QString mine = window->document().text();
        test::chooseExample(*window, "Gossip SGD");
        QVERIFY(window->document().text() != mine);
        QVERIFY(!window->isWindowModified());
        window->document().undoStack().undo();
        QCOMPARE(window->document().text(), mine);
        QVERIFY(window->windowTitle().startsWith("Mine"));
        QVERIFY(window->isWindowModified());
    }

    void changesDuringARun_areMarkedForTheNext() {
        auto window = make();
        const auto hasNote = [&] {
            for (const QLabel* label : window->findChildren<QLabel*>())
                if (label->isVisible() && label->text().contains("next run")) return true;
            return false;
        };
        window->startRun();
        QVERIFY(window->controller().busy());
        QVERIFY(!hasNote());
        window->document().change("batch", 77, false);
        QVERIFY(hasNote());
        window->document().undoStack().undo();
        QVERIFY(!hasNote());
        window->document().change("batch", 77, false);
        QTRY_VERIFY(!window->controller().busy());  // there is no training process
        QVERIFY(!hasNote());
    }

    void runWithProblems_showsThem_andStartsNothing() {
        auto window = make();
        window->document().change("batch", -3, false);
        QTest::mouseClick(window->topBar().runButton(), Qt::LeftButton);
        QVERIFY(window->messages().text().contains("Batch size"));
        QCOMPARE(window->messages().severity(), Severity::Error);
        QVERIFY(!window->controller().busy());
    }

    void missingTrainingProcess_isAMessage() {
        auto window = make();
        QTest::keyClick(window.get(), Qt::Key_Space);
        QTRY_VERIFY(window->messages().count() > 0);
        QTRY_VERIFY(!window->controller().busy());
        QCOMPARE(window->messages().severity(), Severity::Error);
    }

    void recording_fillsTheWindowAndSaysThatItIsOne() {
        auto window = make();
        window->openFile(write("run.rondo", test::streamOf(test::madeRun(12))));
        QTRY_COMPARE(window->store().steps().size(), std::size_t(12));
        QTRY_VERIFY(window->topBar().status().startsWith("Recording"));
        QTRY_VERIFY(window->topBar().status().contains("95.3%"));
        QVERIFY(window->topBar().speedButton()->isEnabled());
    }

    void resetRecording_playsOnAndStopShowsItWhole() {
        auto window = make();
        window->openFile(write("run.rondo", test::streamOf(test::madeRun(12))));
        QTRY_COMPARE(window->store().steps().size(), std::size_t(12));
        QTest::keyClick(window.get(), Qt::Key_R);
        QTRY_VERIFY(window->store().steps().empty());
        QCOMPARE(window->topBar().runButton()->text(), QString("Resume"));
        QTest::keyClick(window.get(), Qt::Key_N);
        QTRY_COMPARE(window->store().steps().size(), std::size_t(1));
        QTest::keyClick(window.get(), Qt::Key_Space);
        QCOMPARE(window->controller().state(), RunController::State::Running);
        window->controller().stop();
        QTRY_COMPARE(window->store().steps().size(), std::size_t(12));
        QCOMPARE(window->topBar().runButton()->text(), QString("Run"));
    }

    void slowReplay_endsWithItsSpeed_data() {
        QTest::addColumn<bool>("preset");
        QTest::newRow("preset loaded") << true;
        QTest::newRow("stopped") << false;
    }
    void slowReplay_endsWithItsSpeed() {
        QFETCH(bool, preset);
        auto window = make();
        window->openFile(write("run.rondo", test::streamOf(test::madeRun(12))));
        QTRY_VERIFY(!window->store().report().isEmpty());
        QTest::keyClick(window.get(), Qt::Key_P);
        QVERIFY(window->topBar().speedButton()->speed() > 0 && window->topBar().speedButton()->speed() < 1);
        if (preset)
            test::chooseExample(*window, "Gossip SGD");
        else
            window->controller().stop();
        QCOMPARE(window->topBar().speedButton()->speed(), 0.0);
        QCOMPARE(window->controller().speed(), 0.0);
    }

    void speedChosenDuringAReplay_isThatRecordingsAlone() {
        auto window = make();
        window->openFile(write("run.rondo", test::streamOf(test::madeRun(12))));
        QTRY_VERIFY(!window->store().report().isEmpty());
        QTest::keyClick(window.get(), Qt::Key_P);
        window->topBar().speedButton()->setSpeed(0.01);
        window->controller().stop();
        QCOMPARE(window->topBar().speedButton()->speed(), 0.0);
        QCOMPARE(window->controller().speed(), 0.0);
        QTest::keyClick(window.get(), Qt::Key_P);
        QCOMPARE(window->controller().speed(), 0.01);
        window->controller().stop();
        window->openFile(write("other.rondo", test::streamOf(test::madeRun(13))));
        QTRY_COMPARE(window->store().steps().size(), std::size_t(13));
        QTest::keyClick(window.get(), Qt::Key_P);
        QVERIFY(window->controller().speed() > 0.1);
    }

    void speedOfARun_endsWithIt() {
        auto window = make();
        window->document().change("run_on", "virtual", false);
        window->topBar().speedButton()->setSpeed(0.001);
        window->startRun();
        QVERIFY(window->controller().busy());
        QCOMPARE(window->controller().speed(), 0.001);
        QTRY_VERIFY(!window->controller().busy());  // there is no training process
        QCOMPARE(window->controller().speed(), 0.0);
        QCOMPARE(window->topBar().speedButton()->accessibleDescription(), QString("Max speed"));
    }

    void speedWithoutEffect_showsMax() {
        auto window = make();
        window->document().change("run_on", "virtual", false);
        window->topBar().speedButton()->setSpeed(0.001);
        const SpeedButton* button = window->topBar().speedButton();
        QCOMPARE(button->accessibleDescription(), QString("1/1000×"));
        window->document().change("run_on", "threads", false);
        QVERIFY(!button->isEnabled());
        QCOMPARE(button->accessibleDescription(), QString("Max speed"));
        window->document().change("run_on", "virtual", false);
        QCOMPARE(button->accessibleDescription(), QString("1/1000×"));
    }

    void badFiles_areMessages_data() {
        QTest::addColumn<QString>("name");
        QTest::addColumn<QByteArray>("bytes");
        QTest::addColumn<QString>("says");
        QTest::newRow("not JSON") << "a.json" << QByteArray("{") << "not JSON";
        QTest::newRow("unknown key") << "b.json" << QByteArray("{\"batsh\": 3}") << "batsh";
        QTest::newRow("negative batch")
            << "c.json" << QByteArray("{\"batch\": -1, \"stop\": {\"steps\": 1}}") << "batch";
        QTest::newRow("not a recording") << "d.rondo" << QByteArray("hello") << "d.rondo";
        QTest::newRow("empty recording") << "e.rondo" << QByteArray() << "e.rondo";
    }
    void badFiles_areMessages() {
        SKIP_UNLESS_SAMPLED(3);
        QFETCH(QString, name);
        QFETCH(QByteArray, bytes);
        QFETCH(QString, says);
        auto window = make();
        const QString before = window->document().text();
        window->openFile(write(name, bytes.toStdString()));
        QTRY_VERIFY(window->messages().count() > 0);
        QVERIFY2(window->messages().text().contains(says), qPrintable(window->messages().text()));
        QCOMPARE(window->document().text(), before);
    }

    void settingsAndTheme_areThereNextTime() {
        {
            auto window = make();
            window->document().change("batch", 77, false);
            window->setTheme(Theme::dark());
            window->close();
        }
        auto window = make();
        QCOMPARE(window->document().validSpec().batch, 77);
        QVERIFY(window->document().dirty());
    }

    void doubleClick_enlargesAPanelAndBack() {
        const auto window = make();
        QVERIFY(QTest::qWaitForWindowActive(window.get()));
        auto* topology = window->findChild<TopologyView*>();
        QTabBar* lower = window->findChild<QTabWidget*>("lowerTabs")->tabBar();
        const int before = topology->width();
        QTest::mouseDClick(topology, Qt::LeftButton, {}, {20, 60});
        QTRY_VERIFY(topology->width() > window->width() - 30 && !lower->isVisible());
        QVERIFY(!window->setup().isVisible());
        QTest::keyClick(window.get(), Qt::Key_Escape);
        QTRY_COMPARE(topology->width(), before);
        QTest::mouseClick(lower, Qt::LeftButton, {}, lower->tabRect(0).center());
        QTest::mouseDClick(lower, Qt::LeftButton, {}, lower->tabRect(0).center());
        QTRY_VERIFY(!topology->isVisible() && lower->isVisible());
        QCOMPARE(lower->currentIndex(), 0);
        QTest::mouseDClick(lower, Qt::LeftButton, {}, lower->tabRect(0).center());
        QTRY_COMPARE(topology->width(), before);
    }

    void tabs_areThoseOfTheRun() {
        const auto window = make();
        const auto* tabs = window->findChild<QTabWidget*>("lowerTabs");
        const auto shown = [&] {
            QStringList names;
            for (int i = 0; i < tabs->count(); ++i)
                if (tabs->isTabVisible(i)) names << tabs->tabText(i);
            return names;
        };
        window->store().apply(rondo::test::RingRun{}.all());
        QVERIFY(!shown().contains("Consensus"));
        window->document().change("algorithm", boost::json::object{{"kind", "gossip"}}, false);
        QVERIFY(!shown().contains("Staleness") && shown().contains("Consensus"));
        QTest::keyClick(window.get(), Qt::Key_5, Qt::ControlModifier);  // asked for, it comes all the same
        QVERIFY(shown().contains("Staleness"));
        QCOMPARE(tabs->tabText(tabs->currentIndex()), QString("Staleness"));
    }

    void everyControl_isReachedByTab() {
        auto window = make();
        QVERIFY(QTest::qWaitForWindowActive(window.get()));
        window->topBar().runButton()->setFocus();
        QSet<QWidget*> reached;
        for (int i = 0; i < 300 && !reached.contains(QApplication::focusWidget()); ++i) {
            reached.insert(QApplication::focusWidget());
            QTest::keyClick(QApplication::focusWidget(), Qt::Key_Tab);
        }
        QVERIFY(reached.size() > 20);
        QVERIFY(reached.contains(window->setup().editor("workers")->field()));
        QVERIFY(reached.contains(window->topBar().placeTabs()));
    }

    void tab_followsTheLayout() {
        auto window = make();
        QVERIFY(QTest::qWaitForWindowActive(window.get()));
        const auto check = [&] {
            QList<QWidget*> way;
            window->topBar().runButton()->setFocus();
            for (int i = 0; i < 300 && !way.contains(QApplication::focusWidget()); ++i) {
                way << QApplication::focusWidget();
                QTest::keyClick(QApplication::focusWidget(), Qt::Key_Tab);
            }
            // Run, the settings from the top, the topology, the tabs, the timeline.
            qsizetype before = -1;
            const auto next = [&](QWidget* widget, const char* name) {
                QVERIFY2(widget && way.indexOf(widget) > before, name);
                before = way.indexOf(widget);
            };
            next(window->topBar().runButton(), "run");
            // A run on this machine has one speed: the speed menu is off, and Tab passes it.
            if (window->topBar().speedButton()->isEnabled()) next(window->topBar().speedButton(), "speed");
            for (QWidget* stop : window->setup().tabOrder()) {
                if (isTabStop(*stop)) next(stop, qPrintable(stop->accessibleName()));
            }
            next(window->findChild<TopologyView*>(), "topology");
            next(window->findChild<QTabWidget*>("lowerTabs")->tabBar(), "lower tabs");
            next(window->findChild<TimelineView*>(), "timeline");
        };
        check();
        window->document().change("data.kind", "moons", false);
        QCoreApplication::processEvents();
        check();
    }

    void tab_goesRoundEveryStopOnceAndBack_data() {
        QTest::addColumn<QString>("page");
        for (const char* name : {"timeline", "data", "compare"}) QTest::newRow(name) << name;
    }
    void tab_goesRoundEveryStopOnceAndBack() {
        SKIP_UNLESS_SAMPLED(3);
        QFETCH(QString, page);
        auto window = make();
        QVERIFY(QTest::qWaitForWindowActive(window.get()));
        window->openFile(write("run.rondo", test::streamOf(test::madeRun(12))));
        QTRY_VERIFY(!window->store().report().isEmpty());
        QVERIFY(window->kept().keep(window->store()) == KeptRuns::Answer::Kept);
        RunStore other;
        other.apply(RingRun{}.all());
        QVERIFY(window->kept().keep(other) == KeptRuns::Answer::Kept);
        window->panels().show({page});
        QSet<QWidget*> stops;
        for (QWidget* widget : window->findChildren<QWidget*>()) {
            if (isTabStop(*widget) && widget->window() == window.get()) stops.insert(widget);
        }
        QWidget* const start = window->topBar().runButton();
        const auto walk = [&](Qt::Key key) {
            start->setFocus();
            QList<QWidget*> way;
            do {
                // This button exists only while its slider is in use.
                if (QApplication::focusWidget()->objectName() != u"sweepButton")
                    way << QApplication::focusWidget();
                QTest::keyClick(QApplication::focusWidget(), key,
                                key == Qt::Key_Backtab ? Qt::ShiftModifier : Qt::NoModifier);
            } while (QApplication::focusWidget() != start && way.size() < 300);
            return way;
        };
        const QList<QWidget*> forth = walk(Qt::Key_Tab);
        QCOMPARE(forth.size(), stops.size());
        QCOMPARE(QSet<QWidget*>(forth.begin(), forth.end()), stops);
        QList<QWidget*> back = walk(Qt::Key_Backtab);
        std::reverse(back.begin() + 1, back.end());
        QCOMPARE(back, forth);
    }

    void fieldsAndButtons_haveNamesForAReader() {
        auto window = make();
        for (QWidget* widget : window->findChildren<QWidget*>()) {
            if (widget->focusPolicy() == Qt::NoFocus || !widget->isVisible()) continue;
            if (auto* button = qobject_cast<QAbstractButton*>(widget))
                QVERIFY2(!button->text().isEmpty() || !button->accessibleName().isEmpty(),
                         qPrintable(button->objectName()));
            if (qobject_cast<QComboBox*>(widget) || qobject_cast<QAbstractSpinBox*>(widget) ||
                qobject_cast<QSlider*>(widget))
                QVERIFY2(!widget->accessibleName().isEmpty(), widget->metaObject()->className());
        }
    }

    void views_haveNamesThatTellWhatTheyShow() {
        auto window = make();
        QCOMPARE(window->findChild<TopologyView*>()->accessibleName(),
                 QString("Topology: workers and links"));
        QCOMPARE(window->findChild<TimelineView*>()->accessibleName(), QString("Timeline of all workers"));
    }

  private:
    std::unique_ptr<MainWindow> make() {
        auto window =
            std::make_unique<MainWindow>(MainWindow::Places{.engine = {folder_->filePath("no-engine")},
                                                            .resources = kResources,
                                                            .recordings = folder_->filePath("recordings"),
                                                            .sessionFile = folder_->filePath("session.ini")});
        window->resize(1366, 768);
        window->restoreSession();
        window->show();
        if (!QTest::qWaitForWindowExposed(window.get())) qWarning("window not exposed");
        // There is no training process in this test, and the message about that has come by now.
        if (!QTest::qWaitFor([&] { return window->messages().text().contains("keeps crashing"); }))
            qWarning("no message about the missing process");
        window->messages().dismissAll();
        return window;
    }
    /// Of a group of exclusive buttons, Tab stops only at the checked one.
    static bool isTabStop(const QWidget& widget) {
        const auto* button = qobject_cast<const QAbstractButton*>(&widget);
        if (button && button->group() && button->group()->checkedButton() && !button->isChecked())
            return false;
        return widget.focusPolicy() & Qt::TabFocus && !widget.focusProxy() && widget.isVisible() &&
               widget.isEnabled();
    }
    QString write(const QString& name, const std::string& bytes) {
        QFile file(folder_->filePath(name));
        if (file.open(QIODevice::WriteOnly)) file.write(bytes.data(), static_cast<qint64>(bytes.size()));
        return file.fileName();
    }
    std::unique_ptr<QTemporaryDir> folder_;
};

RONDO_TEST(TestMainWindow)

}  // namespace tst_main_window

#include "tst_main_window.moc"
