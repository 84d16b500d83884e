// What a lesson does in the window besides being read: controls, going back, the Lab, keys and restarts.
#include <QClipboard>
#include <QInputDialog>
#include <QMenu>
#include <QPushButton>
#include <QSlider>
#include <QTextBlock>
#include <QTimer>
#include <QToolTip>

#include "tests/support/exhaustive.h"
#include "tests/support/test_main.h"
#include "tests/support/window/lesson_student.h"
#include "tests/support/window/on_screen.h"
#include "tests/support/window/window_folder.h"
#include "ui/pages/course/glossary_window.h"
#include "ui/pages/course/lesson_column.h"
#include "ui/pages/course/lesson_text.h"
#include "ui/views/inference/ask_panel.h"
#include "ui/views/inference/pad.h"
#include "ui/views/panels/message_bar.h"
#include "ui/views/timeline/scrubber.h"
#include "ui/views/topology/topology_view.h"

namespace tst_lesson_window {

using namespace rondo;
using namespace rondo::ui;
using Step = LessonPlayer::Step;

const char* const kLesson = R"(# Rings
Format: 2
Group: gradients
Minutes: 5
Learn: how rings scale

## Two workers
[[Straggler|Slow workers]] are [a](file:///tmp/a) [problem](https://example.invalid/) for <b>everyone</b>.

```open two
preset: simulated-ring-8
set: workers=2
set: stop.steps=4
```
```view timeline
```
```run
```

## Four workers
How much more does each send?

```open four
from: two
set: workers=4
```
```view timeline
```
```predict growth
ask: By what factor does each worker's traffic grow?
number: 0 to 4 times
figure: @four.per_step.0.sent / @two.per_step.0.sent
reply near 2: There are also more links.
```
```run
```

## The outcome
Outcome: growth

Try other rings.

```view timeline
runs: two, four
```
```control
label: Workers
values: 2, 4, 8
set: workers={{value}}
```

## Learning
Try a longer run.

```view bars
runs: four
value: steps
```
```control
label: Length
needs: run
option Short: stop.steps=4
option Long: stop.steps=6
```

## The code
It takes one line.

```code python
dist.all_reduce(grad)  # sums over <all> ranks
```
)";

const char* const kLessonOfFormat1 = R"(# Panels
Group: gradients
Minutes: 5
Learn: what the panels show

## A setting
Show: workers

```open
preset: simulated-ring-8
set: stop.steps=4
```
```do
ask: Use two workers
setting: workers=2
```

## Its run
Show: chunks

```run
ask: Press Run
```

## Its model
Show: ask

Draw a digit.
)";

class TestLessonWindow final : public QObject {
    Q_OBJECT
    std::unique_ptr<test::WindowFolder> folder_;
    std::unique_ptr<MainWindow> window_;
    QString file_;

    test::LessonStudent student() const { return test::LessonStudent(*window_); }
    const StageScene& scene() const { return student().screen().stage().view()->scene(); }
    void showWindow() {
        if (window_) window_->close();
        window_.reset();
        window_ = folder_->open();
        window_->show();
        QVERIFY(QTest::qWaitForWindowActive(window_.get()));
    }
    void playUpTo(int page) {
        while (student().page() < page) QVERIFY(student().completePage() && student().clickMain());
        QVERIFY(student().waitForRuns());
    }
    /// Saves it with the last page's button, and returns its Markdown.
    QByteArray savedWorksheet() {
        QTimer answer;
        connect(&answer, &QTimer::timeout, this, [this] {
            auto* dialog = qobject_cast<QDialog*>(QApplication::activeModalWidget());
            if (!dialog) return;
            if (auto* name = qobject_cast<QInputDialog*>(dialog)) name->setTextValue("Ada");
            if (auto* file = dialog->findChild<QLineEdit*>("fileNameEdit"))
                file->setText(folder_->path("sheet.md"));
            dialog->accept();
        });
        answer.start(10);
        student().click("saveWorksheet");
        return folder_->read("sheet.md");
    }
    void press(Qt::Key key) { QTest::keyClick(window_->windowHandle(), key); }

  private Q_SLOTS:
    void init() {
        folder_ = std::make_unique<test::WindowFolder>(test::kEngine);
        file_ = folder_->write("rings.md", kLesson);
        showWindow();
        window_->openLesson(file_);
        QVERIFY2(window_->inLesson(), qPrintable(window_->messages().text()));
    }
    void cleanup() { window_.reset(); }

