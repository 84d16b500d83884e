// Runs kept for comparison, in the window.
#include <QAction>
#include <QLabel>
#include <QMenu>
#include <QTabWidget>
#include <QTableView>
#include <QTest>

#include "engine/data/sources/data_files.h"
#include "tests/support/exhaustive.h"
#include "tests/support/test_main.h"
#include "tests/support/window/compared_run.h"
#include "tests/support/window/window_folder.h"
#include "ui/run/settings/derived_settings.h"
#include "ui/views/curves/curve_canvas.h"
#include "ui/views/panels/comparison_panel.h"
#include "ui/views/panels/message_bar.h"

namespace tst_window_compare {

using namespace rondo;
using namespace rondo::ui;
using rondo::test::ComparedRun;

class TestWindowCompare final : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void init() {
        folder_ = std::make_unique<test::WindowFolder>();
        window_ = folder_->open(false);
        window_->show();
        QVERIFY(QTest::qWaitForWindowActive(window_.get()));
        QTRY_VERIFY(window_->messages().text().contains("keeps crashing"));
        window_->messages().dismissAll();
    }
    void cleanup() { window_.reset(); }

    void k_keepsTheRunThatIsShown() {
        QVERIFY(!keep()->isEnabled());  // there is none
        QTest::keyClick(window_.get(), Qt::Key_K);
        QVERIFY(window_->kept().entries().empty());
        open(ComparedRun{.begun = 1});
        QVERIFY(keep()->isEnabled());
        QVERIFY(window_->kept().stored().empty());
        QTest::keyClick(window_.get(), Qt::Key_K);
        QCOMPARE(window_->kept().stored().size(), std::size_t(1));
        QVERIFY(!keep()->isEnabled());
        QVERIFY(keep()->toolTip().contains("already kept"));
        QCOMPARE(lowerTabs().count("Compare (1)"), 1);
    }

    void recordingInTheMiddle_canNotBeKept() {
        open(ComparedRun{.begun = 1});
        window_->controller().reset();
        QTRY_VERIFY(!keep()->isEnabled());
        window_->controller().stop();  // shows the whole of it
        QTRY_VERIFY(keep()->isEnabled());
    }

    void keptRuns_outliveRunsSettingsAndUndo() {
        open(ComparedRun{.begun = 1});
        QTest::keyClick(window_.get(), Qt::Key_K);
        const auto run = window_->kept().entries()[0].run;
        window_->document().change("workers", 8, false);
        window_->document().undoStack().undo();
        window_->controller().clear();
        open(ComparedRun{.name = "Other", .steps = 20, .begun = 2});
        QTest::keyClick(window_.get(), Qt::Key_K);
        QCOMPARE(window_->kept().entries().size(), std::size_t(2));
        QCOMPARE(window_->kept().entries()[0].run, run);
        QCOMPARE(run->loss.size(), std::size_t(100));
        // Undo concerns the settings only, Put back the table only.
        const QString settings = window_->document().text();
        window_->kept().remove(std::vector<int>{window_->kept().entries()[0].id});
        QCOMPARE(window_->document().text(), settings);
        window_->document().undoStack().undo();
        QCOMPARE(window_->kept().entries().size(), std::size_t(1));
    }

    void keptCurves_areInThePlot() {
        open(ComparedRun{.begun = 1});
        QTest::keyClick(window_.get(), Qt::Key_K);
        open(ComparedRun{.name = "Other", .steps = 20, .begun = 2});
        QCOMPARE(legend(), QStringList({"Other", "Ring"}));
    }

