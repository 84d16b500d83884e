// A hosted lesson: the teacher's window, students' windows and terminals, and real connections between them.
#include <signal.h>

#include <QCheckBox>
#include <QComboBox>
#include <QLineEdit>
#include <QPushButton>
#include <QTest>

#include "tests/support/exhaustive.h"
#include "tests/support/programs/programs.h"
#include "tests/support/test_main.h"
#include "tests/support/window/keep_picture.h"
#include "tests/support/window/on_screen.h"
#include "tests/support/window/text_audit.h"
#include "tests/support/window/window_folder.h"
#include "ui/pages/classroom/student_stage.h"
#include "ui/pages/course/answer_pane.h"
#include "ui/pages/course/curve_sketch.h"
#include "ui/pages/course/lesson_guide.h"
#include "ui/pages/course/lesson_screen.h"
#include "ui/pages/course/poll_chart.h"
#include "ui/views/charts/why_view.h"
#include "ui/views/timeline/timeline_view.h"
#include "ui/views/topology/topology_view.h"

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
    PollChart& votes() const { return *window->findChild<StudentStage*>()->findChild<PollChart*>(); }
    bool types(const char* number) const {
        if (!comesToShow(pane(), "How many times")) return false;
        auto* field = pane().findChild<QLineEdit*>();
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

bool comesToDescribe(const PollChart& chart, const QString& words) {
    return QTest::qWaitFor([&] { return chart.isVisible() && chart.accessibleDescription().contains(words); },
                           60'000);
}

QString paintedIn(QWidget& view) {
    QString all;
    for (const PaintedText& painted : TextRecorder::record(view)) all += painted.text + ' ';
    return all;
}

class TestClassAnswers final : public QObject {
    Q_OBJECT
    std::unique_ptr<Desk> teacher_;
    JoinPlace place_;
    MainWindow& front() const { return *teacher_->window; }
    LessonScreen& lesson() const { return *front().lessons().screen(); }
    PollChart& votes() const { return *lesson().findChild<PollChart*>(); }
    bool run() const { return clickOn(lesson(), "Run"); }
    bool reveal() const { return clickOn(lesson(), "Reveal votes"); }
    void askNumber() const { ask("number: 0 to 16 times\nfigure: 2 * steps\n", "How many times?"); }
    void ask(const std::string& lines, const std::string& question = "<b>Which?</b>") const {
        front().openLesson(teacher_->folder.write(
            "own.md",
            "# Own\nGroup: servers\nMinutes: 2\nLearn: x\n## First\n```open\npreset: virtual-ring-8\nset: "
            "stop.steps=4\n```\n```predict q\nask: " +
                question + "\n" + lines +
                "```\n```run\nask: Run\n```\n## Second\nOutcome: q\n\nSee.\n## Third\nDone.\n"));
    }

  private Q_SLOTS:
    void init() {
        teacher_ = std::make_unique<Desk>();
        front().room().open("127.0.0.1:0");
        QTRY_VERIFY_WITH_TIMEOUT(front().room().store().open(), 60'000);
        const RoomChanged& room = front().room().store().place();
        place_ = {QString::fromStdString(room.url), QString::fromStdString(room.code), {}, "desk-7"};
    }
    void cleanup() { teacher_.reset(); }

    void trainingOnPhones_isRehearsed_attacked_andEnded() {
        SKIP_UNLESS_EXHAUSTIVE();
        MainWindow& window = front();
        window.showPlace(Place::Class);
        QVERIFY(clickOn(window, "Train on phones"));
        QWidget& bar = *window.findChild<QWidget*>("phonesBar");
        QTRY_VERIFY(bar.isVisible());
        QVERIFY(!bar.findChild<QPushButton*>("startPhones")->isEnabled());
        keepPicture(window, "phones-waiting");
        QCOMPARE(textProblems(window), QStringList());
        bar.findChild<QCheckBox*>("simulatedPhones")->click();
        for (const char* name : {"phonesPace", "phoneAttackers"})
            QTest::keyClick(bar.findChild<QComboBox*>(name), Qt::Key_End);
        QVERIFY(clickOn(bar, "Start training"));
        QTRY_VERIFY_WITH_TIMEOUT(window.store().steps().size() >= 3, 60'000);
        QCOMPARE(window.place(), Place::Lab);
        QCOMPARE(clientsOf(window.store().spec())->clients, 30);
        bar.findChild<QCheckBox*>("phonesDefence")->click();
        QTRY_VERIFY_WITH_TIMEOUT(
            !window.store().steps().empty() &&
                std::holds_alternative<NormClippingDefence>(window.store().spec().defence),
            60'000);
        QVERIFY(!window.controller().simulating());
        auto& topology = window.panels().get<TopologyView>();
        QTRY_VERIFY2_WITH_TIMEOUT(paintedIn(topology).contains("no real phone and 30 simulated"),
                                  qPrintable(paintedIn(topology)), 60'000);
        QVERIFY(paintedIn(topology).contains("generated"));
        QVERIFY(labelsOf(window).contains("Client fraction") &&
                !labelsOf(window).contains("Classes per phone"));
        keepPicture(window, "phones-simulated");

        window.controller().stop();
        QTRY_VERIFY_WITH_TIMEOUT(!window.controller().busy(), 60'000);
        bar.findChild<QCheckBox*>("phonesDefence")->click();
        QTRY_VERIFY_WITH_TIMEOUT(!window.store().steps().empty() &&
                                     std::holds_alternative<NoDefence>(window.store().spec().defence),
                                 60'000);
        QVERIFY(clickOn(bar, "End"));
        QTRY_VERIFY_WITH_TIMEOUT(window.store().over(), 60'000);
        QVERIFY(!bar.isVisible() && window.room().store().open());
    }

    void answers_areCounted_revealed_andComparedWithTheRun() {
        const Desk both, watching;
        both.window->join(place_);
        both.window->watch(place_);
        askNumber();
        watching.window->watch(place_);
        Terminal worker("worker", place_);
        QVERIFY(comesToShow(lesson(), "0 of 3") && comesToShow(both.pane(), "How many times"));
        QTest::keyClick(both.pane().findChild<QLineEdit*>(), Qt::Key_Return);
        QVERIFY(!both.pane().mainButton()->isEnabled() && !labelsOf(both.pane()).contains("Sending"));
        QVERIFY(both.types("2") && both.types("3,5") && watching.types("0"));
        keepPicture(*both.window, "class-question");
        QCOMPARE(textProblems(*both.window), QStringList());
        QVERIFY(worker.prints("Type a number from 0 to 16 times"));
        worker.write("many\n12\n");
        QVERIFY(worker.prints("not counted") && worker.prints("Your answer: 12"));
        QVERIFY(comesToShow(lesson(), "3 of 3"));
        front().startRun();
        QVERIFY(!front().controller().busy());
        QVERIFY(!votes().accessibleDescription().contains("median") && !both.votes().isVisible());
        QVERIFY(reveal());
        QVERIFY(comesToShow(both.pane(), "3 votes. The median is 3.5 times. You predicted 3.5 times."));
        QVERIFY(!labelsOf(both.pane()).contains("The result is"));
        QVERIFY(run());
        for (const Desk* desk : {&both, &watching}) {
            QVERIFY(comesToDescribe(desk->votes(), "The result is 8 times."));
            QVERIFY(desk->votes().width() > 900 && desk->votes().height() > 500);
            QVERIFY(!paintedIn(desk->votes()).contains("desk-"));
        }
        QTRY_COMPARE(textProblems(*both.window), QStringList());
        keepPicture(*both.window, "class-votes");
        QVERIFY(worker.prints("Outcome: 8 times"));
        QVERIFY(!front().session().text("lessons/own").contains("desk-"));
        QVERIFY(clickOn(lesson(), "Next"));
        QVERIFY(votes().accessibleDescription().endsWith("The result is 8 times."));
        QVERIFY(clickOn(lesson(), "Next"));
        QTRY_VERIFY(both.pane().isHidden() && !both.votes().isVisible());
        QVERIFY(clickOn(lesson(), "Back"));
        QVERIFY(comesToShow(both.pane(), "You predicted 3.5 times. The result is 8 times."));
        front().room().close();
        QTRY_VERIFY_WITH_TIMEOUT(both.pane().isHidden(), 60'000);
    }

    void names_areShownOnlyIfEveryScreenSaidSoBefore() {
        SKIP_UNLESS_EXHAUSTIVE();
        const Desk student;
        student.window->watch(place_);
        ask("choice: Slower\nright: Faster\n");
        QVERIFY(clickOn(student.pane(), "Slower") && clickOn(student.pane(), "Send answer"));
        QVERIFY(comesToShow(lesson(), "1 of 1"));
        front().lessons().namesAction()->trigger();
        QVERIFY(reveal());
        QVERIFY(comesToDescribe(votes(), "1 vote.") && !paintedIn(votes()).contains("desk-"));
        QVERIFY(clickOn(lesson(), "Ask again"));
        QVERIFY(comesToShow(student.pane(), "with your name, desk-7"));
        QVERIFY(clickOn(student.pane(), "Faster") && clickOn(student.pane(), "Send answer"));
        QVERIFY(reveal());
        QVERIFY(comesToDescribe(student.votes(), "Faster (desk-7)") &&
                comesToDescribe(votes(), "Faster (desk-7)"));
        for (const QLabel* label : student.pane().findChildren<QLabel*>())
            QCOMPARE(label->textFormat(), Qt::PlainText);
    }

    void restartOfHostOrStudent_losesNoVoteAndAddsNone() {
        SKIP_UNLESS_EXHAUSTIVE();
        Desk student;
        student.window->watch(place_);
        askNumber();
        QVERIFY(student.types("2") && comesToShow(lesson(), "1 of 1"));
        ::kill(static_cast<pid_t>(front().controller().enginePid()), SIGKILL);
        QVERIFY(comesToShow(student.pane(), "connection to the host was lost"));
        QVERIFY(comesToShow(student.pane(), "Counted"));
        student.start();
        student.window->watch(place_);
        QVERIFY(comesToShow(student.pane(), "Counted") && student.types("5"));
        QVERIFY(reveal());
        QVERIFY(comesToShow(student.pane(), "1 vote. You predicted 5 times."));
        teacher_->start();
        askNumber();
        QVERIFY(votes().accessibleDescription().startsWith("1 vote."));
    }

    void student_seesTheirRoleAndTheLiveRun_andEveryScreenTheNames() {
        SKIP_UNLESS_EXHAUSTIVE();
        const Desk student;
        student.window->showPlace(Place::Home);
        student.window->join(place_);
        const Terminal other("worker", place_);
        QVERIFY(comesToShow(*student.window, "The host has not started a run yet"));
        QTRY_COMPARE_WITH_TIMEOUT(front().room().store().ready(), 2, 60'000);
        RunSpec spec = front().document().validSpec();
        spec.runOn = RunOn::Lab;
        spec.workers = 2;
        front().controller().run(spec);
        QVERIFY(comesToShow(*student.window, "Training as Worker"));
        QTRY_VERIFY_WITH_TIMEOUT(student.window->store().steps().size() > 8, 60'000);
        keepPicture(*student.window, "class-run");
        front().controller().stop();
        QTRY_VERIFY_WITH_TIMEOUT(student.window->store().ended() && front().store().ended(), 60'000);
        const auto hasNames = [](QWidget& view) {
            const QString text = paintedIn(view);
            return text.contains("desk-7") && text.contains("desk-9");
        };
        QVERIFY(hasNames(*student.window->findChild<StudentStage*>()->findChild<TimelineView*>()));
        for (MainWindow* window : {&front(), student.window.get()})
            for (const Panel& panel : window->panels().table()) {
                if (!QStringList{"timeline", "results"}.contains(panel.name)) continue;
                window->panels().show({panel.showSection ? "why" : panel.name});
                QCoreApplication::processEvents();
                keepPicture(*window, QString("names-") + panel.name);
                QVERIFY2(hasNames(panel.showSection ? *panel.widget->findChild<WhyView*>() : *panel.widget),
                         panel.name);
            }
        student.window->showPlace(Place::Class);
        for (const Theme* theme : {&Theme::dark(), &Theme::projector()}) {
            student.window->setTheme(*theme);
            QCoreApplication::processEvents();
            keepPicture(*student.window, "class-run-" + theme->name);
            QCOMPARE(textProblems(*student.window), QStringList());
        }
    }

    void order_isAnsweredInATerminal() {
        SKIP_UNLESS_EXHAUSTIVE();
        Terminal student("answer", place_);
        ask("then: Tree\nthen: Line\nthen: Ring\n");
        QVERIFY(student.prints("3  Tree"));
        student.write("3 1 2\n");
        QVERIFY(reveal());
        QVERIFY(run());
        QVERIFY(student.prints("Outcome: Tree, Line, Ring"));
        QVERIFY(clickOn(lesson(), "Next"));
        QVERIFY(votes().accessibleDescription().contains("1 is correct."));
        front().room().close();
        QTRY_COMPARE_WITH_TIMEOUT(student.state(), QProcess::NotRunning, 60'000);
        QCOMPARE(student.exitCode(), 0);
    }

    void curve_isDrawn_andTheRunOverIt() {
        SKIP_UNLESS_EXHAUSTIVE();
        const Desk student;
        student.window->watch(place_);
        Terminal viewer("watch", place_);
        ask("curve: 0 to 3 loss\nfigure: train_loss\n");
        QVERIFY(comesToShow(student.pane(), "Which?"));
        QTest::keyClick(student.pane().findChild<CurveSketch*>(), Qt::Key_Up);
        QVERIFY(clickOn(student.pane(), "Send answer") && reveal());
        QVERIFY(viewer.prints("1 × from 1.65 to 1.65 loss"));
        QVERIFY(run());
        QVERIFY(viewer.prints("Outcome: from 2.3"));
    }
};

RONDO_TEST(TestClassAnswers)

}  // namespace tst_class_answers

#include "tst_class_answers.moc"
