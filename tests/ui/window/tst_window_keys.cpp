// Keys of the window: the transport's, and the controls that need them themselves.
#include <QAction>
#include <QApplication>
#include <QComboBox>
#include <QDir>
#include <QLineEdit>
#include <QMenu>
#include <QMenuBar>
#include <QMessageBox>
#include <QPushButton>
#include <QSignalSpy>
#include <QSlider>
#include <QTableView>
#include <QTest>
#include <QTimer>
#include <QToolButton>
#include <QWidget>
#include <boost/json/array.hpp>

#include "tests/support/exhaustive.h"
#include "tests/support/samples/served_run.h"
#include "tests/support/test_main.h"
#include "tests/support/window/menu_entries.h"
#include "tests/support/window/window_folder.h"
#include "ui/kit/segmented_control.h"
#include "ui/pages/lab/view_switch.h"
#include "ui/pages/runs/run_list.h"
#include "ui/pages/speed_button.h"
#include "ui/run/form/setup_form.h"
#include "ui/views/curves/curve_plot.h"
#include "ui/views/panels/message_bar.h"
#include "ui/views/panels/results_view.h"
#include "ui/views/timeline/timeline_view.h"
#include "ui/views/topology/topology_view.h"

namespace tst_window_keys {

using namespace rondo;
using namespace rondo::ui;

class TestWindowKeys final : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void init() {
        folder_ = std::make_unique<test::WindowFolder>();
        window_ = folder_->open(false);
        window_->show();
        QVERIFY(QTest::qWaitForWindowActive(window_.get()));
        QTRY_VERIFY(window_->messages().text().contains("keeps crashing"));
        window_->messages().dismissAll();
        window_->openFile(folder_->write("run.rondo", test::streamOf(test::madeRun(12))));
        QTRY_COMPARE(window_->store().steps().size(), std::size_t(12));
    }

    void heldKeys_repeatOnlySteps() {
        const QMap<QString, bool> repeats{
            {"Run", false}, {"Step", true}, {"Stop", false}, {"Reset", false}, {"Replay", false}};
        int seen = 0;
        for (const QAction* action : window_->actions()) {
            if (!repeats.contains(action->text())) continue;
            ++seen;
            QCOMPARE(action->autoRepeat(), repeats[action->text()]);
        }
        QCOMPARE(seen, static_cast<int>(repeats.size()));
    }

    void letters_belongToTheMenuBarWhileItHasTheKeyboard() {
        auto* bar = window_->menuBar();
        bar->setNativeMenuBar(false);
        bar->setFocus(Qt::MenuBarFocusReason);
        QTRY_COMPARE(QApplication::focusWidget(), bar);
        QTest::keyClick(bar, Qt::Key_R);
        QCOMPARE(window_->store().steps().size(), std::size_t(12));
        if (auto* menu = qobject_cast<QMenu*>(QApplication::activePopupWidget())) menu->close();
        bar->clearFocus();
        window_->topBar().runButton()->setFocus();
        QTest::keyClick(window_.get(), Qt::Key_R);
        QTRY_VERIFY(window_->store().steps().empty());
    }

    void letters_belongToAListWhileItHasTheKeyboard() {
        window_->setup().reveal("data.kind");
        auto* kind = static_cast<QComboBox*>(window_->setup().editor("data.kind")->field());
        kind->setFocus();
        QTRY_COMPARE(QApplication::focusWidget(), kind);
        QTest::keyClick(kind, Qt::Key_R);
        QCOMPARE(window_->store().steps().size(), std::size_t(12));
    }

    void letters_belongToTheListOfRunsWhileItIsSearched() {
        QVERIFY(QDir().mkpath(folder_->path("recordings")));
        folder_->write("recordings/listed.rondo", test::streamOf(test::madeRun(3)));
        QTest::keyClick(window_.get(), Qt::Key_R, Qt::ControlModifier);
        auto* list = window_->findChild<RunList*>();
        QVERIFY(list);
        QTRY_VERIFY(list->table().isVisible());
        for (QWidget* focus :
             {static_cast<QWidget*>(list->findChild<QLineEdit*>()), static_cast<QWidget*>(&list->table())}) {
            list->findChild<QLineEdit*>()->clear();
            focus->setFocus();
            QTRY_COMPARE(QApplication::focusWidget(), focus);
            QTest::keyClicks(focus, "krnp");
        }
        QCOMPARE(window_->store().steps().size(), std::size_t(12));
        QVERIFY(window_->kept().stored().empty());
        QVERIFY(!window_->controller().busy());
    }

