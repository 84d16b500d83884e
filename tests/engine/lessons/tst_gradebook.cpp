// Answers files, their grades, and the tables of verdicts that web pages use.
#include <QDir>
#include <QTemporaryDir>
#include <QTest>
#include <boost/json/object.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <fstream>

#include "engine/lessons/answers/gradebook.h"
#include "engine/lessons/verdict_table.h"
#include "engine/outside/exercise/exercise_files.h"
#include "tests/support/places.h"
#include "tests/support/test_main.h"

namespace tst_gradebook {

using namespace rondo;
using Kind = PredictionGrade::Kind;

const std::string kLesson = R"(# Own
Format: 2
Group: servers
Minutes: 2
Learn: x
## Choice
```open ring
preset: welcome
```
```predict faster
ask: Which is faster?
choice: The server
reply: Its link is shared.
right: The ring
```
## Number
```predict steps
ask: How many steps?
number: 0 to 16 steps
figure: steps / 10
within: 0.3
reply near 8: Not twice as many.
reply near 8.4: Far from it.
reply too low: More.
```
```run
```
## Why
```explain
ask: Why?
```
)";

std::string replaced(std::string text, const std::string& old, const std::string& with) {
    return text.replace(text.find(old), old.size(), with);
}

AnswerKey keyOf(const std::string& text = kLesson) {
    AnswerKey key{*parseLesson(text, "own.md")};
    key.reports.set("ring", boost::json::object{{"steps", 41}});
    return key;
}

AnswersFile answersOf(const std::string& student, double option, double steps,
                      const std::string& why = "So.") {
    AnswersFile answers = blankAnswers(keyOf().lesson, false);
    answers.student = student;
    answers.predictions[0].answer = {option};
    answers.predictions[1].answer = {steps};
    answers.explanations[0].text = why;
    return answers;
}