    void controls_predictAtOnce_orOfferARun_andGoToTheLab() {
        playUpTo(2);
        const QString labels = test::labelsOf(student().screen());
        QVERIFY(labels.contains("Not quite. You predicted 2×.") && labels.contains("also more links"));
        auto* slider = student().screen().column().findChild<QSlider*>();
        QTest::mouseClick(slider, Qt::LeftButton, {}, {slider->width() - 4, slider->height() / 2});
        QVERIFY(scene().runs.back().state == StageRun::State::Predicted && !window_->controller().busy());
        QCOMPARE(scene().runs.back().settings.spec().workers, 8);

        window_->document().change("batch", 17, false);
        QVERIFY(student().click("openInLab"));
        QVERIFY(window_->place() == Place::Lab && window_->inLesson());
        QCOMPARE(window_->document().validSpec().workers, 8);
        QVERIFY2(window_->session().aside().at(0).text.contains("17"), "unsaved settings are set aside");
        window_->showPlace(Place::Course);
        QVERIFY(student().click("resetControls"));
        QVERIFY(scene().runs.back().state == StageRun::State::Measured);

        QVERIFY(student().clickMain() && !student().click("ownRun"));
        QVERIFY(test::clickOn(student().screen(), "Long") && student().click("ownRun"));
        QVERIFY(student().waitForRuns());
        QCOMPARE(scene().value("steps", scene().runs.back()).value_or(0), 6);
        QCOMPARE(window_->place(), Place::Course);
    }

    void back_showsThePagesOwnRun_alsoAfterARestartThatIsUndone() {
        SKIP_UNLESS_EXHAUSTIVE();
        playUpTo(1);
        QVERIFY(student().completePage());
        showWindow();
        QVERIFY(window_->inLesson() && window_->place() == Place::Course);
        window_->lessons().restart();
        QVERIFY(student().page() == 0 && student().player().step() == Step::Run);
        QVERIFY(test::clickOn(window_->messages(), "Undo"));
        QTRY_COMPARE(student().page(), 1);
        QVERIFY(test::comesToShow(student().screen(), "Your prediction: 2×"));
        QVERIFY(student().click("lessonBack") && student().waitForRuns());
        const RunStore& store = *scene().runs.front().store;
        QVERIFY(store.spec().workers == 2 && store.steps().size() == 4 && !window_->controller().busy());

        const StageView& view = *student().screen().stage().view();
        QVERIFY(student().click(student().screen().findChild<QWidget*>("replayPicture")) &&
                view.replayPosition() < 1);
        QVERIFY(student().click("allLessons") && !window_->inLesson());
        QVERIFY(test::comesToShow(*window_, "lessons completed"));
    }

    void lesson_isPlayedByKeysAlone_andTheLabsKeysDoNothing() {
        press(Qt::Key_S);
        QVERIFY(!window_->controller().busy());
        press(Qt::Key_Return);
        press(Qt::Key_Return);  // it does not stop the run
        QVERIFY(student().waitForRuns() && student().player().step() == Step::Next);
        press(Qt::Key_Right);
        press(Qt::Key_PageDown);
        QVERIFY(test::comesToShow(student().screen(), "Make a prediction"));
        press(Qt::Key_3);
        press(Qt::Key_Return);
        QVERIFY(student().waitForRuns());
        QCOMPARE(student().player().question()->given, AnswerValues{3});
        press(Qt::Key_PageDown);
        QSlider* slider = student().screen().column().findChild<QSlider*>();
        for (int tabs = 0; tabs < 20 && !slider->hasFocus(); ++tabs) press(Qt::Key_Tab);
        press(Qt::Key_Right);
        QCOMPARE(scene().runs.back().settings.spec().workers, 8);
        press(Qt::Key_PageUp);
        QCOMPARE(student().page(), 1);
        press(Qt::Key_Left);
        QCOMPARE(student().page(), 0);
    }

