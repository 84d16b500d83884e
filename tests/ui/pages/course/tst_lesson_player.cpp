// A lesson's state machine, with real runs and without widgets.
#include <QSignalSpy>
#include <QTemporaryDir>
#include <QTest>

#include "tests/support/places.h"
#include "tests/support/test_main.h"
#include "ui/pages/course/player/lesson_player.h"

namespace tst_lesson_player {

using namespace rondo;
using namespace rondo::ui;
using Step = LessonPlayer::Step;
using State = StageRun::State;

/// Later versions must still play this file.
QString lessonText() {
    QFile file(test::sourcePath("tests/ui/lesson-format-2.md"));
    return file.open(QIODevice::ReadOnly) ? QString::fromUtf8(file.readAll()) : QString();
}

struct Desk {
    QTemporaryDir folder;
    RunStore live;
    RunController controller{live, {test::buildPath("app/rondo-cli")}, folder.filePath("recordings")};

    std::unique_ptr<LessonPlayer> open(const QString& progress = {}, const QString& text = lessonText()) {
        QFile file(folder.filePath("rings.md"));
        if (file.open(QIODevice::WriteOnly)) file.write(text.toUtf8());
        file.close();
        const LessonPlayer::Parts parts{controller, live, test::buildPath("app/rondo-cli"),
                                        test::sourcePath("resources/runs"), folder.filePath("runs")};
        return std::make_unique<LessonPlayer>(
            parts, *readLesson(file.fileName().toStdString(), parts.presets.toStdString()),
            LessonProgress::from(progress));
    }
};

bool waitFor(const LessonPlayer& player, Step step) {
    return QTest::qWaitFor([&] { return player.step() == step; }, 60'000);
}

class TestLessonPlayer final : public QObject {
    Q_OBJECT
    Desk course_;
    QString played_;  ///< the progress on the second page

  private Q_SLOTS:
    void initTestCase() {
        const auto player = course_.open();
        QCOMPARE(player->question()->question.ask,
                 std::string("How does the traffic of each of 4 workers grow?"));
        player->advance();
        player->answer({99});
        QVERIFY(player->step() == Step::Predict && !course_.controller.busy());
        player->answer({3});
        QVERIFY(player->step() == Step::Run);
        player->advance();
        QVERIFY(player->scene().runs.front().state == State::Running);
        QVERIFY(waitFor(*player, Step::Next));
        player->advance();
        played_ = player->progress().text();
    }

    void afterARestart_pagesHaveTheirOwnRunsAndNumbers() {
        QDir(course_.folder.filePath("recordings")).removeRecursively();
        const auto player = course_.open(played_);
        QCOMPARE(player->plain(player->page().text), QString("It took 3 steps, and is slower than light."));
        const LessonOutcome outcome = player->outcomes().front();
        QVERIFY(outcome.correct == false && std::abs(outcome.result.front() - 1.5) < 0.01);
        QCOMPARE(outcome.reply, QString("It is only 1.5×."));
        player->goTo(0);
        const StageScene scene = player->scene();
        QTRY_COMPARE(scene.runs[0].store->workers() * 10 + scene.runs[1].store->workers(), 24);
    }

    void aClaimThatTheRunContradicts_isPointedOut() {
        const QStringList said = course_.open(played_)->contradictions();
        QVERIFY(said.size() == 1 && said.front().contains("slower than light"));
    }

    void aControl_predictsAtOnce_andDropsNotesThatBecomeUntrue() {
        const auto player = course_.open(played_);
        QCOMPARE(player->scene().notes.size(), std::size_t{1});
        player->setControl(0, 2);
        const StageScene scene = player->scene();
        QVERIFY(scene.runs[1].state == State::Predicted && !course_.controller.busy());
        QCOMPARE(scene.runs[1].label, QString("8 workers"));
        const std::string sent = scene.view.option("value");
        QVERIFY(std::abs(*scene.value(sent, scene.runs[1]) / *scene.value(sent, scene.runs[0]) - 1.75) <
                0.01);
        QCOMPARE(player->labSettings().run().spec().workers, 8);
        player->setControl(0, 0);
        QVERIFY(player->scene().notes.empty());
        player->resetControls();
        QVERIFY(player->scene().runs[1].state == State::Measured);
    }

    void aControlOfLearning_offersARunBesideTheLessonsOwn() {
        const auto player = course_.open(played_);
        player->advance();
        QVERIFY(!player->offersOwnRun());
        player->setControl(0, 1);
        QVERIFY(player->offersOwnRun() && player->scene().runs[1].state == State::Missing);
        player->makeOwnRun();
        QVERIFY(waitFor(*player, Step::Finish));
        const StageScene scene = player->scene();
        QVERIFY(scene.value("test_accuracy", scene.runs[1]) && !player->offersOwnRun());
        QCOMPARE(*scene.value("spec.batch", scene.runs[0]), 16.0);
        QCOMPARE(*scene.value("spec.batch", scene.runs[1]), 32.0);
    }

    void aRunThatExists_staysHiddenUntilTheClassHasVoted() {
        const auto player = course_.open();
        player->setClass(true, false);
        QVERIFY(player->step() == Step::Vote && player->scene().runs[1].state == State::Missing);
        player->count({player->poll().id, 7, {{2}, {}}});
        QVERIFY(player->poll().outcome.empty());
        player->reveal();
        QVERIFY(player->poll().ballots.size() == 1 && player->poll().outcome.size() == 1);
        QCOMPARE(player->question()->reply, QString("It is only 1.5×."));
        QVERIFY(player->scene().runs[1].state == State::Measured);
    }

    void anEditedLesson_doesNotShowTheRunsOfItsOldSettings() {
        const auto player = course_.open(played_, lessonText().replace("stop.steps=3", "stop.steps=4"));
        QVERIFY(player->step() == Step::Run);
        QCOMPARE(player->plain("{{steps}}"), QString("…"));
        QVERIFY(player->outcomes().front().result.empty());
    }

    void jumpingToAResult_closesItsQuestion() {
        Desk course;
        const auto player = course.open();
        player->goTo(1);
        player->advance();
        QVERIFY(waitFor(*player, Step::Next));
        player->goTo(0);
        QVERIFY(player->step() == Step::Next && player->question()->given.empty());
    }

    void aStoppedRun_doesNotCount() {
        Desk course;
        const auto player = course.open({}, lessonText().replace("stop.steps=3", "stop.steps=1000000"));
        player->skip();
        player->advance();
        QTRY_VERIFY_WITH_TIMEOUT(!course.live.steps().empty(), 60'000);
        const QSignalSpy problems(player.get(), &LessonPlayer::problem);
        course.controller.stop();
        QVERIFY(waitFor(*player, Step::Run));
        QVERIFY(problems.size() == 1 && !player->results().finished("two"));
    }
};

RONDO_TEST(TestLessonPlayer)

}  // namespace tst_lesson_player

#include "tst_lesson_player.moc"
