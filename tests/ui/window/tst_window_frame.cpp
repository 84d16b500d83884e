// The window's frame: its places, the top bar, the Lab's cards and the menus.
#include <QApplication>
#include <QLineEdit>
#include <QMenu>
#include <QMenuBar>
#include <QPushButton>
#include <QSplitter>
#include <QStatusBar>
#include <QTabBar>
#include <QTest>
#include <QTimer>
#include <QToolButton>

#include "tests/support/exhaustive.h"
#include "tests/support/samples/ring_run.h"
#include "tests/support/test_main.h"
#include "tests/support/window/menu_entries.h"
#include "tests/support/window/on_screen.h"
#include "tests/support/window/text_audit.h"
#include "tests/support/window/window_folder.h"
#include "ui/pages/course/glossary_window.h"
#include "ui/pages/course/lesson_screen.h"
#include "ui/pages/course/player/lesson_list.h"
#include "ui/pages/home/home_page.h"
#include "ui/pages/lab/lab_page.h"
#include "ui/pages/run_name.h"
#include "ui/run/form/setup_form.h"
#include "ui/run/settings/form_sections.h"
#include "ui/views/charts/boundary_view.h"
#include "ui/views/curves/curve_plot.h"
#include "ui/views/panels/message_bar.h"
#include "ui/views/panels/metrics_card.h"
#include "ui/views/panels/preset_hint.h"
#include "ui/views/timeline/timeline_view.h"
#include "ui/views/topology/topology_view.h"
#include "ui/window/window_geometry.h"

namespace tst_window_frame {

using namespace rondo;
using namespace rondo::ui;

namespace {

constexpr std::array kPlaces{Place::Home,    Place::Course, Place::Lab, Place::Planner,
                             Place::Cluster, Place::Class,  Place::Runs};

struct Listeners : QObject {
    static int of(const QAction& action) {
        constexpr auto receivers = &Listeners::receivers;
        return (action.*receivers)(SIGNAL(triggered(bool))) + (action.*receivers)(SIGNAL(toggled(bool)));
    }
};

/// Opens a menu and its submenus twice. Returns the enabled entries that nothing but the menu listens to.
QStringList deadEntries(QMenu& menu) {
    for (int i = 0; i < 2; ++i) {
        menu.popup({});
        menu.close();
    }
    const std::unique_ptr<QAction> unconnected(menu.addAction("unconnected"));
    QStringList dead;
    for (QAction* entry : menu.actions()) {
        if (entry->menu())
            dead += deadEntries(*entry->menu());
        else if (entry != unconnected.get() && !entry->isSeparator() && entry->isEnabled() &&
                 Listeners::of(*entry) <= Listeners::of(*unconnected))
            dead << entry->text();
    }
    return dead;
}

}  // namespace

class TestWindowFrame final : public QObject {
    Q_OBJECT
    void open() {
        window_.reset();
        window_ = folder_->openAsInstalled();
        window_->findChild<ExampleRunner*>()->setRunsBaselines(false);
        window_->show();
        QVERIFY(QTest::qWaitForWindowActive(window_.get()));
        QTRY_VERIFY(window_->messages().text().contains("keeps crashing"));  // there is no training process
        window_->messages().dismissAll();
    }
    template <class Widget>
    Widget* child() const {
        return window_->findChild<Widget*>();
    }
    /// The stops of the Tab key from the tabs of the places back to them; empty if it never returns.
    QList<QWidget*> tabRound() const {
        QCoreApplication::processEvents();
        QWidget* const start = window_->topBar().placeTabs();
        start->setFocus();
        QList<QWidget*> stops;
        while (!stops.contains(QApplication::focusWidget())) {
            stops << QApplication::focusWidget();
            QTest::keyClick(stops.last(), Qt::Key_Tab);
        }
        return start->hasFocus() ? stops : QList<QWidget*>();
    }
    QList<QRect> cards() const {
        QList<QRect> all;
        for (const char* name : {"formCard", "centreCard", "sideCard", "bottomCard"}) {
            const QWidget* card = window_->findChild<QWidget*>(name);
            if (name == std::string_view("sideCard"))
                card = card->parentWidget();  // the derivation may have its place
            all << QRect(card->mapTo(window_.get(), QPoint()), card->size());
        }
        return all;
    }
    QWidget* derivation() const { return window_->findChild<QWidget*>("derivationCard"); }
    QStringList tabTitles() const {
        const QTabWidget& tabs = *window_->panels().tabs();
        QStringList titles;
        for (int i = 0; i < tabs.count(); ++i)
            if (tabs.isTabVisible(i)) titles << tabs.tabText(i);
        return titles;
    }

