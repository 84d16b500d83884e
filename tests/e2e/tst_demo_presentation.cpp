// F5 on a demo plays its lesson, and a page keeps a control that only training answers.
#include <QComboBox>

#include "tests/support/test_main.h"
#include "tests/support/window/form_input.h"
#include "tests/support/window/keep_picture.h"
#include "tests/support/window/lesson_student.h"
#include "tests/support/window/on_screen.h"
#include "tests/support/window/text_audit.h"
#include "tests/support/window/window_folder.h"
#include "ui/pages/lab/example_answers.h"
#include "ui/pages/lab/lab_page.h"
#include "ui/views/panels/message_bar.h"

namespace tst_demo_presentation {

using namespace rondo;
using namespace rondo::ui;
using namespace rondo::test;

class TestDemoPresentation final : public QObject {
    Q_OBJECT
    std::unique_ptr<WindowFolder> folder_;
    std::unique_ptr<MainWindow> window_;

    LessonPlayer& player() const { return *window_->lessons().player(); }
    bool settles() const {
        const auto isIdle = [this] {
            return !window_->controller().busy() && !window_->findChild<ExampleAnswers*>()->isRunning();
        };
        settleLayouts();
        const bool hasSettled = QTest::qWaitFor(isIdle, 120'000);
        settleLayouts();
        return hasSettled;
    }
    bool open(const QString& measure, const QString& control, const QString& runOn = "simulated") const {
        const QString settings =
            R"({"workers": 2, "data": {"kind": "moons"}, "stop": {"steps": 20}, "evaluate_every": 5,
            "run_on": "%3", "optimizer": {"kind": "sgd", "learning_rate": 0.1},
            "demo": {"question": "<b>Which</b> {{x}}?", "measure": ["%1"], "controls": [%2]}})";
        window_->openFile(folder_->write("mine.json", settings.arg(measure, control, runOn).toStdString()));
        return settles();
    }
    bool openStrategies(const QString& runOn = "simulated") const {
        return open("step_seconds",
                    R"({"path": "algorithm.kind", "values": ["all_reduce", "parameter_server"]})", runOn);
    }
    void press(Qt::Key key, Qt::KeyboardModifiers modifiers = {}) const {
        QTest::keyClick(window_->focusWidget(), key, modifiers);
        settleLayouts();
    }

  private Q_SLOTS:
    void init() {
        folder_ = std::make_unique<WindowFolder>(kEngine);
        window_ = folder_->open();
        window_->show();
        QVERIFY(QTest::qWaitForWindowActive(window_.get()));
    }
    void cleanup() { window_.reset(); }

    void aDemo_takesVotes_andLeavesTheOpenLessonAsItWas() {
        window_->openLesson("ring");
        player().goTo(2);
        QVERIFY(openStrategies());
        window_->room().open("127.0.0.1:0");
        QTRY_VERIFY_WITH_TIMEOUT(window_->room().store().open(), 60'000);
        press(Qt::Key_F5);
        QCOMPARE(window_->findChild<QLabel*>("pageTitle")->text(), "<b>Which</b> {{x}}?");
        QVERIFY(settles() && player().poll().takesVotes());
        player().count({.poll = player().poll().id, .voter = 1, .ballot = {.answer = {0}}});
        QVERIFY(clickOn(*window_->lessons().screen(), "Reveal votes"));
        QStringList said;
        while (player().step() != LessonPlayer::Step::Finish) {
            QVERIFY(said.size() < 30 && player().poll().outcome.empty());
            press(Qt::Key_PageDown);
            QVERIFY(LessonStudent(*window_).waitForRuns());
            said << window_->lessons().screen()->findChild<QLabel*>("narration")->text();
            keepPicture(*window_, QString("demo-presented-%1").arg(said.size()));
            QCOMPARE(textProblems(*window_), QStringList());
        }
        QCOMPARE(player().poll().outcome.size(), 1U);
        for (const char* phrase : {"Forward pass", "has the sum", "has the new parameters"})
            QVERIFY2(said.filter(phrase).size() == 1, qPrintable(said.join('|')));

        const QStringList recordings = window_->controller().recordings().newestFirst();
        for (const Qt::Key key : {Qt::Key_Escape, Qt::Key_F5}) press(key);
        QVERIFY(player().poll().ballots.empty() && player().lesson().pages.size() == 4);
        press(Qt::Key_Escape);
        QCOMPARE(window_->controller().recordings().newestFirst(), recordings);
        QCOMPARE(window_->place(), Place::Lab);
        QVERIFY(window_->inLesson() && player().lesson().name == "ring" && player().progress().page == 2);
    }

    void aRealDemo_startsNoWorkers_andContinuesInTheLab() {
        QVERIFY(openStrategies("threads"));
        const LabPage& lab = *window_->findChild<LabPage*>();
        press(Qt::Key_F5);
        QVERIFY(window_->inLesson() && !lab.isPresenting());
        press(Qt::Key_PageDown);
        QTRY_VERIFY(lab.isPresenting() && lab.isVisible());
        QVERIFY(!window_->inLesson() && settles() && window_->findChild<ExampleAnswers*>()->count() == 0);
        press(Qt::Key_Escape);
        QVERIFY(!lab.isPresenting());
        press(Qt::Key_F5, Qt::ShiftModifier);
        QVERIFY(lab.isPresenting() && !window_->inLesson());
    }

    void aControlThatNeedsTraining_keepsARecordingForEachAlternative() {
        folder_->session().keep(kLectureKey, folder_->write("talk.md", "# Talk\nFormat: 3\n## Welcome\n"));
        window_.reset();
        window_ = folder_->open();
        window_->show();
        QVERIFY(open("test_loss",
                     R"({"path": "optimizer.learning_rate", "values": [0.001, 0.01, 0.1, 0.3, 1]})"));
        window_->document().change("optimizer.learning_rate", 0.3, false);
        window_->startRun();
        QVERIFY(settles());
        const double loss = window_->store().result()->testLoss.value();
        window_->document().change("optimizer.learning_rate", 0.1, false);
        window_->startRun();
        QVERIFY(settles() && clickOn(*window_, "Add to lecture"));
        QTRY_VERIFY2(window_->lessons().player(), qPrintable(window_->messages().text()));
        window_->showPlace(Place::Course);
        QCOMPARE(player().page().controls.at(0).stops.size(), 5U);
        QCOMPARE(player().unprepared().first.size(), 3U);
        QVERIFY(LessonStudent(*window_).waitForRuns());

        auto* choices = window_->lessons().screen()->findChild<QComboBox*>();
        QTest::keyClick(choices, Qt::Key_Down);
        StageScene scene = player().scene();
        QVERIFY(!player().offersOwnRun() && scene.runs.back().settings.spec().name.contains("0.3"));
        QCOMPARE(scene.value("test_loss", scene.runs.back()), loss);
        QVERIFY(clickOn(*window_, "Prepare 3 runs"));
        QTRY_VERIFY_WITH_TIMEOUT(player().unprepared().first.empty(), 120'000);
        QCOMPARE(QDir(folder_->path("runs")).entryList({"*.rondo"}).size(), 5);
        player().setControl(0, 0);
        QVERIFY(LessonStudent(*window_).waitForRuns());
        keepPicture(*window_, "recorded-control");
        scene = player().scene();
        QVERIFY(scene.value("test_loss", scene.runs.back()) > loss);
    }
};

RONDO_TEST(TestDemoPresentation)

}  // namespace tst_demo_presentation

#include "tst_demo_presentation.moc"