    void anotherFile_startsAFreshComparison_andLosesNothing() {
        open(ComparedRun{.lostFrom = 12, .begun = 1});
        QTest::keyClick(window_.get(), Qt::Key_K);
        window_->openFile(folder_->write("other.json", toText(ComparedRun{.name = "Other"}.spec())));
        QVERIFY(window_->kept().entries().empty());
        QVERIFY(legend().isEmpty());

        window_.reset();
        window_ = folder_->open(false);
        QVERIFY(window_->kept().entries().empty());
        QMenu* earlier = window_->findChild<QToolButton*>("earlierExperiments")->menu();
        Q_EMIT earlier->aboutToShow();
        QCOMPARE(earlier->actions().size(), 1);
        earlier->actions().first()->trigger();
        QCOMPARE(legend(), QStringList("Ring, diverged"));
    }

    void baseline_keepsTheRunItIsComparedWith() {
        open(ComparedRun{.workers = 4, .begun = 1});
        QVERIFY(baseline()->isEnabled());
        baseline()->trigger();
        QVERIFY(window_->controller().busy());
        QCOMPARE(window_->kept().entries().size(), std::size_t(1));
        // Without a training process the run fails, and nothing is kept.
        QTRY_VERIFY(!window_->controller().busy());
        QCOMPARE(window_->kept().entries().size(), std::size_t(1));
        QVERIFY(window_->findChild<ComparisonPanel*>()->isVisible());
    }

    void baselineItself_hasNone() {
        RunSpec alone = baselineOf(resolveRun(ComparedRun{}.spec()));
        window_->document().load(alone);
        QVERIFY(!baseline()->isEnabled());
        window_->document().load(ComparedRun{}.spec());
        QVERIFY(baseline()->isEnabled());
    }

    void spaceInTheTable_ticksInsteadOfRunning() {
        open(ComparedRun{.begun = 1});
        QTest::keyClick(window_.get(), Qt::Key_K);
        auto* panel = window_->findChild<ComparisonPanel*>();
        window_->findChild<QTabWidget*>("lowerTabs")->setCurrentWidget(panel);
        panel->table().setFocus();
        panel->table().selectRow(0);
        QTest::keyClick(&panel->table(), Qt::Key_Space);
        QVERIFY(!window_->controller().busy());
        QVERIFY(!window_->kept().entries()[0].shown);
    }

    void thirtyKeptRuns_fitEveryTheme_data() {
        QTest::addColumn<QString>("theme");
        for (const char* theme : {"light", "dark", "projector"}) QTest::newRow(theme) << QString(theme);
    }
    void thirtyKeptRuns_fitEveryTheme() {
        SKIP_UNLESS_ROW("projector");
        QFETCH(QString, theme);
        const QSize before = window_->size();
        window_->setTheme(Theme::byName(theme));
        QCoreApplication::processEvents();
        const QSize least = window_->minimumSizeHint();
        for (int i = 0; i < 30; ++i) ComparedRun{.workers = i + 1, .begun = i}.keepIn(window_->kept());
        QCoreApplication::processEvents();
        QCOMPARE(window_->minimumSizeHint(), least);  // it scrolls instead of growing
        if (theme != "projector") QCOMPARE(window_->size(), before);
    }

  private:
    void open(const ComparedRun& run) {
        window_->openFile(folder_->write("run.rondo", test::streamOf(run.events())));
        QTRY_COMPARE(static_cast<int>(window_->store().steps().size()), run.steps);
        QTRY_VERIFY(window_->store().over());
    }
    QStringList legend() const { return window_->findChild<CurveCanvas*>()->scene().legend.texts(); }
    QAction* action(const QString& name) const {
        for (QAction* one : window_->actions())
            if (one->text() == name) return one;
        return nullptr;
    }
    QAction* keep() const { return action("Keep this run"); }
    QAction* baseline() const { return action("Run the baseline"); }
    QStringList lowerTabs() const {
        QStringList names;
        const auto* tabs = window_->findChild<QTabWidget*>("lowerTabs");
        for (int i = 0; i < tabs->count(); ++i) names << tabs->tabText(i);
        return names;
    }
    std::unique_ptr<test::WindowFolder> folder_;
    std::unique_ptr<MainWindow> window_;
};

RONDO_TEST(TestWindowCompare)

}  // namespace tst_window_compare

#include "tst_window_compare.moc"