    void runThatIsntRecorded_isClearedOnlyAfterAQuestion() {
        for (const std::vector<Event>& run : {test::madeRun(12), test::ServedRun{}.events()}) {
            window_->controller().clear();
            window_->store().apply(run);
            QString question;
            QTimer::singleShot(0, this, [&] {
                auto* box = qobject_cast<QMessageBox*>(QApplication::activeModalWidget());
                if (!box) return;
                question = box->text();
                box->reject();
            });
            test::entryOf(*window_, "&Run", "Reset")->trigger();
            QVERIFY2(question.startsWith("This run was not recorded"), qPrintable(question));
            QVERIFY(window_->store().hasRun());
        }
    }

    void escape_clearsTheSelectionFirstThenClosesAMessage_data() {
        QTest::addColumn<QByteArray>("view");
        QTest::newRow("topology") << QByteArray("rondo::ui::TopologyView");
        QTest::newRow("timeline") << QByteArray("rondo::ui::TimelineView");
    }
    void escape_clearsTheSelectionFirstThenClosesAMessage() {
        QFETCH(QByteArray, view);
        QTest::keyClick(child<TopologyView>(), Qt::Key_Right);  // selects worker 0
        window_->messages().show(Severity::Warning, "look");
        QWidget* focus = view.endsWith("TopologyView") ? static_cast<QWidget*>(child<TopologyView>())
                                                       : child<TimelineView>();
        QTest::keyClick(focus, Qt::Key_Escape);
        QCOMPARE(window_->messages().count(), 1);
        QTest::keyClick(focus, Qt::Key_Escape);
        QCOMPARE(window_->messages().count(), 0);
    }

    void anotherRun_forgetsTheSelection() {
        QTest::keyClick(child<TopologyView>(), Qt::Key_Right);
        window_->controller().reset();
        QTRY_VERIFY(window_->store().steps().empty());
        window_->messages().show(Severity::Warning, "look");
        QTest::keyClick(child<TopologyView>(), Qt::Key_Escape);  // without a selection it closes the message
        QCOMPARE(window_->messages().count(), 0);
    }

    void stepOfANewRun_beginsLikeRunDoes() {
        window_->controller().clear();
        window_->messages().show(Severity::Warning, "of the run before");
        QTest::keyClick(window_.get(), Qt::Key_N);
        QVERIFY(window_->controller().busy());
        QVERIFY(window_->messages().text() != "of the run before");
        QCOMPARE(window_->topBar().runButton()->text(), QString("Resume"));
        QTRY_VERIFY(!window_->controller().busy());
    }

    void stepOfSettingsWithProblems_tellsThem() {
        window_->controller().clear();
        window_->document().change("batch", -3, false);
        QTest::keyClick(window_.get(), Qt::Key_N);
        QVERIFY(!window_->controller().busy());
        QVERIFY(window_->messages().text().contains("Batch size"));
    }

    void spaceKey_startsARun_whereItHasNoOtherUse_data() {
        QTest::addColumn<QString>("where");
        for (const char* where : {"number", "slider", "closed list", "topology", "timeline", "bandwidth",
                                  "button clicked by mouse"})
            QTest::newRow(where) << where;
    }
    void spaceKey_startsARun_whereItHasNoOtherUse() {
        SKIP_UNLESS_SAMPLED(4);
        QFETCH(QString, where);
        window_->controller().clear();
        const QString settings = window_->document().text();
        const QString path =
            QMap<QString, QString>{{"number", "batch"}, {"slider", "workers"}, {"closed list", "data.kind"}}
                .value(where);
        if (!path.isEmpty()) window_->setup().reveal(path);
        if (where == "bandwidth") window_->panels().show({where});
        QWidget* focus = !path.isEmpty()       ? window_->setup().editor(path.toStdString())->field()
                         : where == "topology" ? static_cast<QWidget*>(child<TopologyView>())
                         : where == "timeline" ? static_cast<QWidget*>(child<TimelineView>())
                         : where == "bandwidth"
                             ? static_cast<QWidget*>(child<CurvePlot>())
                             : &window_->findChild<ViewSwitch*>()->findChild<SegmentedControl*>()->option(1);
        if (where.startsWith("button"))
            QTest::mouseClick(focus, Qt::LeftButton);
        else
            focus->setFocus();
        QCOMPARE(QApplication::focusWidget(), focus);
        QTest::keyClick(focus, Qt::Key_Space);
        QVERIFY(window_->controller().busy());
        QCOMPARE(window_->document().text(), settings);
        QVERIFY(!QApplication::activePopupWidget());
    }

