// Lessons as files: what they may say, and what is said of their mistakes.
#include <QTemporaryFile>
#include <QTest>

#include "engine/lessons/lesson_check.h"
#include "engine/lessons/lesson_settings.h"
#include "engine/lessons/quoted_text.h"
#include "tests/support/message_facts.h"
#include "tests/support/places.h"
#include "tests/support/test_main.h"

namespace tst_lesson {

using namespace rondo;

const std::string kHead = "# Two workers\nGroup: gradients\nMinutes: 5\nLearn: what two gain\n\n";

const std::string kOpen = "```open\npreset: welcome\n```\n", kPresets = test::sourcePath("resources/runs");

std::string errorOf(const std::string& page) {
    const auto lesson = parseLesson(kHead + page, "two.md");
    return lesson ? std::string() : lesson.error();
}

class TestLesson final : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void lesson_isReadAsItIsWritten() {
        const auto lesson =
            parseLesson(kHead +
                            "## Guess\nShow: bandwidth\n\nSome *text*.\n\nMore.\n\n"
                            "```open\npreset: welcome\nset: workers=2\nset: stop.steps=5\n```\n"
                            "```predict speed\nask: How much faster?\nnumber: 0 to 2.5 times as fast\n"
                            "figure: samples_per_second / previous.samples_per_second\n"
                            "theory: 2\n```\n"
                            "```run\nask: Press Run\n```\n"
                            "## Why\nOutcome: speed\nSo much.\n"
                            "```claims\nsteps = 5\nseconds < 10\n```\n"
                            "```explain\nask: Why not twice?\n```\n",
                        "lessons/03-two-workers.md");
        QVERIFY2(lesson, lesson.ok() ? "" : lesson.error().c_str());
        QCOMPARE(lesson->name, std::string("two-workers"));
        QCOMPARE(lesson->minutes, 5);
        QCOMPARE(lesson->pages.size(), std::size_t{2});
        const LessonPage &guess = lesson->pages[0], &why = lesson->pages[1];
        QCOMPARE(guess.text, std::string("Some *text*.\n\nMore."));
        QCOMPARE(guess.view->option("name"), std::string("bandwidth"));
        QCOMPARE(lesson->run(guess.run)->changes, (std::vector<std::string>{"workers=2", "stop.steps=5"}));
        QCOMPARE(guess.question->high, 2.5);
        QCOMPARE(guess.question->unit, std::string("times as fast"));
        QVERIFY(guess.task->kind == LessonTask::Kind::Run && why.task->kind == LessonTask::Kind::Explain);
        QCOMPARE(why.outcomes, std::vector<std::string>{"speed"});
        QCOMPARE(why.claims.size(), std::size_t{2});
        QCOMPARE(lesson->question("speed"), &*guess.question);
    }

    void mistakes_areNamedWithTheirLine_data() {
        QTest::addColumn<QString>("page");
        QTest::addColumn<QString>("error");
        const auto row = [](const char* name, const char* page, const char* error) {
            QTest::newRow(name) << page << error;
        };
        row("no text", "## One\n", "two.md, line 6: …page is empty…");
        row("block", "## One\nText.\n```quiz\n```\n",
            "two.md, line 8: …\"quiz\"…claims…do, explain, open, predict, run…");
        row("open end", "## One\nText.\n```run\nask: Go\n", "two.md, line 8: …never closed…```…");
        row("range", "## One\nText.\n```predict a\nask: How many?\nnumber: some\nfigure: steps\n```\n",
            "two.md, line 10: \"some\"…a range…");
        row("right", "## One\nText.\n```predict a\nask: Which?\nchoice: x\nchoice: y\n```\n",
            "two.md, line 8: …one choice…right:…");
        row("fault", "## One\nText.\n```do\nask: Break it\nfault: fire\n```\n",
            "two.md, line 10: …\"fire\"…slow, pause, cut_link, degrade_link, kill, "
            "restart");
        row("outcome", "## One\nOutcome: a\nText.\n", "two.md, line 6: …\"a\"…earlier page");
        row("claim", "## One\nText.\n```claims\nfast\n```\n", "two.md, line 9: \"fast\"…=, < or >…");
    }
    void mistakes_areNamedWithTheirLine() {
        QFETCH(QString, page);
        QFETCH(QString, error);
        VERIFY_FACTS(errorOf(page.toStdString()), error.toStdString());
    }

