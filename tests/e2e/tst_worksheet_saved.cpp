// Worksheets of lessons that were played in the window, with the pictures of real runs.
#include <QTest>

#include "tests/support/exhaustive.h"
#include "tests/support/test_main.h"
#include "tests/support/window/lesson_student.h"
#include "tests/support/window/window_folder.h"
#include "tests/support/window/worksheet_dialogs.h"

namespace tst_worksheet_saved {

using namespace rondo;
using namespace rondo::test;

const char* const kLesson = R"(# Own
Format: 2
Group: servers
Minutes: 2
Learn: x
## Ask
```open ring
label: Ring
preset: virtual-ring-8
set: stop.steps=4
```
```predict steps
ask: How many steps?
number: 0 to 16 steps
figure: steps
```
```run
ask: Run
```
```view timeline
runs: ring
caption: Before the answer.
```
## Answer
Outcome: steps

The timeline.
```view timeline
runs: ring
caption: The steps of the ring.
note step: one step
```
## Again
The same timeline.
```view timeline
runs: ring
caption: The same again.
```
## Later
The topology.
```view topology
runs: ring
caption: The ring itself.
```
)";

const char* const kReleasedLesson = R"(# Own
Group: servers
Minutes: 2
Learn: x
## Run
Show: timeline
```open
preset: virtual-ring-8
set: stop.steps=4
```
```run
ask: Run
```
## Look
Show: timeline

The same timeline.
)";

class TestWorksheetSaved final : public QObject {
    Q_OBJECT
    static QString saved(const WindowFolder& folder, ui::MainWindow& window) {
        QFile::remove(folder.path("work.md"));  // or the dialog would ask before replacing it
        const WorksheetDialogs dialogs("Ada", folder.path("work.md"));
        window.lessons().saveWorksheet();
        return QString::fromUtf8(folder.read("work.md"));
    }

  private Q_SLOTS:
    void eachPictureAppearsOnce_fromThePagesReached_alsoAfterARestart() {
        const WindowFolder folder(kEngine);
        const QString file = folder.write("own.md", kLesson);
        auto window = folder.open(false);
        window->show();
        window->openLesson(file);
        QVERIFY(window->inLesson());
        QVERIFY(!saved(folder, *window).contains("Figure"));
        QVERIFY(LessonStudent(*window).completePage() && LessonStudent(*window).goTo(2));
        window.reset();
        window = folder.open(false);
        window->openLesson(file);
        QCOMPARE(window->lessons().player()->progress().student, QString("Ada"));
        const QString text = saved(folder, *window);
        QVERIFY2(text.contains("Result: 4 steps") && text.contains("Figure 1\\. The steps of the ring") &&
                     !text.contains("Figure 2"),
                 qPrintable(text));
        QVERIFY(!QImage(folder.path("work-pictures/page-2.png")).allGray());
    }

    void lessonOfFormat1_hasThePictureOfItsPanel() {
        SKIP_UNLESS_EXHAUSTIVE();
        const WindowFolder folder(kEngine);
        const auto window = folder.open(false);
        window->show();
        window->setTheme(ui::Theme::dark());
        window->openLesson(folder.write("own.md", kReleasedLesson));
        QVERIFY(LessonStudent(*window).completePage() && LessonStudent(*window).goTo(1));
        const QString text = saved(folder, *window);
        QVERIFY2(text.contains("Figure 1") && !text.contains("Figure 2"), qPrintable(text));
        const QImage picture(folder.path("work-pictures/page-1.png"));
        QVERIFY(!picture.allGray() && picture.pixelColor(0, 0) == Qt::white);
    }
};

RONDO_TEST(TestWorksheetSaved)

}  // namespace tst_worksheet_saved

#include "tst_worksheet_saved.moc"
