// Changing the theme in the middle of a lecture leaves nothing of the previous one behind.
#include <QFileDialog>
#include <QHeaderView>
#include <QListView>
#include <QTableView>
#include <QTest>
#include <QTextBrowser>

#include "tests/support/test_main.h"
#include "tests/support/window/window_folder.h"
#include "ui/kit/controls.h"
#include "ui/window/manual_window.h"

namespace tst_theme_change {

using namespace rondo::ui;

class TestThemeChange : public QObject {
    Q_OBJECT
    rondo::test::WindowFolder folder_;
    std::unique_ptr<MainWindow> window_ = folder_.open(false);

  private Q_SLOTS:
    void shortcuts_belongToTheShownPageOnly() {
        window_->show();
        window_->activateWindow();
        QVERIFY(QTest::qWaitForWindowActive(window_.get()));
        window_->document().setWorkers(7);
        for (const Theme* theme : {&Theme::projector(), &Theme::light(), &Theme::projector()}) {
            window_->setTheme(*theme);
            QCoreApplication::processEvents();
            window_->showPlace(Place::Planner);
            QTest::keyClick(window_.get(), Qt::Key_Z, Qt::ControlModifier);
            QCOMPARE(window_->document().validSpec().workers, 7);
        }
        window_->showPlace(Place::Lab);
        QTest::keyClick(window_.get(), Qt::Key_Z, Qt::ControlModifier);
        QVERIFY(window_->document().validSpec().workers != 7);
    }

    void openManual_looksLikeANewOne() {
        window_->setTheme(Theme::light());
        const ManualWindow before(rondo::test::sourcePath("resources/manual"), window_.get());
        window_->setTheme(Theme::dark());
        const ManualWindow after(rondo::test::sourcePath("resources/manual"), window_.get());
        QCOMPARE(before.findChild<QTextBrowser*>()->toHtml(), after.findChild<QTextBrowser*>()->toHtml());
    }

    void fileDialog_hasTheThemesTextColour() {
        window_->setTheme(Theme::dark());
        QFileDialog dialog(window_.get());
        dialog.setOption(QFileDialog::DontUseNativeDialog);
        dialog.show();
        for (const char* name : {"listView", "treeView", "sidebar"})
            QCOMPARE(dialog.findChild<QAbstractItemView*>(name)->palette().color(QPalette::Text),
                     Theme::dark().text);
    }

    void tableRows_shrinkAgain() {
        QTableView table;
        dress(table, Theme::light());
        const int height = table.verticalHeader()->defaultSectionSize();
        dress(table, Theme::projector());
        dress(table, Theme::light());
        QCOMPARE(table.verticalHeader()->defaultSectionSize(), height);
    }
};

RONDO_TEST(TestThemeChange)

}  // namespace tst_theme_change

#include "tst_theme_change.moc"