    std::unique_ptr<test::WindowFolder> folder_;
    std::unique_ptr<MainWindow> window_;

  private Q_SLOTS:
    void init() {
        folder_ = std::make_unique<test::WindowFolder>();
        open();
    }
    void cleanup() { window_.reset(); }

    void firstLaunch_showsNoFinishedRun() {
        QVERIFY(!window_->store().hasRun());
        QCOMPARE(window_->controller().source(), RunController::Source::None);
        QCOMPARE(window_->topBar().status(), QString("Ready"));
    }

    void places_areReachedByClickAndByKey() {
        QTabBar* tabs = window_->topBar().placeTabs();
        for (const Place place : kPlaces) {
            const bool hasTab = place != Place::Planner && place != Place::Cluster;
            QCOMPARE(tabs->isTabVisible(TopBar::tabOf(place)), hasTab);
            if (!hasTab) continue;
            QTest::mouseClick(tabs, Qt::LeftButton, {}, tabs->tabRect(TopBar::tabOf(place)).center());
            QCOMPARE(window_->place(), place);
            QCOMPARE(child<TopologyView>()->isVisible(), place == Place::Lab);
            QCOMPARE(window_->topBar().search()->isVisible(), place == Place::Home || place == Place::Course);
        }
        for (int key = Qt::Key_1; const Place place : kPlaces) {
            QTest::keyClick(window_.get(), Qt::Key(key++), Qt::AltModifier);
            QCOMPARE(window_->place(), place);
            QVERIFY(tabs->currentIndex() == TopBar::tabOf(place) && tabs->isTabVisible(tabs->currentIndex()));
        }
        for (const auto& [key, place] : {std::pair(Qt::Key_Home, Place::Home),
                                         {Qt::Key_8, Place::Class},
                                         {Qt::Key_R, Place::Runs},
                                         {Qt::Key_1, Place::Lab}}) {
            QTest::keyClick(window_.get(), key, Qt::ControlModifier);
            QCOMPARE(window_->place(), place);
        }
    }

    void tabKey_staysInTheVisiblePlace() {
        SKIP_UNLESS_EXHAUSTIVE();
        for (const Place place : kPlaces) {
            window_->showPlace(place);
            const QList<QWidget*> stops = tabRound();
            QVERIFY2(stops.size() >= 3, qPrintable(QString::number(static_cast<int>(place))));
            for (const QWidget* stop : stops)
                QVERIFY(stop->isVisible() && (place == Place::Lab || !child<LabPage>()->isAncestorOf(stop)));
        }
    }

    void tabKey_isNeverTrappedByAPanel() {
        QStringList traps;
        for (const Panel& panel : window_->panels().table()) {
            if (panel.place != PanelPlace::Lower) continue;
            window_->panels().show({panel.name});
            if (tabRound().isEmpty()) traps << panel.name;
        }
        QCOMPARE(traps.join(' '), QString());
    }

    void everyMenuEntry_worksAfterItsMenuWasOpenedTwice() {
        for (const QAction* title : window_->menuBar()->actions())
            QCOMPARE(deadEntries(*title->menu()), QStringList());
        window_->activateWindow();
        QVERIFY(QTest::qWaitForWindowActive(window_.get()));
        test::entryOf(*window_, "&Learn", "&Home")->trigger();
        QCOMPARE(window_->place(), Place::Home);
        QTest::keyClick(window_.get(), Qt::Key_F1);
        QVERIFY(child<GlossaryWindow>()->isVisible());
    }

    void search_leadsFromAnyPlaceToAnExample() {
        QTest::keyClick(window_.get(), Qt::Key_K, Qt::ControlModifier);
        QLineEdit* search = window_->topBar().search();
        QVERIFY(window_->place() == Place::Home && search->hasFocus());
        QTest::keyClicks(search, "two spirals");
        QTest::keyClick(search, Qt::Key_Return);
        QCOMPARE(window_->place(), Place::Lab);
        QCOMPARE(window_->document().name(), QString("Two spirals"));
        QTRY_VERIFY(search->text().isEmpty());
    }

