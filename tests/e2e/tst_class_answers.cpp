// A hosted lesson: the teacher's window, students' windows and terminals, and real connections between them.
#include <signal.h>

#include <QDoubleSpinBox>
#include <QPushButton>
#include <QTest>

#include "tests/support/programs/programs.h"
#include "tests/support/test_main.h"
#include "tests/support/window/on_screen.h"
#include "tests/support/window/window_folder.h"
#include "ui/lessons/answer_pane.h"
#include "ui/lessons/curve_sketch.h"
#include "ui/lessons/lesson_pane.h"
#include "ui/window/lesson_guide.h"

namespace tst_class_answers {

using namespace rondo;
using namespace rondo::ui;
using namespace rondo::test;

struct Desk {
    Desk() { start(); }
    void start() {
        window.reset();
        window = folder.open(false);
        window->show();
    }
    AnswerPane& pane() const { return *window->findChild<AnswerPane*>(); }
    bool types(const char* number) const {
        if (!comesToShow(pane(), "How many times")) return false;
        auto* field = pane().findChild<QDoubleSpinBox*>();
        field->selectAll();
        QTest::keyClicks(field, number);
        QTest::keyClick(field, Qt::Key_Return);
        return comesToShow(pane(), "Counted");
    }
    WindowFolder folder{kEngine};
    std::unique_ptr<MainWindow> window;
};

/// rondo-cli in a terminal of its own.
struct Terminal : QProcess {
    Terminal(const QString& command, const JoinPlace& place) {
        start("script", {"-qec",
                         QString("exec '%1' %2 --join %3 --code %4 --name desk-9")
                             .arg(kCli, command, place.address, place.code),
                         "/dev/null"});
    }
    ~Terminal() override {
        kill();
        waitForFinished();
    }
    bool prints(const char* words) {
        return QTest::qWaitFor([&] { return (seen += readAll()).contains(words); }, 60'000);
    }
    QByteArray seen;
};

class TestClassAnswers final : public QObject {
    Q_OBJECT
    std::unique_ptr<Desk> teacher_;
    JoinPlace place_;
    MainWindow& front() const { return *teacher_->window; }
    LessonPane& lesson() const { return *front().findChild<LessonPane*>(); }
    void run() const { QTest::mouseClick(front().topBar().runButton(), Qt::LeftButton); }
    void ask(const std::string& lines) const {
        front().openLesson(teacher_->folder.write(
            "own.md",
            "# Own\nGroup: servers\nMinutes: 2\nLearn: x\n## First\n```open\npreset: virtual-ring-8\nset: "
            "stop.steps=4\n```\n```predict q\nask: <b>Which?</b>\n" +
                lines + "```\n```run\nask: Run\n```\n"));
    }

