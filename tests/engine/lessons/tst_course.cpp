// What every lesson of the course has to offer. app/tst_lesson_claims makes their runs.
#include <QTest>
#include <algorithm>
#include <regex>

#include "engine/lessons/lesson_check.h"
#include "engine/lessons/quoted_text.h"
#include "tests/support/runs/course_files.h"
#include "tests/support/test_main.h"

namespace tst_course {

using namespace rondo;

const std::string kPresets = test::sourcePath("resources/runs");

/// Reading a lesson checks its settings, so each is read only once.
Lesson lessonOfRow() {
    static QMap<QString, Lesson> lessons;
    QFETCH(QString, file);
    if (!lessons.contains(file)) lessons[file] = valueOrThrow(readLesson(file.toStdString(), kPresets));
    return lessons[file];
}

std::ptrdiff_t pagesWith(const Lesson& lesson, const std::function<bool(const LessonPage&)>& has) {
    return std::ranges::count_if(lesson.pages, has);
}

/// Every answer that a student can give: each option, or the two ends of the range.
std::vector<AnswerValues> wrongAnswersTo(const LessonQuestion& question, const AnswerValues& result) {
    if (question.kind == Question::Kind::Order) return {AnswerValues(result.rbegin(), result.rend())};
    if (!question.hasOptions())
        return {AnswerValues(result.size(), question.low), AnswerValues(result.size(), question.high)};
    std::vector<AnswerValues> answers;
    for (int option = 0; option < std::ssize(question.options); ++option)
        if (option != question.right) answers.push_back({static_cast<double>(option)});
    return answers;
}

class TestCourse final : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void everyNoteHasATarget_andEveryComparisonAClaim_data() { test::addCourseRows(); }
    void everyNoteHasATarget_andEveryComparisonAClaim() {
        const Lesson lesson = lessonOfRow();
        QCOMPARE(lesson.format, 2);  // a lecture would be exported with a PDF of its answers
        static const Glossary glossary = *Glossary::read(test::sourcePath("resources/glossary.md"));
        QCOMPARE(textOf(checkStage(lesson, lesson.name, kPresets, glossary)), std::string());
        QCOMPARE(textOf(uncheckedComparisons(lesson, lesson.name)), std::string());
    }

    void studentsPredictTryAndExplain_data() { test::addCourseRows(); }
    void studentsPredictTryAndExplain() {
        const Lesson lesson = lessonOfRow();
        QVERIFY(pagesWith(lesson, [](const auto& page) { return page.question.has_value(); }) >= 2);
        QVERIFY(pagesWith(lesson, [](const auto& page) { return !page.controls.empty(); }) >= 1);
        QVERIFY(pagesWith(lesson, [](const auto& page) { return page.view && !page.view->notes.empty(); }) >=
                2);
        QVERIFY(pagesWith(lesson, [](const auto& page) {
                    return page.task && page.task->kind == LessonTask::Kind::Explain;
                }) >= 1);
        for (const LessonPage& page : lesson.pages) {
            const bool draws = page.question && page.question->kind == Question::Kind::Curve;
            QVERIFY2(page.view ? !page.view->caption.empty() : page.code || draws || !page.outcomes.empty(),
                     page.title.c_str());
        }
    }

    void everyWrongAnswer_getsAReplyOnALaterPage_data() { test::addCourseRows(); }
    void everyWrongAnswer_getsAReplyOnALaterPage() {
        const Lesson lesson = lessonOfRow();
        for (const LessonPage& page : lesson.pages) {
            if (!page.question) continue;
            const LessonQuestion& question = *page.question;
            const auto answers = [&](const auto& later) {
                return std::ranges::count(later.outcomes, question.name) > 0;
            };
            QVERIFY2(pagesWith(lesson, answers) > 0, question.name.c_str());
            const AnswerValues result =
                question.hasOptions()
                    ? question.solutionForClass()
                    : AnswerValues(answerLength(question), (question.low + question.high) / 2);
            for (const AnswerValues& answer : wrongAnswersTo(question, result))
                QVERIFY2(!verdictOn(question, answer, result).reply.empty(), question.name.c_str());
        }
    }

    void itEndsWithAllRuns_threeTakeaways_codeAndAPaper_data() { test::addCourseRows(); }
    void itEndsWithAllRuns_threeTakeaways_codeAndAPaper() {
        const Lesson lesson = lessonOfRow();
        const LessonPage &summary = lesson.pages[lesson.pages.size() - 2], &last = lesson.pages.back();
        QCOMPARE(summary.takeaways.size(), std::size_t{3});
        QVERIFY(summary.view);
        for (const LessonRun& run : lesson.runs)
            QVERIFY2(run.page == kNone || std::ranges::count(summary.view->runs, run.name) == 1,
                     run.name.c_str());
        QVERIFY(last.code && !last.papers.empty());
    }

    /// The worksheet prints a caption below the finished picture.
    void captions_doNotDescribeThePageBeforeItsRun_data() { test::addCourseRows(); }
    void captions_doNotDescribeThePageBeforeItsRun() {
        static const std::regex unfinished(
            R"(\bempty\b|\babout to\b|\bplace for\b|for comparison with|, before )");
        const Lesson lesson = lessonOfRow();
        for (const LessonPage& page : lesson.pages)
            if (page.view)
                QVERIFY2(!std::regex_search(page.view->caption, unfinished), page.view->caption.c_str());
    }

    /// Columns of a fused projection are all queries, then all keys and all values, so a rank would get no
    /// whole head. PyTorch reports no error.
    void code_shardsNoFusedProjectionByColumns_data() { test::addCourseRows(); }
    void code_shardsNoFusedProjectionByColumns() {
        static const std::regex fused("(qkv|c_attn|in_proj|gate_up)\\w*\": *ColwiseParallel");
        const Lesson lesson = lessonOfRow();
        QVERIFY(!std::regex_search(lesson.pages.back().code->text, fused));
    }

    /// A typed time, size, percentage or ratio must be a setting or a target that the page's claims name.
    void results_areQuotedAndNotTyped_data() { test::addCourseRows(); }
    void results_areQuotedAndNotTyped() {
        const Lesson lesson = lessonOfRow();
        static const std::regex measure(R"(\d+(\.\d+)? ?(ms|s|[kMG]B)\b|\d+(\.\d+)?(%|×))");
        for (const LessonPage& page : lesson.pages) {
            const std::string text = withoutQuotes(page.title + ". " + page.text);
            for (std::sregex_iterator found(text.begin(), text.end(), measure), end; found != end; ++found) {
                const auto names = [&](const Claim& claim) {
                    return claim.phrase.find(found->str()) != std::string::npos;
                };
                QVERIFY2(std::ranges::any_of(page.claims, names), (page.title + ": " + found->str()).c_str());
            }
        }
    }
};

RONDO_TEST(TestCourse)

}  // namespace tst_course

#include "tst_course.moc"