    void lesson_staysOpenInCourse_whileAnExampleIsInTheLab() {
        const RunSpec before = window_->document().validSpec();
        window_->showPlace(Place::Course);
        QVERIFY(test::clickOn(*window_, findLessons(test::sourcePath("resources/lessons")).at(3).title));
        QVERIFY(window_->place() == Place::Course && child<LessonScreen>()->isVisible());
        QVERIFY(window_->document().validSpec() == before && !window_->topBar().search()->isVisible());
        window_->showPlace(Place::Home);
        QVERIFY(test::clickOn(*window_, "Ring order across sites"));
        QVERIFY(!child<LessonScreen>()->isVisible() && window_->setup().isVisible());
        QVERIFY(window_->panels().curves()->isVisible());
        window_->showPlace(Place::Course);
        QVERIFY(child<LessonScreen>()->isVisible());
    }

    void example_opensWithItsViewLarge_andTheTopologyOneClickAway() {
        window_->resize(1920, 1080);
        test::chooseExample(*window_, "Two spirals");
        QTRY_VERIFY(child<BoundaryView>()->isVisible() && child<BoundaryView>()->height() > 550);
        QVERIFY(!child<TopologyView>()->isVisible());
        QVERIFY(test::clickOn(*window_, "Main view: Network"));
        QVERIFY(child<TopologyView>()->isVisible() && !child<BoundaryView>()->isVisible());
        QVERIFY(test::clickOn(*window_, "Main view: Data"));
        QVERIFY(child<BoundaryView>()->isVisible());
    }

    void everyPanelOfTheLab_canBeFeatured_andReturnsToItsTab() {
        const QStringList before = tabTitles();
        for (const Panel& panel : window_->panels().table()) {
            if (panel.place == PanelPlace::Class || QStringList{"load", "stepParts"}.contains(panel.name))
                continue;
            window_->panels().feature(panel.name);
            QTRY_VERIFY2(
                panel.widget->isVisible() && panel.widget->width() > 560 && panel.widget->height() > 380,
                panel.name);
        }
        window_->panels().reset();
        QCOMPARE(tabTitles(), before);
    }

    void tabsThatDontFit_areInTheMoreMenu() {
        window_->setTheme(Theme::projector());
        window_->store().apply(test::RingRun{}.all());
        LowerTabs& tabs = *window_->panels().tabs();
        QCOMPARE(tabTitles().size(), 3);
        QAction* last = tabs.overflow().actions().constLast();
        const QString title = last->text();
        last->trigger();
        QCOMPARE(tabs.tabText(tabs.currentIndex()), title);
        QVERIFY(tabTitles().size() == 3 && tabTitles().contains("Timeline"));
    }

    void cards_neverMove() {
        const QList<QRect> before = cards();
        const auto unmoved = [&] {
            QTest::qWait(0);
            QTest::qWait(0);  // a layout request can cause another
            return cards() == before;
        };
        for (int i = 0; i < 3; ++i)
            window_->messages().show(Severity::Warning, QString("A long story. ").repeated(20 + i));
        QVERIFY(window_->messages().isVisible() && unmoved());
        window_->statusBar()->showMessage("Saved.");
        QVERIFY(window_->findChild<QLabel*>("toast")->isVisible() && unmoved());
        test::chooseExample(*window_, "Parameter server vs. ring");  // a hint and a comparison
        window_->setup().showQuestion(false);
        window_->panels().feature({});
        QVERIFY(unmoved());
        window_->document().change("run_on", "lab", false);
        Q_EMIT window_->controller().roomEvents({test::madeRoom(), test::madeMember(1, "a")});
        QVERIFY(window_->findChild<QWidget*>("roomText")->isVisible() && unmoved());
        test::entryOf(*window_, "&View", "Frame &times and events")->trigger();
        QVERIFY(unmoved());
        window_->watch({"ws://127.0.0.1:1", "K7M-Q2X", {}, {}});  // the program that would connect is missing
        QTRY_VERIFY(window_->findChild<QWidget*>("joinedLink")->isVisible() &&
                    !window_->controller().watching());
        window_->findChild<QWidget*>("joinDialog")->close();
        QVERIFY(unmoved());
        window_->openFile(folder_->write("run.rondo", test::streamOf(test::madeRun(12))));
        QTRY_VERIFY(window_->store().ended());
        for (const Panel& panel : window_->panels().table()) {
            if (panel.place == PanelPlace::Lower) window_->panels().show({panel.name});
            QVERIFY2(unmoved(), panel.name);
        }
    }

