// Lessons as a student goes through them: every button by mouse, real runs, up to the last page.
#include <QDir>
#include <QDoubleSpinBox>
#include <QLabel>
#include <QLineEdit>
#include <QListWidget>
#include <QPlainTextEdit>
#include <QPushButton>
#include <QRadioButton>
#include <QTest>
#include <QToolButton>

#include "engine/lessons/lesson.h"
#include "tests/support/test_main.h"
#include "tests/support/window/form_input.h"
#include "tests/support/window/on_screen.h"
#include "tests/support/window/window_folder.h"
#include "ui/lessons/curve_sketch.h"
#include "ui/lessons/lesson_pane.h"
#include "ui/lessons/outcome_view.h"
#include "ui/lessons/question_edit.h"
#include "ui/panels/message_bar.h"
#include "ui/setup/setup_form.h"
#include "ui/topology/topology_view.h"
#include "ui/window/lesson_guide.h"

namespace tst_lesson_played {

using namespace rondo;
using namespace rondo::ui;

class TestLessonPlayed final : public QObject {
    Q_OBJECT
    std::unique_ptr<test::WindowFolder> folder_;
    std::unique_ptr<MainWindow> window_;
    LessonPane* pane_ = nullptr;

    void open(const QString& lesson) {
        window_->openLesson(lesson);
        pane_ = window_->findChild<LessonPane*>();
        QVERIFY(QTest::qWaitFor([this] { return pane_->isVisible(); }));
    }
    QPushButton* next() const { return pane_->findChild<QPushButton*>(); }
    void click(QWidget* widget) {
        QVERIFY(widget && widget->isVisible() && widget->isEnabled());
        QTest::mouseClick(widget, Qt::LeftButton);
    }
    void answer(const LessonQuestion& question) {
        auto* edit = pane_->findChild<QuestionEdit*>();
        // A list is always in some order.
        QVERIFY(edit && next()->isEnabled() == (question.kind == LessonQuestion::Kind::Order));
        if (question.kind == LessonQuestion::Kind::Choice) {
            QTest::mouseClick(edit->findChildren<QRadioButton*>().last(), Qt::LeftButton, {}, {8, 8});
        } else if (question.kind == LessonQuestion::Kind::Number) {
            auto* number = edit->findChild<QDoubleSpinBox*>();
            number->setFocus();
            QTest::keyClick(number, Qt::Key_Up);
        } else if (question.kind == LessonQuestion::Kind::Curve) {
            auto* sketch = edit->findChild<CurveSketch*>();
            QTest::mousePress(sketch, Qt::LeftButton, {}, {60, sketch->height() - 40});
            QTest::mouseMove(sketch, {sketch->width() - 20, 40});
            QTest::mouseRelease(sketch, Qt::LeftButton, {}, {sketch->width() - 20, 40});
        }
        QVERIFY(next()->isEnabled());
        click(next());
    }
    void setInForm(const LessonTask& task) {
        QWidget* field = window_->setup().editor(task.path)->field();
        QTRY_VERIFY(!field->visibleRegion().isEmpty());
        QVERIFY(test::enterSetting(window_->setup(), task.path, QString::fromStdString(task.value)));
    }
    void killWorker(const QString& ask) {
        click(window_->topBar().runButton());
        QTRY_VERIFY_WITH_TIMEOUT(!window_->store().steps().empty(), 60'000);
        auto* view = window_->findChild<TopologyView*>();
        QTest::mouseClick(view, Qt::LeftButton, {}, view->pointOf(1).value());
        QVERIFY(test::clickOn(*view, ask.section("choose ", 1)));
    }
    void carryOut(const LessonTask& task) {
        if (task.kind == LessonTask::Kind::Run) {
            QVERIFY(!next()->isEnabled());
            click(window_->topBar().runButton());
        } else if (task.kind == LessonTask::Kind::Setting) {
            setInForm(task);
        } else if (task.kind == LessonTask::Kind::Explain) {
            QTest::keyClicks(pane_->findChild<QPlainTextEdit*>(), "Since others wait");
            QCOMPARE(pane_->findChild<QPlainTextEdit*>()->toPlainText(), QString("Since others wait"));
        } else {
            killWorker(QString::fromStdString(task.ask));
        }
        QTRY_VERIFY_WITH_TIMEOUT(next()->isEnabled(), 60'000);
    }
    QToolButton* skip() const {
        for (QToolButton* button : pane_->findChildren<QToolButton*>())
            if (button->text() == "Skip") return button;
        return nullptr;
    }

  private Q_SLOTS:
    void init() {
        folder_ = std::make_unique<test::WindowFolder>(test::kEngine);
        window_ = folder_->open(false);
        window_->show();
        QVERIFY(QTest::qWaitForWindowExposed(window_.get()));
    }
    void cleanup() { window_.reset(); }

    void lesson_isPlayedToItsEnd_data() {
        QTest::addColumn<QString>("file");
        const QDir folder(QStringLiteral(RONDO_ROOT "/resources/lessons"));
        for (const QString& file : folder.entryList({QStringLiteral("*.md")}))
            if (file != QLatin1String("README.md")) QTest::newRow(qPrintable(file)) << folder.filePath(file);
    }
    void lesson_isPlayedToItsEnd() {
        QFETCH(QString, file);
        const auto lesson = readLesson(file.toStdString(), RONDO_ROOT "/resources/runs");
        QVERIFY(lesson);
        open(file);
        for (const LessonPage& page : lesson->pages) {
            QVERIFY(pane_->isVisible());
            for (const OutcomeView* outcome : pane_->findChildren<OutcomeView*>())
                QVERIFY2(!outcome->words().contains("not been measured"), page.title.c_str());
            if (page.question) answer(*page.question);
            if (page.task) carryOut(*page.task);
            if (QTest::currentTestFailed()) return;
            click(next());
        }
        QVERIFY(!pane_->isVisible());
        const QString kept = folder_->session().text(("lessons/" + lesson->name).c_str());
        QVERIFY(LessonProgress::from(kept).finished);
    }

    void runWaitsForThePrediction_orSkip() {
        open("server");
        click(window_->topBar().runButton());
        QTest::qWait(50);
        QVERIFY(!window_->controller().busy());
        const auto labels = pane_->findChildren<QLabel*>();
        QVERIFY(std::any_of(labels.begin(), labels.end(), [](const QLabel* label) {
            return label->isVisible() && label->text().startsWith("Make a prediction");
        }));
        click(skip());
        click(window_->topBar().runButton());
        QTRY_VERIFY_WITH_TIMEOUT(next()->isEnabled(), 60'000);
    }

    void runOfYesterday_isComparedWithThatOfToday() {
        open("workers");
        carryOut({.kind = LessonTask::Kind::Run});
        click(next());
        window_->openFile(RONDO_ROOT "/resources/runs/spirals.json");
        window_->close();
        window_ = folder_->open(false);
        window_->show();
        open("workers");
        click(skip());
        carryOut({.kind = LessonTask::Kind::Run});
        click(next());
        QVERIFY(pane_->findChild<OutcomeView*>()->words().contains("The measured value is 0.22 times"));
    }

    void goingBack_bringsTheSettingsOfThatPage_andLosesNoChange() {
        open("workers");
        click(skip());
        click(next());
        window_->document().change("batch", 17, false);
        QVERIFY(test::clickOn(*pane_, "Back"));
        QCOMPARE(window_->document().validSpec().workers, 1);
        click(next());
        QCOMPARE(window_->document().validSpec().batch, 17);
        window_->findChild<LessonGuide*>()->beginAnew();
        QVERIFY(!next()->isEnabled() && window_->document().validSpec().workers == 1);
        QVERIFY(test::clickOn(window_->messages(), "Undo"));
        QTRY_COMPARE(window_->document().validSpec().batch, 17);
    }

    void lesson_isPlayedByKeyboardAlone() {
        QVERIFY(QTest::qWaitForWindowActive(window_.get()));
        open("server");
        const auto type = [this](std::initializer_list<Qt::Key> keys, Qt::KeyboardModifiers with = {}) {
            for (const Qt::Key key : keys) QTest::keyClick(window_->windowHandle(), key, with);
        };
        const auto predictAndRun = [&](Qt::Key answer) {
            type({answer, Qt::Key_Return, Qt::Key_Space});
            QTRY_VERIFY_WITH_TIMEOUT(next()->isEnabled(), 60'000);
            type({Qt::Key_Return, Qt::Key_Return});
        };
        predictAndRun(Qt::Key_Up);
        QTRY_VERIFY(window_->setup().editor("algorithm.servers")->field()->hasFocus());
        type({Qt::Key_Up, Qt::Key_Up, Qt::Key_Up});
        type({Qt::Key_L}, Qt::ControlModifier);
        type({Qt::Key_Return});
        predictAndRun(Qt::Key_Up);
        predictAndRun(Qt::Key_Down);
        QVERIFY(test::comesToShow(*pane_, "Correct."));
        QTest::keyClicks(window_->focusWidget(), "If workers come and go");
        type({Qt::Key_Tab, Qt::Key_Return});
        QVERIFY(!window_->inLesson());
    }

    void skippedSetting_isMadeForTheStudent() {
        open("server");
        for (const char* button : {"Skip", "Skip", "Next", "Next", "Skip"})
            QVERIFY(test::clickOn(*pane_, button));
        QCOMPARE(serversOf(window_->document().validSpec()), 4);
    }

    void stoppedRun_isNoOutcome() {
        open("workers");
        window_->document().change("stop.steps", 1'000'000, false);
        click(window_->topBar().runButton());
        QTRY_VERIFY_WITH_TIMEOUT(!window_->store().steps().empty(), 60'000);
        window_->controller().stop();
        QVERIFY(test::comesToShow(*pane_, "The run was stopped"));
        QVERIFY(!next()->isEnabled());
    }

    void lessonThatWasLeft_goesOnWhereItWas() {
        open("server");
        answer(*readLesson(RONDO_ROOT "/resources/lessons/02-server.md", RONDO_ROOT "/resources/runs")
                    ->pages[0]
                    .question);
        carryOut({.kind = LessonTask::Kind::Run});
        click(next());
        window_->close();
        window_ = folder_->open();
        window_->show();
        pane_ = window_->findChild<LessonPane*>();
        QTRY_VERIFY(pane_->isVisible());
        QVERIFY(pane_->findChild<QuestionEdit*>() == nullptr);  // the second page shows the outcome
        for (QToolButton* button : pane_->findChildren<QToolButton*>())
            if (button->text() == "Back") click(button);
        auto* edit = pane_->findChild<QuestionEdit*>();
        QVERIFY(edit && !edit->answer().isEmpty() && !edit->isEnabled());
    }
};

RONDO_TEST(TestLessonPlayed)

}  // namespace tst_lesson_played

#include "tst_lesson_played.moc"
