// The worksheet: what it contains and leaves out, its pages, and work that was stored by Rondo 0.2.0.
#include <QDir>
#include <QMenu>
#include <QTemporaryDir>
#include <QTest>

#include "tests/support/places.h"
#include "tests/support/test_main.h"
#include "tests/support/window/worksheet_dialogs.h"
#include "ui/pages/course/player/lesson_list.h"
#include "ui/pages/course/player/lesson_results.h"
#include "ui/pages/course/student_worksheets.h"
#include "ui/pages/course/worksheet_files.h"
#include "ui/pages/course/worksheet_pdf.h"
#include "ui/pages/session.h"
#include "ui/views/panels/message_bar.h"

namespace tst_worksheet {

using namespace rondo;
using namespace rondo::ui;
using Kind = Worksheet::Item::Kind;

namespace {

const std::string kPresets = test::sourcePath("resources/runs");
const QDate kDay(2026, 3, 9);

const char* const kLesson = R"(# One & all
Group: servers
Minutes: 2
Learn: x
## Order
```open
preset: virtual-ring-8
```
```predict order
ask: Which order?
then: a
then: b
```
```run
ask: Run
```
## Curve
```predict curve
ask: Draw it
curve: 0 to 1
figure: train_loss
```
```run
ask: Run
```
## Number
```predict number
ask: How long?
number: 0 to 9 ms
figure: seconds
```
```run
ask: Run
```
## Why
```explain
ask: Why?
```
## Choice
```predict choice
ask: Which one?
choice: a
right: secret
```
)";

Worksheet sheetOf(const LessonProgress& progress) {
    const auto parsed = parseLesson(kLesson, "one.md");
    if (!parsed) qFatal("%s", parsed.error().c_str());
    const Lesson& lesson = *parsed;
    LessonResults results(lesson, kPresets, {});
    return worksheetOf({lesson, progress, results}, kDay);
}

QString textOf(const QString& file) {
    QFile in(file);
    return in.open(QIODevice::ReadOnly) ? QString::fromUtf8(in.readAll()) : QString();
}

QImage redPicture() {
    QImage picture(88, 50, QImage::Format_RGB32);
    picture.fill(Qt::red);
    return picture;
}

}  // namespace