    void messages_takeTheRowOfTheHint_withAWholeSentence() {
        test::chooseExample(*window_, "Parameter server vs. ring");
        MessageBar& bar = window_->messages();
        const QString story = QString("This is a long story. ").repeated(20).trimmed();
        const auto coversCards = [&] {
            for (int i = 0; i < 3; ++i) QTest::qWait(0);
            const QRect place(bar.mapTo(window_.get(), QPoint()), bar.size());
            return std::ranges::any_of(cards(), [&](const QRect& card) { return card.intersects(place); });
        };
        const auto showsAll = [&] {
            return std::ranges::any_of(bar.findChildren<QLabel*>(),
                                       [&](const QLabel* label) { return label->text() == story; });
        };
        const QWidget* hint = child<PresetHint>()->findChild<QLabel*>();
        bar.show(Severity::Warning, story);
        QVERIFY(!coversCards() && !showsAll() && !hint->isVisible());
        QVERIFY(test::labelsOf(bar).contains("This is a long story."));
        QCOMPARE(test::textProblems(*window_), QStringList());
        QTest::mouseClick(bar.findChild<QToolButton*>("moreMessages"), Qt::LeftButton);
        QVERIFY(coversCards() && showsAll());
        bar.dismiss();
        bar.show(Severity::Error, story);
        QVERIFY(coversCards() && showsAll());
        QCOMPARE(test::textProblems(bar), QStringList());
        bar.dismiss();
        bar.show(Severity::Information, "All is well.");
        auto* fade = bar.findChild<QTimer*>(QString(), Qt::FindDirectChildrenOnly);
        QVERIFY(fade->isActive() && !hint->isVisible());
        fade->start(0);
        QTRY_VERIFY(bar.isHidden() && hint->isVisible());
    }

    void featuredCurves_swapCardsWithTheTopology() {
        const QList<QRect> usual = cards();
        window_->panels().feature("curves");
        QTRY_VERIFY(child<CurvePlot>()->width() > child<TopologyView>()->width());
        QVERIFY(child<TopologyView>()->isVisible() && !child<MetricsCard>()->isVisible());
        QTRY_COMPARE(cards(), usual);
        child<LabPage>()->enlarge(PanelPlace::Picture);
        QVERIFY(child<TopologyView>()->isVisible() && !child<CurvePlot>()->isVisible());
        window_->panels().feature({});
        QTRY_VERIFY(derivation()->isVisible() && child<TopologyView>()->width() > derivation()->width());
    }

    void featuredPanel_keepsTheDarkTheme() {
        window_->setTheme(Theme::dark());
        for (const char* name : {"curves", "topology"}) {
            window_->panels().feature(name);
            QCoreApplication::processEvents();
            const QImage plots = child<CurvePlot>()->grab().toImage();
            QCOMPARE(plots.pixelColor(1, plots.height() - 2), Theme::dark().panel);
        }
    }

    void servingWithoutTrainedWeights_saysSoInTheForm() {
        window_->document().chooseStrategy(Strategy::Serving);
        QVERIFY(sectionSummary(Section::Model, window_->document().readable(), false)
                    .front()
                    .endsWith("untrained"));
    }

    void failedJoin_isReportedInItsDialog() {
        window_->showPlace(Place::Home);
        window_->watch({"ws://127.0.0.1:1", "K7M-Q2X", {}, {}});
        QVERIFY(test::comesToShow(*window_->findChild<QWidget*>("joinDialog"), "Could not join the class"));
    }

