// The window on a small screen, and its form under the mouse.
#include <QAction>
#include <QApplication>
#include <QCursor>
#include <QFile>
#include <QMenu>
#include <QTabWidget>
#include <QTest>
#include <QWidget>

#include "tests/support/exhaustive.h"
#include "tests/support/test_main.h"
#include "tests/support/window/menu_entries.h"
#include "tests/support/window/on_screen.h"
#include "tests/support/window/window_folder.h"
#include "ui/run/form/setup_form.h"
#include "ui/run/settings/presets.h"
#include "ui/views/panels/message_bar.h"
#include "ui/views/topology/topology_view.h"
#include "ui/window/settings_files.h"

namespace tst_window_place {

using namespace rondo;
using namespace rondo::ui;

namespace {
const QSize kScreen(1024, 768);
}

class tst_window_place final : public QObject {
    Q_OBJECT
    std::unique_ptr<test::WindowFolder> folder_;

  private Q_SLOTS:
    void init() { folder_ = std::make_unique<test::WindowFolder>(); }

    void anyTheme_fitsSmallScreens_data() {
        QTest::addColumn<QString>("theme");
        QTest::addColumn<QSize>("room");  // without a title bar and a panel of the desktop
        for (const char* theme : {"light", "dark", "projector"}) {
            QTest::addRow("%s 1024x768", theme) << QString(theme) << QSize(1016, 700);
            QTest::addRow("%s 1280x720", theme) << QString(theme) << QSize(1272, 652);
        }
    }
    void anyTheme_fitsSmallScreens() {
        SKIP_UNLESS_ROW("projector 1024x768");
        QFETCH(QString, theme);
        QFETCH(QSize, room);
        auto window = folder_->open(false);
        window->setTheme(Theme::byName(theme));
        window->show();
        test::chooseExample(*window, "Pipeline schedules");  // a long hint and many alternatives
        const QSize least = window->minimumSizeHint();
        QString widgets;
        for (const QWidget* one : window->findChildren<QWidget*>()) {
            const QSize size = one->minimumSizeHint().expandedTo(one->minimumSize());
            if (one->isVisible() && (size.width() > room.width() / 2 || size.height() > room.height() / 4))
                widgets += QStringLiteral("\n%1 %2 %3x%4")
                               .arg(one->metaObject()->className(), one->objectName())
                               .arg(size.width())
                               .arg(size.height());
        }
        QVERIFY2(least.width() <= room.width() && least.height() <= room.height(),
                 qPrintable(QStringLiteral("%1x%2").arg(least.width()).arg(least.height()) + widgets));
    }

    void lessons_fitTheScreenOfAProjector_data() {
        QTest::addColumn<QString>("theme");
        for (const char* theme : {"light", "projector"}) QTest::newRow(theme) << QString(theme);
    }
    void lessons_fitTheScreenOfAProjector() {
        SKIP_UNLESS_ROW("projector");
        QFETCH(QString, theme);
        auto window = folder_->open(false);
        window->setTheme(Theme::byName(theme));
        window->show();
        for (const char* lesson : {"workers", "straggler", "clients"}) {
            window->openLesson(lesson);
            QVERIFY(window->inLesson());
            QCoreApplication::processEvents();
            QVERIFY2(window->minimumSizeHint().width() <= 1366 && window->minimumSizeHint().height() <= 768,
                     qPrintable(QStringLiteral("%1x%2")
                                    .arg(window->minimumSizeHint().width())
                                    .arg(window->minimumSizeHint().height())));
        }
    }

    void windowOfALargerScreen_isFitted_data() {
        QTest::addColumn<bool>("stored");
        QTest::newRow("first start") << false;
        QTest::newRow("stored geometry") << true;
    }
    void windowOfALargerScreen_isFitted() {
        QFETCH(bool, stored);
        if (stored) {
            QWidget large;
            large.setGeometry(900, 300, 1900, 1000);
            folder_->session().keep("geometry", large.saveGeometry());
        }
        auto window = folder_->open(false);
        window->fitScreen();
        window->show();
        QVERIFY(QTest::qWaitForWindowExposed(window.get()));
        const QRect place = window->frameGeometry();
        QVERIFY2(QRect(QPoint(), kScreen).contains(place), qPrintable(QStringLiteral("%1x%2 at %3, %4")
                                                                          .arg(place.width())
                                                                          .arg(place.height())
                                                                          .arg(place.x())
                                                                          .arg(place.y())));
        QVERIFY(window->isMaximized());
    }