class TestWorksheet final : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void worksheet_hasNameDatePredictionsResultsAndExplanations() {
        LessonProgress progress;
        progress.student = "Ada <i>L";
        progress.answers["order"].given = "1 0";
        progress.done = {0, 1, 2};
        progress.answers["curve"] = {.given = QString("1 ").repeated(Question::kCurvePlaces),
                                     .curve = AnswerValues(Question::kCurvePlaces, 0.5)};
        progress.answers["number"] = {.given = "4", .theory = 2.5, .outcome = 2.6};
        progress.sentences[3] = "<b>It</b> waits\n# no title\n===\n\n    code $x$\rhttps://a";
        const QTemporaryDir folder;
        QCOMPARE(writeWorksheet(folder.filePath("my work.md"), sheetOf(progress)), QString());
        const QString text = textOf(folder.filePath("my work.md"));
        for (const char* part :
             {"Name: Ada \\<i\\>L", "Date: 2026-03-09", "**Which order?**\n\n- Prediction: b, a",
              "Correct answer: a, b", "Prediction: 4 ms", "Theory: 2\\.5 ms", "Result: 2\\.6 ms", "Not quite",
              "(my%20work-pictures/page-2-answers.png)\n\n*Figure 1",
              "**Why?**\n\n> \\<b\\>It\\</b\\> waits  \n> \\# no title",
              "\\=\\=\\=", "\u00a0code \\$x\\$  \n", "https\\://"})
            QVERIFY2(text.contains(part), qPrintable(part + ('\n' + text)));
        QVERIFY(!QImage(folder.filePath("my work-pictures/page-2-answers.png")).allGray());
        QCOMPARE(writeWorksheet(folder.filePath("work.pdf"), sheetOf(progress)), QString());
        QVERIFY(textOf(folder.filePath("work.pdf")).startsWith("%PDF-"));
        QVERIFY(!writeWorksheet(folder.filePath("none/work.pdf"), sheetOf(progress)).isEmpty());
    }

    void worksheet_givesNothingAway() {
        LessonProgress progress;
        const QString first = worksheetMarkdown(sheetOf(progress), {});
        QVERIFY2(first.contains("Name: \\_\\_") && !first.contains("a, b") && !first.contains("Draw"),
                 qPrintable(first));
        progress.page = 4;
        const QString last = worksheetMarkdown(sheetOf(progress), {});
        QVERIFY2(last.contains("Which one?") && !last.contains("secret"), qPrintable(last));
    }

    void classVotes_appearOnceTheyAreRevealed() {
        LessonProgress progress;
        auto& asked = progress.answers["order"].asked;
        asked = PollRecord{
            {.id = 1, .question = parseLesson(kLesson, "one.md")->question("order")->forClass()}, {}};
        asked->count({1, 7, {{0, 1}, {}}});
        QVERIFY(!worksheetMarkdown(sheetOf(progress), {}).contains("votes"));
        asked->poll.revealed = true;
        QVERIFY(worksheetMarkdown(sheetOf(progress), {}).contains("The class's votes"));
    }

    void pageBreaks_leaveNoHeadingQuestionOrCaptionAlone() {
        for (int lines = 0; lines < 60; lines += 2) {
            Worksheet sheet{"Title", "Ada", kDay, {{Kind::Explanation, QString("line\n").repeated(lines)}}};
            for (int section = 0; section < 3; ++section)
                sheet.items.insert(sheet.items.end(), {{Kind::Heading, "Heading"},
                                                       {Kind::Picture, "Caption", "a.png", redPicture()},
                                                       {Kind::Question, "Why?"},
                                                       {Kind::Explanation, "Because."}});
            const std::vector<PrintedSpan> spans = printedSpans(sheet);
            QVERIFY(spans.back().last > 0);
            for (std::size_t i = 1; i < spans.size(); ++i) {
                QCOMPARE(spans[i].first, spans[i].last);
                if (sheet.items[i].kind == Kind::Heading || sheet.items[i].kind == Kind::Question)
                    QCOMPARE(spans[i].last, spans[i + 1].first);
            }
        }
    }

    void earlierEdition_keepsThePagesOfItsTenLessons() {
        QList<int> pages;
        for (const LessonEntry& entry : findLessons(test::sourcePath("resources/lessons/earlier"))) {
            const auto lesson = readLesson(entry.file.toStdString(), kPresets);
            QVERIFY2(lesson, lesson.ok() ? "" : lesson.error().c_str());
            pages << entry.pages;
        }
        QCOMPARE(pages, (QList<int>{7, 7, 7, 10, 8, 7, 7, 8, 6, 8}));
    }

    void workStoredByTheEarlierEdition_canBeSavedFromTheMenu() {
        const QTemporaryDir folder;
        Session session(folder.filePath("session.ini"));
        QWidget window;
        MessageBar messages(&window);
        const WorksheetSaver saver{window, session, messages};
        QMenu menu;
        saver.addEarlierEdition(menu, test::sourcePath("resources"), folder.path());
        QVERIFY(menu.isEmpty());

        session.keep(
            "lessons/straggler",
            R"({"answers":{"async":{"given":"0","skipped":false},"slower":{"given":"4","outcome":1.41,)"
            R"("skipped":false}},"done":[0,1,3],"finished":true,"page":0,"sentences":{"9":"Backup workers"},)"
            R"("settings":{}})");
        QVERIFY(QDir(folder.path()).mkdir("lesson-straggler"));
        QVERIFY(redPicture().save(folder.filePath("lesson-straggler/page-2.png")));
        saver.addEarlierEdition(menu, test::sourcePath("resources"), folder.path());
        const QList<QAction*> lessons = menu.actions().at(0)->menu()->actions();
        QCOMPARE(lessons.size(), 1);
        const test::WorksheetDialogs dialogs("Ada", folder.filePath("old.md"));
        lessons.front()->trigger();
        const QString text = textOf(folder.filePath("old.md"));
        for (const char* part :
             {"# The straggler", "Name: Ada", "Prediction: 4 times", "Result: 1\\.41 times",
              "Prediction: Longer: stale", "Correct answer: Less than half as long",
              "one old laptop, and why?**\n\n> Backup workers", "(old-pictures/page-2.png)"})
            QVERIFY2(text.contains(part), qPrintable(part + ('\n' + text)));
        QCOMPARE(QImage(folder.filePath("old-pictures/page-2.png")).pixelColor(0, 0), QColor(Qt::red));
    }
};

RONDO_TEST(TestWorksheet)

}  // namespace tst_worksheet

#include "tst_worksheet.moc"