    void projector_showsFewerAndLargerThings() {
        const QList<QRect> usual = cards();
        const int topologyWidth = child<TopologyView>()->width();
        window_->setTheme(Theme::projector());
        QTRY_VERIFY(child<TopologyView>()->width() > topologyWidth * 6 / 5);
        QVERIFY(!window_->setup().isVisible() && !child<MetricsCard>()->isVisible());
        QVERIFY(derivation()->isVisible() && child<TimelineView>()->isVisible());
        window_->setup().goTo("batch");  // a setting that is asked for brings the form back
        QVERIFY(window_->setup().isVisible());
        window_->setTheme(Theme::light());
        QTRY_COMPARE(cards(), usual);
    }

    void frameText_isNeverElidedOrClipped_data() {
        QTest::addColumn<QString>("theme");
        for (const char* theme : {"light", "projector"}) QTest::newRow(theme) << QString(theme);
    }
    void frameText_isNeverElidedOrClipped() {
        SKIP_UNLESS_ROW("projector");
        QFETCH(QString, theme);
        window_->setTheme(Theme::byName(theme));
        for (const char* example : {"Pipeline schedules", "Parameter server vs. ring"}) {
            test::chooseExample(*window_, example);
            for (const QSize size : {QSize(1366, 768), QSize(1920, 1080)}) {
                window_->resize(size);
                QTest::qWait(0);
                for (QWidget* part :
                     std::initializer_list<QWidget*>{&window_->topBar(), child<PresetHint>()->parentWidget(),
                                                     window_->panels().tabs()->tabBar()})
                    QCOMPARE(test::textProblems(*part), QStringList());
            }
        }
    }

    void runName_isEditedInTheTopBar() {
        const auto type = [this](const QString& text, Qt::Key last) {
            QTest::mouseClick(window_->findChild<QToolButton*>("runName"), Qt::LeftButton);
            QTest::keyClick(QApplication::focusWidget(), Qt::Key_Backspace);
            QTest::keyClicks(QApplication::focusWidget(), text);
            QTest::keyClick(QApplication::focusWidget(), last);
        };
        type("R & D run", Qt::Key_Return);
        QCOMPARE(window_->document().name(), QString("R & D run"));
        QVERIFY(!window_->controller().busy());
        type("cancelled", Qt::Key_Escape);
        QCOMPARE(window_->topBar().runName()->name(), QString("R & D run"));
        type({}, Qt::Key_Return);
        QVERIFY2(window_->document().name().contains("4 workers"), qPrintable(window_->document().name()));
    }

    void fileNew_startsAnExperimentInTheLab() {
        test::chooseExample(*window_, "Two spirals");
        window_->showPlace(Place::Runs);
        QTest::keyClick(window_.get(), Qt::Key_N, Qt::ControlModifier);
        QVERIFY(child<TopologyView>()->isVisible() && child<PresetHint>()->text().isEmpty());
        window_->document().undoStack().undo();
        QCOMPARE(window_->document().name(), QString("Two spirals"));
    }

    void draggedSplitter_isRestored_andOldSplitterStatesAreIgnored() {
        const QList<QRect> usual = cards();
        QSplitter old;
        for (int i = 0; i < 2; ++i) old.addWidget(new QWidget);
        old.setSizes({1, 2000});
        for (const char* key : {"sides", "panes", "rows", "charts", "columns"})
            folder_->session().keep(key, old.saveState());
        folder_->session().keep("tab", 4);
        open();
        QCOMPARE(cards(), usual);
        QSplitterHandle* handle =
            qobject_cast<QSplitter*>(window_->findChild<QWidget*>("bottomCard")->parent())->handle(1);
        QTest::mousePress(handle, Qt::LeftButton, {}, {50, 4});
        QTest::mouseMove(handle, {50, -96});
        QTest::mouseRelease(handle, Qt::LeftButton, {}, {50, 4});
        const int dragged = cards().last().height();
        QCOMPARE(dragged, usual.last().height() + 100);
        open();
        QVERIFY(std::abs(cards().last().height() - dragged) <= 1);
    }

    void firstWindow_takesMostOfALargeScreen() {
        QCOMPARE(firstGeometry({0, 0, 2560, 1400}), QRect(128, 70, 2304, 1260));
        QCOMPARE(firstGeometry({0, 0, 1440, 840}).size(), QSize(1366, 768));
    }
};

RONDO_TEST(TestWindowFrame)

}  // namespace tst_window_frame

#include "tst_window_frame.moc"