  private Q_SLOTS:
    void init() {
        teacher_ = std::make_unique<Desk>();
        front().room().open("127.0.0.1:0", false);
        QTRY_VERIFY_WITH_TIMEOUT(front().room().store().open(), 60'000);
        const RoomChanged& room = front().room().store().place();
        place_ = {QString::fromStdString(room.url), QString::fromStdString(room.code), {}, "desk-7"};
    }
    void cleanup() { teacher_.reset(); }

    void answers_areCounted_revealed_andComparedWithTheRun() {
        const Desk both, watching;
        both.window->join(place_);
        both.window->watch(place_);
        front().openLesson("server");
        watching.window->watch(place_);
        Terminal worker("worker", place_);
        QVERIFY(comesToShow(lesson(), "Answered: 0 of 3"));
        QVERIFY(both.types("2") && both.types("3,5") && watching.types("0"));
        QVERIFY(worker.prints("Type a number from 0 to 16 times"));
        worker.write("many\n12\n");
        QVERIFY(worker.prints("not counted") && worker.prints("Your answer: 12"));
        QVERIFY(comesToShow(lesson(), "Answered: 3 of 3"));
        run();
        QVERIFY(!front().controller().busy());
        QVERIFY(!lesson().findChild<QWidget*>("pollChart") && !both.pane().findChild<QWidget*>("pollChart"));
        QVERIFY(clickOn(lesson(), "Reveal"));
        QVERIFY(comesToShow(both.pane(), "3 answers. The median is 3.5 times. You predicted 3.5 times."));
        QVERIFY(!labelsOf(both.pane()).contains("measured value"));
        run();
        for (const SidePane* pane :
             std::initializer_list<SidePane*>{&lesson(), &both.pane(), &watching.pane()}) {
            QVERIFY(comesToShow(*pane, "The measured value is 8 times."));
            QVERIFY(labelsOf(*pane).contains("anonymous") && !labelsOf(*pane).contains("desk-"));
        }
        QVERIFY(worker.prints("Outcome: 8 times"));
        QVERIFY(!front().session().text("lessons/server").contains("desk-"));
        QVERIFY(clickOn(lesson(), "Next") && clickOn(lesson(), "Next"));
        QTRY_VERIFY(both.pane().isHidden());
        QVERIFY(clickOn(lesson(), "Back"));
        QVERIFY(comesToShow(both.pane(), "You predicted 3.5 times. The measured value is 8 times."));
        front().room().close();
        QTRY_VERIFY_WITH_TIMEOUT(both.pane().isHidden(), 60'000);
    }

    void names_areShownOnlyIfEveryScreenSaidSoBefore() {
        const Desk student;
        student.window->watch(place_);
        ask("choice: Slower\nright: Faster\n");
        QVERIFY(clickOn(student.pane(), "Slower") && clickOn(student.pane(), "Send answer"));
        QVERIFY(comesToShow(lesson(), "1 of 1"));
        front().findChild<LessonGuide*>()->namesAction()->trigger();
        QVERIFY(clickOn(lesson(), "Reveal"));
        QVERIFY(labelsOf(lesson()).contains("anonymous"));
        QVERIFY(clickOn(lesson(), "Ask again"));
        QVERIFY(comesToShow(lesson(), "will be shown with names"));
        QVERIFY(comesToShow(student.pane(), "with your name, desk-7"));
        QVERIFY(clickOn(student.pane(), "Faster") && clickOn(student.pane(), "Send answer"));
        QVERIFY(clickOn(lesson(), "Reveal"));
        QVERIFY(comesToShow(student.pane(), "Faster (desk-7)") && comesToShow(lesson(), "Faster (desk-7)"));
        for (const QLabel* label : student.pane().findChildren<QLabel*>())
            QCOMPARE(label->textFormat(), Qt::PlainText);
    }

    void restartOfHostOrStudent_losesNoVoteAndAddsNone() {
        Desk student;
        student.window->watch(place_);
        front().openLesson("server");
        QVERIFY(student.types("2") && comesToShow(lesson(), "1 of 1"));
        ::kill(static_cast<pid_t>(front().controller().enginePid()), SIGKILL);
        QVERIFY(comesToShow(student.pane(), "connection to the host was lost"));
        QVERIFY(comesToShow(student.pane(), "Counted"));
        student.start();
        student.window->watch(place_);
        QVERIFY(comesToShow(student.pane(), "Counted") && student.types("5"));
        QVERIFY(clickOn(lesson(), "Reveal"));
        QVERIFY(comesToShow(student.pane(), "1 answer. You predicted 5 times."));
        teacher_->start();
        front().openLesson("server");
        QVERIFY(comesToShow(lesson(), "1 answer."));
    }

    void order_isAnsweredInATerminal() {
        Terminal student("answer", place_);
        ask("then: Tree\nthen: Line\nthen: Ring\n");
        QVERIFY(student.prints("3  Tree"));
        student.write("3 1 2\n");
        QVERIFY(clickOn(lesson(), "Reveal"));
        run();
        QVERIFY(student.prints("Outcome: Tree, Line, Ring") && comesToShow(lesson(), "1 is correct."));
        front().room().close();
        QTRY_COMPARE_WITH_TIMEOUT(student.state(), QProcess::NotRunning, 60'000);
        QCOMPARE(student.exitCode(), 0);
    }

    void curve_isDrawn_andTheRunOverIt() {
        const Desk student;
        student.window->watch(place_);
        Terminal viewer("watch", place_);
        ask("curve: 0 to 3 loss\nfigure: train_loss\n");
        QVERIFY(comesToShow(student.pane(), "Which?"));
        QTest::keyClick(student.pane().findChild<CurveSketch*>(), Qt::Key_Up);
        QVERIFY(clickOn(student.pane(), "Send answer") && clickOn(lesson(), "Reveal"));
        QVERIFY(viewer.prints("1 × from 1.65 to 1.65 loss"));
        run();
        QVERIFY(viewer.prints("Outcome: from 2.3"));
    }
};

RONDO_TEST(TestClassAnswers)

}  // namespace tst_class_answers

#include "tst_class_answers.moc"
