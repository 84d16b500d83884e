#include "ui/pages/course/player/lesson_outcome.h"

#include <algorithm>
#include <cmath>

#include "engine/lessons/lesson_check.h"
#include "engine/lessons/quoted_text.h"
#include "ui/pages/course/player/lesson_polls.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

bool isAnswered(const LessonQuestion& question, const LessonResults& results) {
    return !question.awaitsRun || results.finished(question.run);
}

}  // namespace

AnswerValues measuredCurve(const RunStore& store, const LessonQuestion& question) {
    std::vector<std::pair<double, double>> points;
    if (question.figure == "test_accuracy")
        for (const Evaluated& one : store.evaluations()) points.emplace_back(one.step, one.testAccuracy);
    else
        for (const StepPoint& one : store.steps()) points.emplace_back(one.step, one.loss);
    return curveResult(question, points);
}

Question offeredQuestion(const Lesson& lesson, const LessonQuestion& question, const RunReports& reports) {
    const RunReports here = reportsAt(lesson, question.run, reports);
    Question offered = question.forClass();
    offered.ask = quotedText(offered.ask, here);
    for (std::string& option : offered.options) option = quotedText(option, here);
    return offered;
}

void recordResult(const Lesson& lesson, const LessonQuestion& question, LessonResults& results,
                  LessonProgress::Answer& answer) {
    // The result follows from the run, which is made again if the lesson was edited.
    if (!lesson.isConverted()) {
        answer.outcome = answer.theory = std::nullopt;
        if (!isAnswered(question, results)) answer.curve.clear();
    }
    if (!answer.settled() || !isAnswered(question, results)) return;
    if (question.kind == Question::Kind::Curve && answer.curve.empty())
        answer.curve = measuredCurve(*results.store(question.run), question);
    if (question.kind == Question::Kind::Number && !answer.outcome) {
        const RunReports reports = reportsAt(lesson, question.run, results.reports());
        const auto valueOf = [&](const std::string& expression) {
            const auto figure = figureOf(expression, reports);
            return figure && std::isfinite(*figure) ? std::optional(*figure) : std::nullopt;
        };
        answer.outcome = valueOf(question.figure);
        answer.theory = valueOf(question.theory);
    }
    addOutcome(question, answer);
}

LessonOutcome outcomeOf(const Lesson& lesson, const LessonQuestion& question,
                        const LessonProgress::Answer& answer, const LessonResults& results) {
    LessonOutcome outcome{.question = offeredQuestion(lesson, question, results.reports()),
                          .given = answer.values(question),
                          .result = answer.outcome ? AnswerValues{*answer.outcome} : answer.curve,
                          .theory = answer.theory};
    if (question.hasOptions() && answer.settled() && isAnswered(question, results))
        outcome.result = question.solutionForClass();
    if (answer.asked) outcome.poll = answer.asked->shown();
    // A class gets the reply to its median.
    const bool voted =
        question.kind == Question::Kind::Number && outcome.poll && !outcome.poll->ballots.empty();
    const AnswerValues given = voted ? AnswerValues{medianVote(outcome.poll->ballots)} : outcome.given;
    if (given.empty() || given.size() != outcome.result.size()) return outcome;
    const AnswerVerdict verdict = verdictOn(question, given, outcome.result);
    if (!voted) outcome.correct = verdict.correct;
    outcome.reply =
        QString::fromStdString(quotedText(verdict.reply, reportsAt(lesson, question.run, results.reports())));
    return outcome;
}

QStringList contradictionsOn(const Lesson& lesson, const LessonPage& page, const LessonResults& results) {
    std::vector<const LessonPage*> pages;
    if (!page.question) pages.push_back(&page);  // its claims may name the correct answer
    for (const std::string& name : page.outcomes)
        pages.push_back(&lesson.pages[static_cast<std::size_t>(lesson.pageOfQuestion(name))]);
    QStringList sentences;
    for (const LessonPage* one : pages) {
        const RunReports reports = reportsAt(lesson, one->run, results.reports());
        for (const Claim& claim : one->claims)
            if (!claim.phrase.empty() && canCheck(claim, reports) && !whyNot(claim, reports).empty())
                sentences << tr("Your run does not bear out “%1”. Results vary a little between computers.")
                                 .arg(QString::fromStdString(quotedText(claim.phrase, reports)));
    }
    sentences.removeDuplicates();
    return sentences;
}

}  // namespace rondo::ui