class TestGradebook : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void verdictTable_agreesWithTheVerdict_evenAtItsBounds() {
        const AnswerKey key = keyOf();
        const LessonQuestion& question = *key.lesson.question("steps");
        for (const double result : {4.1, 0.0, 7.9, 8.2, 16.0, 99.0}) {
            const std::vector<VerdictRange> table = verdictTable(question, result);
            QCOMPARE(table.back().upTo, 16.0);
            std::vector<double> answers;
            for (int i = 0; i <= 1600; ++i) answers.push_back(i / 100.0);
            for (const VerdictRange& range : table)
                answers.insert(answers.end(), {range.upTo, std::nextafter(range.upTo, 16.0)});
            for (const double answer : answers)
                QVERIFY(std::ranges::lower_bound(table, answer, {}, &VerdictRange::upTo)->verdict ==
                        verdictOn(question, {answer}, {result}));
        }
    }

    void verdicts_comeFromTheKey_whateverTheFileClaims() {
        AnswersFile forged = answersOf("Eve", 0, 12);
        forged.predictions[1].result = {12};
        const std::string text = replaced(answersText(forged), "\"answer\"", "\"correct\": true, \"answer\"");
        const LessonGrade grade = gradeAnswers(*parseAnswers(text), keyOf());
        QCOMPARE(grade.predicted(Kind::Correct), 0u);
        QVERIFY(grade.complete());
        QCOMPARE(grade.notes.size(), 1u);
        QVERIFY(grade.notes[0].find("4.1 steps") != std::string::npos);
        QCOMPARE(gradeAnswers(answersOf("Ada", 1, 4), keyOf()).predicted(Kind::Correct), 2u);
    }

    void impossibleAnswers_areInvalid() {
        for (const double option : {2.0, -1.0, 0.5, 1e300}) {
            const LessonGrade grade = gradeAnswers(answersOf("Eve", option, 17), keyOf());
            QVERIFY(grade.predictions[0].kind == Kind::Invalid && grade.predictions[1].kind == Kind::Invalid);
            QVERIFY(!grade.complete());
        }
    }

    void emptyExplanation_isNotComplete() {
        for (const char* blank : {"", " \n\t", "\u00a0\u200b", "\u3164", "..."})
            QVERIFY2(!gradeAnswers(answersOf("Ada", 1, 4, blank), keyOf()).complete(), blank);
        QVERIFY(gradeAnswers(answersOf("Ada", 1, 4, "因为"), keyOf()).complete());
    }

    void editedLesson_gradesTheOptionThatTheStudentChose() {
        const auto verdictAfter = [](const std::string& lesson) {
            return gradeAnswers(answersOf("Ada", 1, 4), keyOf(lesson)).predictions[0].kind;
        };
        const std::string moved =
            replaced(replaced(kLesson, "right: The ring\n", ""), "choice:", "right: The ring\nchoice:");
        QVERIFY(verdictAfter(moved) == Kind::Correct);
        QVERIFY(verdictAfter(replaced(kLesson, "The ring", "Ring all-reduce")) == Kind::Correct);
        QVERIFY(verdictAfter(replaced(moved, "The ring", "A tree")) == Kind::Undecided);
    }

    void resultOfAFaultInjectedByHand_isUndecided() {
        const AnswerKey key = keyOf(replaced(kLesson, "```run\n", "```do\nask: Kill it\nfault: kill\n"));
        QVERIFY(gradeAnswers(answersOf("Ada", 1, 4), key).predictions[1].kind == Kind::Undecided);
    }

    void damagedFile_isRefusedWithItsReason_data() {
        const std::string good = answersText(answersOf("Ada", 1, 4));
        QTest::addColumn<QByteArray>("bytes");
        QTest::addColumn<QString>("reason");
        const auto add = [](const char* reason, const std::string& bytes) {
            QTest::newRow(reason) << QByteArray::fromStdString(bytes) << reason;
        };
        add("empty", "");
        add("cut off", good.substr(0, good.size() / 2));
        add("not JSON", "Dear teacher");
        add("format", "[1]");
        add("version is 2", replaced(good, "\"version\": 1", "\"version\": 2"));
        add("student", replaced(good, "\"Ada\"", "7"));
        add("twice", replaced(good, "\"steps\"", "\"faster\""));
        add("1 MB", good + std::string(kMaxAnswersBytes, ' '));
    }
    void damagedFile_isRefusedWithItsReason() {
        QFETCH(QByteArray, bytes);
        QFETCH(QString, reason);
        const auto answers = parseAnswers(bytes.toStdString());
        QVERIFY(!answers);
        QVERIFY2(QString::fromStdString(answers.error()).contains(reason), answers.error().c_str());
    }

    void gradebook_hasARowForEachStudent_andForEachFileThatCannotBeGraded() {
        const QTemporaryDir folder;
        const auto write = [&](const QString& name, const std::string& bytes) {
            QDir().mkpath(QFileInfo(folder.filePath(name)).path());
            std::ofstream(folder.filePath(name).toStdString(), std::ios::binary) << bytes;
        };
        AnswersFile early = answersOf("José", 0, 8), late = answersOf(" JOSE\u0301", 1, 4), other = late;
        early.saved = "2026-01-01T10:00:00.000Z";
        late.saved = "2026-01-02T10:00:00.000Z";
        other.builtIn = true;
        write("a.json", answersText(late));
        write("b.json", answersText(early));
        write("Bo_12_file/answers.txt", "\xEF\xBB\xBF" + answersText(answersOf("Bo", 0, 8.1)));
        write("c.json", answersText(answersOf("Cy", 0, 7.9)));
        write("c (1).json", answersText(answersOf("Cy", 0, 7.9)));
        write("other.json", answersText(other));
        write("work.pdf", "%PDF-1.4");
        write("__MACOSX/._a.json", "x");
        const std::vector keys{keyOf()};
        const auto rows = gradebookOf(*handedInFiles(folder.path().toStdString()), keys);
        QStringList seen;
        for (const auto& cells : gradebookCells(rows, keys))
            seen << QString::fromStdString(cells[0] + ',' + cells[3] + ',' + cells[5] + ',' +
                                           (cells[6].empty() ? "" : "problem") +
                                           (cells[7].empty() ? "" : "notes"));
        QCOMPARE(seen, QStringList({"student,correct,files,problemnotes", "Bo,0,Bo_12_file/answers.txt,",
                                    "Cy,0,c (1).json | c.json,", "JOSE\u0301,2,b.json | a.json,notes",
                                    ",,other.json,problem", ",,work.pdf,problem"}));
        const std::vector<Misconception> common = misconceptionsIn(rows, keys);
        QCOMPARE(common.size(), 2u);
        QCOMPARE(common[0].prediction + ' ' + common[0].reply, "The server Its link is shared.");
        QCOMPARE(common[1].prediction, "about 8 steps");
        QVERIFY(common[1].students == 2 && common[1].answered == 3);
    }

    void everySubmitter_hasARow_data() {
        // Each file is "path=typed name", and each row "student/submitter/what its notes mention".
        QTest::addColumn<QStringList>("files");
        QTest::addColumn<QStringList>("rows");
        QTest::newRow("Moodle's namesakes")
            << QStringList{"Min Park_1_assignsubmission_file/a.json=Min Park",
                           "Min Park_2_assignsubmission_file_a.json=min park"}
            << QStringList{"Min Park/Min Park_1/same name", "min park/Min Park_2/same name"};
        QTest::newRow("a friend's file in Canvas")
            << QStringList{"munozzoe_1_7_a.json=Zoë Muñoz", "lin_LATE_2_8_a-1.json=Zoë Muñoz",
                           "oh_3_9_a.pdf="}
            << QStringList{"lin/lin_2/has the name,identical", "Zoë Muñoz/munozzoe_1/identical", "oh/oh_3/"};
        QTest::newRow("anonymous in Canvas")
            << QStringList{"anon_k3Xp9_7_a.json=Sam Lee", "LATE_anon_07215_8_a.json=sam lee"}
            << QStringList{"anon_07215/anon_07215/has the name", "anon_k3Xp9/anon_k3Xp9/has the name"};
        QTest::newRow("a friend's file in a folder")
            << QStringList{"ada/a.json=Ada", "bo/a.json=Ada"}
            << QStringList{"Ada/ada/same name,identical", "Ada/bo/same name,identical"};
        QTest::newRow("two assignments") << QStringList{"1/Ada_5_assignsubmission_file/a.json=Ada",
                                                        "2/Ada_9_assignsubmission_file/second.json=ada"}
                                         << QStringList{"Ada/Ada_5 | Ada_9/"};
        QTest::newRow("folders by week") << QStringList{"1/a.json=Ada", "1/b.json=Bo", "2/second.json=Ada"}
                                         << QStringList{"Ada/2/", "Bo//"};
    }
    void everySubmitter_hasARow() {
        QFETCH(QStringList, files);
        const std::vector keys{keyOf(), keyOf(replaced(kLesson, "# Own", "# Second"))};
        FileContents contents;
        for (const QString& file : files) {
            AnswersFile answers = answersOf(file.section('=', 1).toStdString(), 1, 4);
            answers.lesson = answers.title = file.contains("second") ? "Second" : "Own";
            contents[file.section('=', 0, 0).toStdString()] =
                file.contains(".pdf") ? "%PDF" : answersText(answers);
        }
        const QTemporaryDir folder;
        const std::string archive = folder.filePath("class.zip").toStdString();
        std::ofstream(archive, std::ios::binary) << zipArchiveOf(contents);
        QStringList seen;
        for (const auto& cells : gradebookCells(gradebookOf(*handedInFiles(archive), keys), keys)) {
            QStringList mentioned;
            for (const char* words : {"has the name", "same name", "identical"})
                if (cells[7].find(words) != std::string::npos) mentioned << words;
            seen << QString::fromStdString(cells[0] + '/' + cells.back() + '/') + mentioned.join(',');
        }
        QTEST(seen.mid(1), "rows");
    }

    void lessonsPastedIntoOneTextBox_allCount() {
        const std::vector keys{keyOf(), keyOf(replaced(kLesson, "# Own", "# Second"))};
        std::string page;
        for (const char* lesson : {"Own", "Second"}) {
            AnswersFile answers = answersOf("Ada", 1, 4, "See {this}.");
            answers.lesson = answers.title = lesson;
            page +=
                "<p>Next:</p><p>" + boost::json::serialize(boost::json::parse(answersText(answers))) + "</p>";
        }
        const QTemporaryDir folder;
        std::ofstream(folder.filePath("ada_1_text.html").toStdString()) << page << page.substr(0, 60);
        const auto cells =
            gradebookCells(gradebookOf(*handedInFiles(folder.path().toStdString()), keys), keys);
        QCOMPARE(cells.size(), 3u);
        QCOMPARE(cells[1][0] + ' ' + cells[1][3], "Ada 4");
        QVERIFY(cells[2][6].find("cut off") != std::string::npos);
    }

    void fileOfVersion1_isRead() {
        const auto files = handedInFiles(test::sourcePath("tests/engine/lessons/answers-1"));
        const auto lesson = readLesson(test::sourcePath("resources/lessons/06-gossip.md"),
                                       test::sourcePath("resources/runs"));
        QVERIFY(files && lesson && isAnswersTo(*files->front().answers, *lesson, true));
        QVERIFY(gradeAnswers(*files->front().answers, {*lesson, true}).complete());
    }
};

RONDO_TEST(TestGradebook)

}  // namespace tst_gradebook

#include "tst_gradebook.moc"