    void form_staysUnderTheMouse_data() {
        QTest::addColumn<QString>("grows");
        for (const char* what : {"hint", "message", "problem", "room"}) QTest::newRow(what) << QString(what);
    }
    void form_staysUnderTheMouse() {
        SKIP_UNLESS_SAMPLED(2);
        QFETCH(QString, grows);
        auto window = folder_->open(false);
        window->show();
        QVERIFY(QTest::qWaitForWindowExposed(window.get()));
        window->openFile(folder_->write("run.rondo", test::streamOf(test::madeRun(12))));
        QTRY_VERIFY(!window->store().report().isEmpty());
        test::settleLayouts();  // the form shows the settings of the run from their beginning
        QWidget* field = window->setup().editor("workers")->field();
        const QPoint place = field->mapToGlobal(field->rect().center());
        QCursor::setPos(place);
        QTest::qWait(0);
        if (grows == "hint") {
            test::chooseExample(*window, "Ring all-reduce");
            window->setup().showQuestion(false);
        } else if (grows == "message") {
            for (int i = 0; i < 3; ++i)
                window->messages().show(Severity::Warning, QString("A long story. ").repeated(20 + i));
        } else if (grows == "problem") {
            window->document().change("batch", -3, false);
        } else {
            window->document().change("run_on", "lab", false);
        }
        test::settleLayouts();
        field = window->setup().editor("workers")->field();
        QCOMPARE(field->mapToGlobal(field->rect().center()), place);
    }

    void settingThatAHintNames_isInTheForm() {
        SKIP_UNLESS_EXHAUSTIVE();
        auto window = folder_->open(false);
        window->show();
        QVERIFY(QTest::qWaitForWindowActive(window.get()));
        int named = 0;
        for (const Preset& preset : findPresets(test::sourcePath("resources/runs"))) {
            if (preset.field.isEmpty()) continue;
            ++named;
            if (preset.partOf.isEmpty())
                test::chooseExample(*window, preset.title);
            else  // The menu lists only the example that covers it.
                window->findChild<SettingsFiles*>()->openTemplate(preset.file);
            QVERIFY2(window->setup().editor(preset.field.toStdString()), qPrintable(preset.title));
            QVERIFY2(window->setup().showsQuestion(), qPrintable(preset.title));
        }
        QVERIFY(named > 0);
    }

    void settingOfAProblem_isInSight() {
        auto window = folder_->open(false);
        window->show();
        QVERIFY(QTest::qWaitForWindowActive(window.get()));
        window->document().change("optimizer.learning_rate", "fast", false);
        window->startRun();
        const SettingEditor* editor = window->setup().editor("optimizer.learning_rate");
        QVERIFY(editor->isAncestorOf(QApplication::focusWidget()));
        const QRect seen(editor->mapTo(window->setup().viewport(), QPoint()), editor->size());
        QVERIFY(window->setup().viewport()->rect().contains(seen));
    }
};

RONDO_TEST_MAIN(int argc, char** argv) {
    // A screen of that size, which exists in memory only.
    const QTemporaryDir folder;
    QFile screens(folder.filePath("screens.json"));
    if (!screens.open(QIODevice::WriteOnly)) return 1;
    screens.write(QStringLiteral(R"({"screens": [{"name": "small", "x": 0, "y": 0, "width": %1, "height": %2,
                                     "logicalDpi": 96, "logicalBaseDpi": 96, "dpr": 1}]})")
                      .arg(kScreen.width())
                      .arg(kScreen.height())
                      .toUtf8());
    screens.close();
    qputenv("QT_QPA_PLATFORM", "offscreen:configfile=" + screens.fileName().toUtf8());
    QApplication application(argc, argv);
    tst_window_place test;
    return QTest::qExec(&test, argc, argv);
}

}  // namespace tst_window_place

#include "tst_window_place.moc"