    void spaceOnHome_pressesTheFocusedButton() {
        window_->showPlace(Place::Home);
        auto* button = qobject_cast<QAbstractButton*>(QApplication::focusWidget());
        QVERIFY(button);
        QSignalSpy clicks(button, &QAbstractButton::clicked);
        QTest::keyClick(button, Qt::Key_Space);
        QCOMPARE(clicks.count(), 1);
    }

    void space_pressesAButtonReachedByTab() {
        QAbstractButton* button = curvesOption();
        for (int i = 0; i < 100 && QApplication::focusWidget() != button; ++i)
            QTest::keyClick(QApplication::focusWidget(), Qt::Key_Tab);
        QCOMPARE(QApplication::focusWidget(), button);
        QTest::keyClick(button, Qt::Key_Space);
        QVERIFY(button->isChecked());
        QVERIFY(!window_->controller().busy());
    }

    void addPressed_keepsTheKeyboardWhenTheFormIsRebuilt_data() {
        QTest::addColumn<bool>("byMouse");
        QTest::newRow("by Tab and Space") << false;
        QTest::newRow("by mouse") << true;
    }
    void addPressed_keepsTheKeyboardWhenTheFormIsRebuilt() {
        QFETCH(bool, byMouse);
        window_->controller().clear();
        window_->setup().reveal("cluster.overrides");
        const auto add = [&] { return window_->setup().editor("cluster.overrides")->addButton(); };
        const auto exceptions = [&] {
            return valueAt(window_->document().json(), "cluster.overrides").as_array().size();
        };
        if (byMouse) {
            QTRY_VERIFY(add()->height() > 0);  // its section was opened just now
            QTest::mouseClick(add(), Qt::LeftButton);
        } else {
            for (int i = 0; i < 100 && QApplication::focusWidget() != add(); ++i)
                QTest::keyClick(QApplication::focusWidget(), Qt::Key_Tab);
            QTest::keyClick(add(), Qt::Key_Space);
        }
        QCOMPARE(exceptions(), std::size_t(1));
        QCOMPARE(QApplication::focusWidget(), add());
        QTest::keyClick(add(), Qt::Key_Space);
        QCOMPARE(exceptions(), std::size_t(byMouse ? 1 : 2));
        QCOMPARE(window_->controller().busy(), byMouse);
    }

    void stopClicked_leavesTheKeyboardToRun() {
        window_->topBar().speedButton()->setSpeed(0.001);
        window_->controller().replay();
        QToolButton* button = buttonOf("Stop");
        QTest::mouseClick(button, Qt::LeftButton);
        QVERIFY(!button->isEnabled());
        QCOMPARE(QApplication::focusWidget(), window_->topBar().runButton());
    }

  private:
    QToolButton* buttonOf(const QString& action) const {
        for (QToolButton* button : window_->topBar().findChildren<QToolButton*>())
            if (button->defaultAction() && button->defaultAction()->text() == action) return button;
        return nullptr;
    }
    /// A checkable button that is off at first and changes no setting.
    QAbstractButton* curvesOption() const {
        for (QAbstractButton* button : child<CurvePlot>()->findChildren<QAbstractButton*>())
            if (button->isCheckable() && !button->isChecked()) return button;
        return nullptr;
    }
    template <class View>
    View* child() const {
        return window_->findChild<View*>();
    }
    std::unique_ptr<test::WindowFolder> folder_;
    std::unique_ptr<MainWindow> window_;
};

RONDO_TEST(TestWindowKeys)

}  // namespace tst_window_keys

#include "tst_window_keys.moc"
