// The window's menu entries that export web pages, and its answers file.
#include <QProgressDialog>
#include <QTest>

#include "tests/support/exhaustive.h"
#include "tests/support/programs/programs.h"
#include "tests/support/test_main.h"
#include "tests/support/window/lesson_student.h"
#include "tests/support/window/menu_entries.h"
#include "tests/support/window/window_folder.h"
#include "tests/support/window/worksheet_dialogs.h"
#include "ui/html/packed_page.h"
#include "ui/views/panels/message_bar.h"

namespace tst_web_exports {

using namespace rondo;
using namespace rondo::test;

const char* const kLesson = R"(# Own
Format: 2
Group: servers
Minutes: 2
Learn: x
## Ask
```open ring
preset: simulated-ring-8
set: stop.steps=4
```
```predict steps
ask: How many steps?
number: 0 to 16 steps
figure: steps
```
```run
```
## Why
```explain
ask: Why?
```
)";

class TestWebExports final : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void answersFromTheWindow_areGraded_andItsRunIsExported() {
        const WindowFolder folder(kEngine);
        const auto window = folder.open(false);
        window->show();
        QAction* exportRun = entryOf(*window, "&File", "Export run as a we&b page…");
        QVERIFY(!exportRun->isEnabled());
        const QString lesson = folder.write("own.md", kLesson);
        window->openLesson(lesson);
        ui::LessonPlayer& player = *window->lessons().player();
        player.answer({4});
        QVERIFY(LessonStudent(*window).completePage() && LessonStudent(*window).goTo(1));
        QDir().mkpath(folder.path("in"));
        const auto save = [&](const QString& student) {
            const WorksheetDialogs dialogs(student, folder.path("in/" + student + ".json"));
            window->findChild<QPushButton*>("saveAnswers")->click();
        };
        save("Ada");
        QVERIFY2(window->messages().text().contains("page 2 has no answer"),
                 qPrintable(window->messages().text()));
        player.explain("It stops there.");
        save("Bo");
        QProcess grade;
        grade.start(buildPath("app/rondo-cli"), {"lesson", "grade", folder.path("in"), "--lesson", lesson});
        const QStringList rows = outcomeOf(grade).out.split('\n');
        QCOMPARE(rows.value(1), QString("Ada,0,1,1,0,Ada.json,,,incomplete,1,4 steps,correct,,"));
        QCOMPARE(rows.value(2), QString("Bo,1,1,1,1,Bo.json,,,complete,1,4 steps,correct,It stops there.,"));

        {
            const WorksheetDialogs dialogs({}, folder.path("run.html"));
            exportRun->trigger();
        }
        QTRY_VERIFY_WITH_TIMEOUT(window->messages().text().startsWith("Exported"), 60'000);
        QVERIFY(ui::isExportedPage(folder.path("run.html")));
    }

    void courseExport_showsItsProgress_andCancelWritesNothing() {
        SKIP_UNLESS_EXHAUSTIVE();
        const WindowFolder folder(kEngine);
        const auto window = folder.open(false);
        window->show();
        QDir().mkpath(folder.path("site"));
        {
            const WorksheetDialogs dialogs({}, folder.path("site"));
            entryOf(*window, "&Learn", "&Built-in course…")->trigger();
        }
        const QPointer<QProgressDialog> progress = window->findChild<QProgressDialog*>();
        QVERIFY(progress && progress->isVisible());
        QTRY_VERIFY_WITH_TIMEOUT(progress->value() > 0 && progress->labelText().startsWith("Page "), 60'000);
        QTest::mouseClick(progress->findChild<QPushButton*>(), Qt::LeftButton);
        QTRY_VERIFY(!progress);
        QVERIFY(QDir(folder.path("site")).isEmpty());
        QCOMPARE(window->messages().count(), 0);
    }
};

RONDO_TEST(TestWebExports)

}  // namespace tst_web_exports

#include "tst_web_exports.moc"