    void questionPage_revealsNothing_andRunsOnlyOnceItIsSettled() {
        SKIP_UNLESS_EXHAUSTIVE();
        QVERIFY(student().click("lessonSkip") && student().page() == 1);
        QVERIFY(student().clickMain() &&
                student().waitForRuns());  // the skipped run, which the question needs
        QVERIFY(!student().clickMain() && !student().click("openInLab"));
        window_->startRun();
        QVERIFY(!window_->controller().busy() && scene().runs.back().state == StageRun::State::Missing);
        QVERIFY(student().click("lessonSkip"));
        window_->startRun();
        QVERIFY(window_->lessons().isRunning() && student().click("lessonStop"));
        QTRY_VERIFY_WITH_TIMEOUT(!window_->controller().busy(), 60'000);
        QVERIFY(student().player().step() == Step::Run);
    }

    void terms_leadToTheGlossary_andOnlyWebAddressesAreOtherLinks() {
        auto* text = student().screen().findChild<LessonText*>();
        QVERIFY(text->toPlainText().contains("<b>everyone</b>"));
        QStringList links;
        for (const auto& part : text->document()->begin().textFormats())
            if (part.format.isAnchor()) links << text->toPlainText().mid(part.start, part.length);
        QCOMPARE(links, QStringList({"Slow workers", "problem"}));
        const QPoint term(20, 10);
        QHelpEvent hover(QEvent::ToolTip, term, text->viewport()->mapToGlobal(term));
        QApplication::sendEvent(text->viewport(), &hover);
        QVERIFY(!QToolTip::text().isEmpty());
        QTest::mouseClick(text->viewport(), Qt::LeftButton, {}, term);
        auto* glossary = window_->findChild<GlossaryWindow*>();
        QVERIFY(glossary->isVisible() && glossary->current() == "Straggler");
        glossary->hide();
        QTest::keyClick(text, Qt::Key_Tab);
        QTest::keyClick(text, Qt::Key_Return);
        QVERIFY(glossary->isVisible() && student().player().step() == Step::Run);
    }

    void lastPage_copiesItsCode_andLeadsToTheNextLesson() {
        SKIP_UNLESS_EXHAUSTIVE();
        QVERIFY(student().goTo(4) && student().click("copyCode"));
        QCOMPARE(QGuiApplication::clipboard()->text(), "dist.all_reduce(grad)  # sums over <all> ranks\n");
        QVERIFY(savedWorksheet().contains("Ada") && student().player().progress().student == "Ada");
        QVERIFY2(!student().click("nextLesson"), "this lesson is not part of the course");
        const std::vector<LessonEntry> course = findLessons(test::sourcePath("resources/lessons"));
        window_->openLesson(course[0].name);
        QCoreApplication::processEvents();
        QVERIFY(test::labelsOf(window_->topBar()).contains("Lesson 1 · "));
        QVERIFY(student().goTo(course[0].pages - 1) && student().click("nextLesson"));
        QTRY_COMPARE(student().player().lesson().name, course[1].name.toStdString());
        QVERIFY(window_->lessons().progressOf(course[0]).finished);
    }

    void federatedLesson_linksToItsExamples() {
        window_->openLesson("clients");
        QCoreApplication::processEvents();
        QVERIFY(student().goTo(static_cast<int>(student().player().lesson().pages.size()) - 1));
        QTRY_VERIFY(student().screen().findChild<QPushButton*>("lessonExamples"));
        test::keepPicture(*window_, "lesson-examples");
        QCoreApplication::sendPostedEvents(nullptr, QEvent::DeferredDelete);
        const auto entries =
            student().screen().findChild<QPushButton*>("lessonExamples")->findChild<QMenu*>()->actions();
        const auto split =
            std::ranges::find(entries, "Where should a slow device cut the model?", &QAction::text);
        QVERIFY(split != entries.end());
        (*split)->trigger();
        QTRY_COMPARE(window_->document().name(), "Split learning");
        QCOMPARE(window_->place(), Place::Lab);
    }

    void lessonOfFormat1_showsSettingsAndPanels_andTrainsALostModelAgain() {
        SKIP_UNLESS_EXHAUSTIVE();
        window_->openLesson(folder_->write("panels.md", kLessonOfFormat1));
        QVERIFY(student().player().step() == Step::Apply);
        QVERIFY(test::comesToShow(student().screen(), "Workers: "));
        playUpTo(1);
        QTRY_VERIFY(student().screen().findChild<Scrubber*>() &&
                    student().screen().findChild<TopologyView*>());
        playUpTo(2);
        QCOMPARE(window_->store().spec().workers, 2);
        QTRY_VERIFY(student().screen().findChild<AskPanel*>());
        QVERIFY2(savedWorksheet().contains(".png"), "the worksheet has pictures of the panels");
        showWindow();
        QVERIFY(!student().screen().findChild<AskPanel*>() && test::clickOn(*window_, "Train the model"));
        QTRY_VERIFY_WITH_TIMEOUT(student().screen().findChild<AskPanel*>(), 60'000);
        QTRY_VERIFY_WITH_TIMEOUT(!window_->controller().busy(), 60'000);
        bool answered = false;
        const QObject listener;
        connect(&window_->store(), &RunStore::changed, &listener,
                [&](const RunStore::Changes& changes) { answered |= changes.has<ModelAnswered>(); });
        auto* pad = student().screen().findChild<Pad*>();
        QTest::mousePress(pad, Qt::LeftButton, {}, pad->rect().center());
        QTest::mouseMove(pad, pad->rect().center() + QPoint(0, 40));
        QTest::mouseRelease(pad, Qt::LeftButton, {}, pad->rect().center() + QPoint(0, 40));
        QTRY_VERIFY_WITH_TIMEOUT(answered, 60'000);
    }
};

RONDO_TEST(TestLessonWindow)

}  // namespace tst_lesson_window

#include "tst_lesson_window.moc"
