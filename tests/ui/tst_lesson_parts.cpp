// The parts of a lesson's page: questions, drawn curves, progress that is stored, and the worksheet.
#include <QDir>
#include <QFile>
#include <QListWidget>
#include <QSignalSpy>
#include <QTemporaryDir>
#include <QTest>
#include <QToolButton>

#include "engine/lessons/lesson.h"
#include "tests/support/test_main.h"
#include "ui/lessons/curve_sketch.h"
#include "ui/lessons/outcome_view.h"
#include "ui/lessons/question_edit.h"
#include "ui/lessons/worksheet.h"

namespace tst_lesson_parts {

using namespace rondo;
using namespace rondo::ui;

class TestLessonParts final : public QObject {
    Q_OBJECT
    static LessonQuestion order() {
        LessonQuestion question;
        question.name = "order";
        question.ask = "Which is first?";
        question.kind = LessonQuestion::Kind::Order;
        question.options = {"a", "b", "c"};
        return question;
    }

  private Q_SLOTS:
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

    void order_isChangedByKeyboardToo() {
        QuestionEdit edit(order());
        edit.setAnswer("2 1 0");
        edit.show();
        const QString first = edit.answer();
        QCOMPARE(first, QString("2 1 0"));
        QSignalSpy changed(&edit, &QuestionEdit::changed);
        for (QToolButton* button : edit.findChildren<QToolButton*>())
            if (button->text() == "↓") QTest::keyClick(button, Qt::Key_Space);
        QCOMPARE(edit.answer(), QString("1 2 0"));
        QVERIFY(!changed.isEmpty());
        QuestionEdit again(order());
        again.setAnswer("1 2 0");
        QCOMPARE(again.answer(), QString("1 2 0"));
    }

    void curve_isDrawnByMouseOrKeys() {
        CurveSketch sketch(0, 1, "right");
        sketch.resize(300, 180);
        sketch.show();
        QVERIFY(sketch.drawn().empty());
        QTest::keyClick(&sketch, Qt::Key_Up);
        QCOMPARE(sketch.drawn().size(), std::size_t{CurveSketch::kPlaces});
        QCOMPARE(sketch.drawn().front(), 0.55);
        for (int i = 0; i < 5; ++i) QTest::keyClick(&sketch, Qt::Key_Right);
        QTest::keyClick(&sketch, Qt::Key_Down);
        QCOMPARE(sketch.drawn()[4], 0.55);
        QCOMPARE(sketch.drawn().back(), 0.5);
        sketch.setDrawn({});
        QTest::mousePress(&sketch, Qt::LeftButton, {}, {60, 140});
        QTest::mouseMove(&sketch, {280, 30});
        QTest::mouseRelease(&sketch, Qt::LeftButton, {}, {280, 30});
        QVERIFY(sketch.drawn().front() < 0.4 && sketch.drawn().back() > 0.8);
        QVERIFY(std::ranges::is_sorted(sketch.drawn()));
    }

    void outcome_isToldInWords() {
        LessonQuestion question = order();
        QCOMPARE(outcomeWords(question, {"1 0 2", false, {}, {}, {}}),
                 QString("Not quite. You predicted: b, a, c. The answer is: a, b, c."));
        QCOMPARE(outcomeWords(question, {"0 1 2", false, {}, {}, {}}),
                 QString("Correct. You predicted: a, b, c."));
        question.kind = LessonQuestion::Kind::Number;
        question.high = 5;
        question.unit = "times";
        QCOMPARE(
            outcomeWords(question, {"3", false, 4.0, 1.9, {}}),
            QString(
                "You predicted 3.00 times. Theory predicts 4.00 times. The measured value is 1.90 times."));
    }

    void worksheet_drawsCurves_andGivesNothingAway() {
        const auto lesson = parseLesson(
            "# T\nGroup: servers\nMinutes: 2\nLearn: x\n## A\n```predict c\nask: Draw\ncurve: 0 to "
            "1\nfigure: train_loss\n```\n## B\n```predict q\nask: Which?\nchoice: a\nright: secret\n```\n",
            "t.md");
        LessonProgress progress;
        progress.answers["c"] = {"0 1", false, {}, {}, {1, 0}};
        const QTemporaryDir folder;
        QCOMPARE(writeWorksheet(folder.filePath("w.md"), *lesson, progress, {}), QString());
        QVERIFY(!QImage(folder.filePath("w-pictures/page-1-answers.png")).allGray());
        const QString text = worksheetText(*lesson, progress, {}, {});
        QVERIFY2(text.contains("(page-1-answers.png)") && !text.contains("secret"), qPrintable(text));
    }

    void worksheet_keepsMarkupAsText() {
        const auto lesson = parseLesson(
            "# T\nGroup: servers\nMinutes: 2\nLearn: x\n## A\n```explain\nask: Why?\n```\n", "t.md");
        LessonProgress progress;
        progress.sentences[0] = "title\n===\n\n    code $x$\rhttps://a";
        const QString text = worksheetText(*lesson, progress, {}, {});
        for (const char* escaped : {"\\=\\=\\=", "\u00a0code \\$x\\$  \n", "https\\://"})
            QVERIFY2(text.contains(escaped), qPrintable(text));
    }

    void worksheet_hasWhatWasSaidAndSeen() {
        const auto lesson = parseLesson(
            "# One & all\nGroup: servers\nMinutes: 2\nLearn: x\n## First\nText.\n"
            "```predict order\nask: Which?\nthen: a\nthen: b\n```\n## Then\n```explain\nask: Why?\n```\n",
            "one.md");
        QVERIFY2(lesson, lesson.ok() ? "" : lesson.error().c_str());
        LessonProgress progress;
        progress.answers["order"].given = "1 0";
        progress.sentences[1] = "<b>It</b> waits\n# not a title";
        QImage picture(20, 10, QImage::Format_RGB32);
        picture.fill(Qt::red);
        const QTemporaryDir folder;
        const QString plain = folder.filePath("my work.md"), pdf = folder.filePath("work.pdf");
        QCOMPARE(writeWorksheet(plain, *lesson, progress, {{0, picture}}), QString());
        QFile file(plain);
        QVERIFY(file.open(QIODevice::ReadOnly));
        const QString text = QString::fromUtf8(file.readAll());
        QVERIFY2(text.contains("You predicted: b, a\\. The answer is: a, b\\."), qPrintable(text));
        QVERIFY2(text.contains("\\<b\\>It\\</b\\> waits  \n\\# not a title"), qPrintable(text));
        QVERIFY2(text.contains("![The run](my%20work-pictures/page-1.png)"), qPrintable(text));
        QVERIFY(QFile::exists(folder.filePath("my work-pictures/page-1.png")));
        QCOMPARE(writeWorksheet(pdf, *lesson, progress, {{0, picture}}), QString());
        QFile made(pdf);
        QVERIFY(made.open(QIODevice::ReadOnly) && made.read(5) == "%PDF-" && made.size() > 2000);
        QVERIFY(!writeWorksheet(folder.filePath("none/work.pdf"), *lesson, progress, {}).isEmpty());
    }
};

RONDO_TEST(TestLessonParts)

}  // namespace tst_lesson_parts

#include "tst_lesson_parts.moc"