    void formatOne_getsARunForEachResultAndKeepsItsBrackets() {
        const auto lesson =
            parseLesson(kHead + "## A\nEdges [[0,1]] and {{x}}.\n" + kOpen +
                            "```run\nask: Go\n```\n"
                            "## B\nShow: algorithm.collective\n" +
                            kOpen +
                            "```predict q\nask: How long?\nnumber: 0 to 1 s\nfigure: seconds\n```\n"
                            "```do\nask: Set it\nsetting: workers=3\n```\n"
                            "## C\n```run\nask: Go\n```\n## D\nShow: why\n```run\nask: Again\n```\n",
                        "old.md");
        QVERIFY2(lesson, lesson.ok() ? "" : lesson.error().c_str());
        QCOMPARE(quotedText(lesson->pages[0].text, {}), std::string("Edges [[0,1]] and {{x}}."));
        QCOMPARE(lesson->question("q")->run, std::string("page-3"));
        QCOMPARE(lesson->pages[1].view->option("setting"), std::string("algorithm.collective"));
        QCOMPARE(lesson->pages[3].view->option("name"), std::string("why"));
        for (const char* name : {"page-3", "page-4"}) {
            QCOMPARE(lesson->run(name)->changes.back(), std::string("workers=3"));
            QCOMPARE(lesson->run(name)->previous, std::string("page-1"));
        }
        QCOMPARE(lesson->pages[3].needs, std::vector<std::string>{"page-4"});
    }

    void formatOne_mayBeginWithoutSettings_andAskAboutBrackets() {
        QTemporaryFile file;
        QVERIFY(file.open());
        file.write(QByteArray::fromStdString(kHead +
                                             "## Welcome\n```predict q\nask: Is [[1,2]] a matrix?\nright: "
                                             "Yes\nchoice: No\n```\n## Run\nGo.\n" +
                                             kOpen));
        file.close();
        const auto lesson = readLesson(file.fileName().toStdString(), kPresets);
        QVERIFY2(lesson, lesson.ok() ? "" : lesson.error().c_str());
        QCOMPARE(textOf(checkStage(*lesson, "f", kPresets, {})), std::string());
        QCOMPARE(quotedText(lesson->question("q")->ask, {}), std::string("Is [[1,2]] a matrix?"));
    }

    /// Teachers keep copies of released lessons, which name presets as they were called then.
    void releasedLesson_stillOpens() {
        const auto lesson = readLesson(test::sourcePath("tests/app/released/lesson.md"), kPresets);
        QVERIFY2(lesson, lesson.ok() ? "" : lesson.error().c_str());
        QCOMPARE(lesson->runs.front().preset, std::string("virtual-ring-8"));
        const RunSpec spec = experimentOf(lesson->runs.front(), kPresets)->run().spec();
        QVERIFY(spec.workers == 8 && spec.faults.size() == 1);
    }

