#include "engine/lessons/lesson.h"

#include <algorithm>
#include <sstream>

#include "engine/lessons/quoted_text.h"
#include "engine/lessons/view_kinds.h"

namespace rondo {

namespace {

bool hasBlocksOrOutcomes(const LessonPage& page) {
    return page.view || page.code || page.question || page.task || !page.outcomes.empty() ||
           !page.takeaways.empty() || !page.papers.empty();
}

}  // namespace

bool LessonPage::isSlide() const {
    return pictures.size() == 1 && pictures.front().slide > 0 && text.empty() && !hasBlocksOrOutcomes(*this);
}

bool LessonPage::isWordsOnly() const {
    return pictures.empty() && !hasBlocksOrOutcomes(*this);
}

const LessonRun* Lesson::run(std::string_view wanted) const {
    const auto found = std::ranges::find(runs, wanted, &LessonRun::name);
    return found == runs.end() ? nullptr : &*found;
}

int Lesson::pageOfQuestion(std::string_view wanted) const {
    const auto found = std::ranges::find_if(
        pages, [&](const LessonPage& page) { return page.question && page.question->name == wanted; });
    return found == pages.end() ? kNone : static_cast<int>(found - pages.begin());
}

int Lesson::pageOfOutcome(std::string_view wanted) const {
    const auto found = std::ranges::find_if(
        pages, [&](const LessonPage& page) { return std::ranges::contains(page.outcomes, wanted); });
    return found == pages.end() ? kNone : static_cast<int>(found - pages.begin());
}

const LessonQuestion* Lesson::question(std::string_view wanted) const {
    const int page = pageOfQuestion(wanted);
    return page == kNone ? nullptr : &*pages[static_cast<std::size_t>(page)].question;
}

std::vector<PageText> textsOf(const LessonPage& page) {
    std::vector<PageText> texts{{page.line, page.title, page.run}};
    std::istringstream lines(page.text);
    std::string text;
    for (const int line : page.textLines)
        if (std::getline(lines, text)) texts.push_back({line, text, page.run});
    for (const std::string& takeaway : page.takeaways) texts.push_back({page.line, takeaway, page.run});
    if (const auto& question = page.question) {
        texts.push_back({question->line, question->ask, question->run});
        for (int i = 0; i < std::ssize(question->options); ++i)
            texts.push_back({question->line, question->options[static_cast<std::size_t>(i)], question->run,
                             false, question->kind == Question::Kind::Choice && i == question->right});
        for (const LessonQuestion::Reply& reply : question->replies)
            texts.push_back({question->line, reply.text, question->run, true});
    }
    if (page.task) texts.push_back({page.task->line, page.task->ask, page.run, false, false});
    if (const auto& view = page.view) {
        texts.push_back({view->line, view->title, page.run});
        texts.push_back({view->line, view->caption, page.run, true});
        for (const std::string& run : view->runs) texts.push_back({view->line, view->headline, run, true});
        for (const LessonNote& note : view->notes) texts.push_back({note.line, note.text, note.run, true});
        for (const LessonView::Option& option : view->options)
            if (typeOf(*view, option) == ViewKey::Type::Text)
                texts.push_back({option.line, option.value, page.run, true});
    }
    std::erase_if(texts, [](const PageText& one) { return one.text.empty(); });
    return texts;
}

std::vector<std::string> runsUsedBy(const Lesson& lesson, const LessonPage& page) {
    std::vector<std::string> used;
    const auto add = [&](const std::string& run) {
        if (!std::ranges::contains(used, run)) used.push_back(run);
    };
    const auto addNamesIn = [&](const std::string& expression, const std::string& current) {
        if (const auto names = namesIn(expression))
            for (const FigureName& name : *names) add(name.run.empty() ? current : name.run);
    };
    if (page.view) {
        std::ranges::for_each(page.view->runs, add);
        for (const LessonView::Option& option : page.view->options)
            if (typeOf(*page.view, option) == ViewKey::Type::Expression)
                addNamesIn(option.value, page.view->runs.back());
    }
    if (page.task && page.task->kind != LessonTask::Kind::Explain) add(page.run);
    for (const PageText& text : textsOf(page))
        if (const auto marks = marksIn(text.text))
            for (const Quote& quote : marks->quotes) addNamesIn(quote.expression, text.run);
    for (const Claim& claim : page.claims)
        for (const std::string& term : claim.terms) addNamesIn(term, page.run);
    for (const std::string& name : page.outcomes) {
        const LessonQuestion* question = lesson.question(name);
        if (question && question->kind == Question::Kind::Curve) add(question->run);
        if (question && question->kind == Question::Kind::Number)
            for (const std::string& figure : {question->figure, question->theory})
                addNamesIn(figure, question->run);
    }
    return used;
}

}  // namespace rondo
