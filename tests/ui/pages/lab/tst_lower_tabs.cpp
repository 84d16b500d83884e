// The panels at the lower edge, reached by keys and menu.
#include <QAction>
#include <QMenu>
#include <QMenuBar>
#include <QTabBar>
#include <QTabWidget>
#include <QTest>
#include <QToolButton>
#include <QWidget>

#include "tests/support/exhaustive.h"
#include "tests/support/samples/ring_run.h"
#include "tests/support/test_main.h"
#include "tests/support/window/menu_entries.h"
#include "tests/support/window/window_folder.h"
#include "ui/views/charts/why_view.h"
#include "ui/views/curves/curve_canvas.h"
#include "ui/views/curves/curve_plot.h"
#include "ui/views/inference/ask_panel.h"
#include "ui/views/inference/mistakes_panel.h"
#include "ui/views/panels/compression_panel.h"
#include "ui/views/panels/message_bar.h"
#include "ui/views/panels/results_view.h"
#include "ui/views/panels/serving_panel.h"
#include "ui/views/panels/staleness_panel.h"
#include "ui/views/schedules/schedule_board.h"
#include "ui/views/timeline/timeline_view.h"

namespace tst_lower_tabs {

using namespace rondo;
using namespace rondo::ui;
using rondo::test::WindowFolder;

class tst_lower_tabs : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void init() {
        folder_ = std::make_unique<WindowFolder>();
        window_ = folder_->open(false);
        window_->show();
        window_->activateWindow();
        QVERIFY(QTest::qWaitForWindowActive(window_.get()));
    }
    void cleanup() { window_.reset(); }

    void keys_openEachTab() {
        press(Qt::Key_4);
        QVERIFY(pane<CompressionPanel>()->isVisible());
        press(Qt::Key_5);
        QVERIFY(pane<StalenessPanel>()->isVisible());
        press(Qt::Key_7);
        QVERIFY(pane<ScheduleBoard>()->isVisible());
        press(Qt::Key_0);
        QVERIFY(pane<AskPanel>()->isVisible());
        press(Qt::Key_1, Qt::ShiftModifier);
        QVERIFY(pane<MistakesPanel>()->isVisible());
        press(Qt::Key_2, Qt::ShiftModifier);
        QVERIFY(pane<ServingPanel>()->isVisible());
        press(Qt::Key_1);
        QVERIFY(window_->panels().get<TimelineView>().isVisible());
    }

    void theLastTab_isWholeInANarrowCard() {
        window_->setTheme(Theme::projector());
        window_->store().apply(test::RingRun{}.all());
        QTabWidget* tabs = window_->panels().tabs();
        for (const int width : {700, 600, 540}) {
            tabs->setFixedWidth(width);
            QTRY_VERIFY(tabs->width() == width &&
                        tabs->tabBar()->width() >= tabs->tabBar()->sizeHint().width());
        }
    }

    void results_haveATabOnceThereIsARun_andKeysForTheirSections() {
        const QTabWidget* tabs = window_->panels().tabs();
        QVERIFY(!tabs->isTabVisible(tabs->indexOf(pane<ResultsView>())));
        window_->store().apply(test::RingRun{}.all());
        QVERIFY(tabs->isTabVisible(tabs->indexOf(pane<ResultsView>())));
        press(Qt::Key_7, Qt::ShiftModifier);
        QVERIFY(pane<WhyView>()->isVisible());
        window_->panels().get<CurvePlot>().setPlots({"accuracy"});
        press(Qt::Key_6, Qt::ShiftModifier);
        QCOMPARE(window_->findChild<CurveCanvas*>()->scene().charts.front().quantity,
                 CurveQuantity::StepTime);
    }

    void moreMenu_neverHasASingleEntry() {
        window_->store().apply(test::RingRun{}.all());
        LowerTabs& tabs = *window_->panels().tabs();
        QSet<qsizetype> sizes;
        for (int maxTabs = 1; maxTabs <= 8; ++maxTabs) {
            tabs.setMaxTabs(maxTabs);
            sizes << tabs.overflow().actions().size();
        }
        QVERIFY(sizes.contains(2) && !sizes.contains(1));
    }

    void menu_namesEveryTab() {
        auto* tabs = window_->findChild<QTabWidget*>(QStringLiteral("lowerTabs"));
        QStringList named;
        for (const QAction* action : window_->menuBar()->actions())
            if (action->text() == QLatin1String("&View"))
                for (const QAction* one : test::entriesOf(*action->menu())) named << one->text();
        for (int i = 0; i < tabs->count(); ++i)
            QVERIFY2(named.contains(tabs->tabText(i)), qPrintable(tabs->tabText(i)));
    }

    void schedules_followTheForm_andGiveTheirRoomBack() {
        window_->document().change("workers", 3, false);
        window_->document().change("algorithm",
                                   boost::json::object{{"kind", "pipeline"}, {"micro_batches", 8}}, false);
        press(Qt::Key_7);
        const auto* board = pane<ScheduleBoard>();
        QCOMPARE(window_->focusWidget(), static_cast<QWidget*>(&board->timeline()));
        QTRY_VERIFY(board->timeline().figures());
        QCOMPARE(board->timeline().figures()->activationBytes.size(), 3U);
        QVERIFY(!window_->panels().tabs()->isVisible());
        press(Qt::Key_1);
        QTRY_VERIFY(!board->isVisible() && window_->panels().get<TimelineView>().isVisible());
    }

    void window_fitsASmallScreenInEveryTheme_data() {
        QTest::addColumn<QString>("theme");
        for (const char* name : {"light", "dark", "projector"}) QTest::newRow(name) << QString(name);
    }
    void window_fitsASmallScreenInEveryTheme() {
        SKIP_UNLESS_ROW("projector");
        QFETCH(QString, theme);
        window_->setTheme(Theme::byName(theme));
        for (const Qt::Key key : {Qt::Key_3, Qt::Key_4, Qt::Key_5, Qt::Key_7}) {
            press(key);
            QCoreApplication::processEvents();
            QVERIFY2(window_->minimumSizeHint().height() <= 768 && window_->minimumSizeHint().width() <= 1366,
                     qPrintable(QStringLiteral("%1×%2")
                                    .arg(window_->minimumSizeHint().width())
                                    .arg(window_->minimumSizeHint().height())));
        }
        // A deadlock of four, which takes two lines in large type.
        window_->resize(1366, 768);
        window_->messages().show(Severity::Error,
                                 "The run failed. deadlock: rank 0 waits for rank 1 to receive its message; "
                                 "rank 1 waits for rank 2 "
                                 "to receive its message; rank 2 waits for rank 3 to receive its message; "
                                 "rank 3 waits for rank 0 to "
                                 "receive its message");
        QCoreApplication::processEvents();
        QVERIFY(window_->messages().isVisible());
        QCOMPARE(window_->size(), QSize(1366, 768));
    }

  private:
    void press(Qt::Key key, Qt::KeyboardModifiers more = {}) {
        QTest::keyClick(window_.get(), key, Qt::ControlModifier | more);
    }
    template <class Pane>
    Pane* pane() const {
        return window_->findChild<Pane*>();
    }

    std::unique_ptr<WindowFolder> folder_;
    std::unique_ptr<MainWindow> window_;
};

RONDO_TEST(tst_lower_tabs)

}  // namespace tst_lower_tabs

#include "tst_lower_tabs.moc"