    void stageMistakes_areNamedWithTheirLine_data() {
        QTest::addColumn<QString>("page");
        QTest::addColumn<QString>("error");
        const auto row = [](const char* name, const std::string& page, const char* error) {
            QTest::newRow(name) << QString::fromStdString(page) << error;
        };
        const std::string view = "Text.\n```view timeline\n",
                          bars = "Text.\n```view bars\nvalue: step_seconds\n```\n";
        const std::string slider = "```control\nlabel: Workers\nset: workers={{value}}\nvalues: ";
        row("unknown run", "{{@b.seconds}}\n", "line 14: unknown run \"b\"…a");
        row("early result", "{{@b.seconds}}\n```open b\nfrom: a\n```\n```run\n```\n",
            "line 14: …not been made…");
        row("run never made", "Text.\n```open b\nfrom: a\n```\n```view bars\nvalue: seconds\n```\n",
            "line 19: …not been made…");
        row("wrong option", "```predict q\nask: Which?\nright: a\nchoice: {{@b.steps}}\n```\n",
            "line 14: unknown run \"b\"…");
        row("previous", "{{previous.steps}}\n", "line 14: …name the run…");
        row("quantity", "{{seconds | hours}}\n", "line 14: …\"hours\"…time…");
        row("open quote", "{{seconds\n", "line 14: {{ is never closed");
        row("syntax", "{{seconds +}}\n", "line 14: …expected a number…");
        row("term", "A [[flux capacitor]].\n", "line 14: …glossary…flux capacitor…");
        row("words of a claim", "Text.\n```claims\n\"faster\": seconds < 1\n```\n",
            "line 16: …\"faster\" do not appear…");
        row("run name", "Text.\n```open ../b\nfrom: a\n```\n", "line 15: …cannot name a run…");
        row("same name", "Text.\n```open a\nfrom: a\n```\n", "line 15: …already named…");
        row("label", "Text.\n```open b\nfrom: a\nlabel: {{seconds}}\n```\n", "line 15: label: …settings…");
        row("view", "Text.\n```view pie\n```\n", "line 15: unknown view \"pie\"…timeline…");
        row("target", view + "note smoke: Here\n```\n", "line 16: …\"smoke\"…waiting…");
        row("missing rank", view + "note compute 7: Here\n```\n",
            "line 16: the note has nothing to point at…");
        row("run of a note", view + "note @b step: Here\n```\n", "line 16: …\"b\"…");
        row("control without view", "Text.\n" + slider + "2, 4\n```\n", "line 15: …needs a view…");
        row("control's start", bars + slider + "4, 8\n```\n", "line 18: …must match the settings of a");
        row("control's value", bars + slider + "0, 2\n```\n", "line 18: 0: workers…");
        row("control's order", bars + slider + "2, 1\n```\n", "line 21: …ascending…");
        const std::string good = slider + "2, 4\n```\n";
        row("four controls", bars + good + good + good + good, "…at most 3 controls");
        row("accuracy cannot be predicted", "Text.\n```view bars\nvalue: test_accuracy\n```\n" + good,
            "line 16: test_accuracy…");
    }
    void stageMistakes_areNamedWithTheirLine() {
        QFETCH(QString, page);
        QFETCH(QString, error);
        QTemporaryFile file;
        QVERIFY(file.open());
        file.write(QByteArray::fromStdString(kHead.substr(0, kHead.size() - 1) +
                                             "Format: 2\n## Run\n```open a\npreset: simulated-ring-8\nset: "
                                             "workers=2\n```\n```run\n```\n## Look\n" +
                                             page.toStdString()));
        file.close();
        const auto lesson = readLesson(file.fileName().toStdString(), kPresets);
        static const Glossary glossary = *Glossary::read(test::sourcePath("resources/glossary.md"));
        const std::string said =
            lesson ? textOf(checkStage(*lesson, "f", kPresets, glossary)) : lesson.error();
        VERIFY_FACTS(said, "…" + error.toStdString() + "…");
    }

    void newerFormat_isRefusedWithoutFurtherErrors() {
        QCOMPARE(errorOf("Format: 4\nSomething: new\n"),
                 std::string("two.md, line 6: format \"4\"; this version of Rondo reads formats 1 to 3"));
    }

    void verdict_picksTheMostSpecificReply() {
        const auto lesson =
            parseLesson(kHead +
                            "## A\n```predict q\nask: How much?\nnumber: 0 to 10\nfigure: steps\n"
                            "reply wrong: wrong\nreply too high: high\nreply near 4: four\n"
                            "reply correct: correct\n```\n",
                        "q.md");
        const auto replyTo = [&](double answer) {
            return verdictOn(*lesson->question("q"), {answer}, {2.5}).reply;
        };
        QCOMPARE(replyTo(2.9) + replyTo(4.2) + replyTo(9) + replyTo(1), std::string("correctfourhighwrong"));
    }
};

RONDO_TEST(TestLesson)

}  // namespace tst_lesson

#include "tst_lesson.moc"
