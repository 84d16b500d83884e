// The stored progress of a lesson, and the card that compares a prediction with its result.
#include <QTest>

#include "tests/support/places.h"
#include "tests/support/test_main.h"
#include "tests/support/window/on_screen.h"
#include "ui/pages/course/outcome_card.h"

namespace tst_lesson_parts {

using namespace rondo;
using namespace rondo::ui;

class TestLessonParts final : public QObject {
    Q_OBJECT
    /// Its labels and the names of its charts.
    static QString textOf(const LessonOutcome& outcome) {
        OutcomeCard card(outcome, {}, Theme::light(), nullptr);
        card.show();
        QString text = test::labelsOf(card);
        for (const QWidget* part : card.findChildren<QWidget*>()) text += '\n' + part->accessibleName();
        return text;
    }

  private Q_SLOTS:
    void progress_followsAnEditedLesson() {
        const QString why = "## Why\n```explain\nask: Why is it slow?\n```\n";
        const QString text =
            "# T\nFormat: 3\n## A\n```predict q\nask: Q\nchoice: Fatser\nright: Slower\n```\n" + why;
        const auto fitted = [](const LessonProgress& stored, const QString& edited) {
            LessonProgress progress = LessonProgress::from(stored.text());
            progress.fitTo(valueOrThrow(
                readLessonText(edited.toStdString(), "t.md", test::sourcePath("resources/runs"))));
            return progress;
        };
        LessonProgress progress;
        progress.answers["q"].given = "1";
        progress.sentences[1] = "Mine";
        progress = fitted(progress, text);
        const LessonProgress moved =
            fitted(progress, QString(text).replace("Fatser", "Faster").replace("## Why", "## New\n## Why"));
        QCOMPARE(moved.answers["q"].given + moved.sentences.value(1) + '|' + moved.sentences.value(2),
                 "1|Mine");
        const LessonProgress changed =
            fitted(progress, QString(text).replace("Fatser", "Equal").replace("slow?", "fast?"));
        QVERIFY(changed.answers.isEmpty() && !changed.sentences.contains(1));
        QCOMPARE(fitted(changed, text).sentences.value(1), "Mine");
    }

    void progress_isTheSameAfterwards() {
        LessonProgress progress;
        progress.page = 3;
        progress.settings[2] = "{}";
        progress.done = {1};
        progress.sentences[2] = "Since \"others\" wait";
        progress.answers["speed"] = {"2.5", false, 4.0, 1.9, {}};
        progress.answers["curve"] = {{}, true, {}, {}, {0.5, 0.25}};
        const LessonProgress again = LessonProgress::from(progress.text());
        QCOMPARE(again.text(), progress.text());
        QCOMPARE(again.page, 3);
        QCOMPARE(again.sentences[2], progress.sentences[2]);
        QCOMPARE(*again.answers["speed"].outcome, 1.9);
        QVERIFY(again.answers["curve"].settled() && !again.answers["none"].settled());
        QCOMPARE(LessonProgress::from("not JSON").page, 0);
    }

    void outcomeOfAnOrder_hasTheSolutionAndThePrediction() {
        LessonOutcome outcome{.question = {.kind = Question::Kind::Order, .options = {"a", "b", "c"}},
                              .given = {1, 0, 2},
                              .result = {0, 1, 2},
                              .correct = false};
        QCOMPARE(verdictText(outcome), "Not quite. You predicted b → a → c.");
        QVERIFY(textOf(outcome).contains("Answer: a → b → c"));
        outcome.correct = true;
        QCOMPARE(verdictText(outcome), "Correct.");
    }

    void outcomeOfANumber_hasThreeBars_andNoneBeforeItsRun() {
        LessonOutcome outcome{.question = {.kind = Question::Kind::Number, .unit = "times", .high = 5},
                              .given = {3},
                              .theory = 4};
        QVERIFY(textOf(outcome).contains("Your prediction: 3×") && !textOf(outcome).contains("Theory"));
        outcome.result = {1.9};
        QVERIFY(textOf(outcome).contains("You: 3×, Theory: 4×, Result: 1.9×"));
    }

    void outcomeOfAClass_hasItsMedian_orHowManyWereRight() {
        LessonOutcome outcome{.question = {.kind = Question::Kind::Number, .unit = "%", .high = 100},
                              .result = {1},
                              .poll = Poll{.ballots = {{{1}}, {{0}}, {{1}}}}};
        QVERIFY(textOf(outcome).contains("Class median: 1%"));
        outcome.question = {.options = {"a", "b"}};
        QCOMPARE(verdictText(outcome), "2 of 3 predicted this.");
    }
};

RONDO_TEST(TestLessonParts)

}  // namespace tst_lesson_parts

#include "tst_lesson_parts.moc"
