// The edits of a lecture's questions.
#include <algorithm>
#include <cmath>

#include "engine/lessons/lecture/lecture.h"
#include "engine/lessons/lecture/typed_text.h"
#include "engine/lessons/lesson_settings.h"
#include "engine/lessons/page_recording.h"

namespace rondo {

namespace {

Problems whyIncomplete(const QuestionDraft& question, int firstLaterPage, int pages) {
    const auto refuse = [](const char* why) { return Problems{{{}, why}}; };
    if (lineSource(question.ask).empty()) return refuse("Type the question.");
    if (question.revealedOn < firstLaterPage || question.revealedOn >= pages)
        return refuse("Choose a later page that reveals the answer.");
    if (question.options.empty())
        return question.figure.empty() ? refuse("Choose the measure that answers the question.") : Problems();
    if (question.options.size() < 2) return refuse("Type at least two answers.");
    if (question.right < 0 || question.right >= std::ssize(question.options))
        return refuse("Tick the right answer.");
    return {};
}

}  // namespace

Problems Lecture::addQuestion(int index, const QuestionDraft& question) {
    if (Problems problems = whyIncomplete(question, index, static_cast<int>(lesson_.pages.size()));
        !problems.empty())
        return problems;
    const std::string name = newNameFor(question, lesson_);
    Edit edit = beginEdit();
    edit.source.useNewestFormat();
    std::vector<std::string> outcomes = pageAt(question.revealedOn).outcomes;
    outcomes.push_back(name);
    edit.source.pages[static_cast<std::size_t>(question.revealedOn)].setOutcomes(outcomes);
    PageSource page(kQuestionTitle);
    page.addBlock(questionBlock(name, question));
    page.endWithEmptyLine();
    edit.source.pages.insert(edit.source.pages.begin() + index, std::move(page));
    edit.changed = index;
    return commit(edit);
}

Problems Lecture::changeQuestion(int index, const QuestionDraft& question) {
    if (!questionOn(index)) return {{{}, "This question has parts that only its file can change."}};
    if (Problems problems = whyIncomplete(question, index + 1, static_cast<int>(lesson_.pages.size()));
        !problems.empty())
        return problems;
    const std::string name = pageAt(index).question->name;
    Edit edit = beginEdit();
    edit.source.pages[static_cast<std::size_t>(index)].setBlock("predict", {}, questionBlock(name, question));
    for (int page = 0; page < std::ssize(lesson_.pages); ++page) {
        std::vector<std::string> outcomes = pageAt(page).outcomes;
        if (std::ranges::contains(outcomes, name) == (page == question.revealedOn)) continue;
        if (std::erase(outcomes, name) == 0) outcomes.push_back(name);
        edit.source.pages[static_cast<std::size_t>(page)].setOutcomes(outcomes);
    }
    edit.changed = index;
    return commit(edit);
}

std::optional<QuestionDraft> Lecture::questionOn(int page) const {
    const auto& question = pageAt(page).question;
    if (!question || !question->revealedOn || !question->replies.empty() || !question->theory.empty() ||
        question->within)
        return std::nullopt;
    const bool isNumber = question->kind == Question::Kind::Number && question->low == 0;
    if (!isNumber && question->kind != Question::Kind::Choice) return std::nullopt;
    const auto isPlain = [](const std::string& source) { return lineSource(lineAsTyped(source)) == source; };
    if (!isPlain(question->ask) || !std::ranges::all_of(question->options, isPlain)) return std::nullopt;
    QuestionDraft draft{.ask = lineAsTyped(question->ask),
                        .right = question->right,
                        .figure = question->figure,
                        .unit = question->unit,
                        .high = question->high,
                        .revealedOn = *question->revealedOn};
    std::ranges::transform(question->options, std::back_inserter(draft.options), lineAsTyped);
    return draft;
}

std::vector<Lecture::AskableMeasure> Lecture::measuresOn(int page) const {
    const bool hasSeveral = std::ranges::count(lesson_.runs, page, &LessonRun::page) > 1;
    std::vector<AskableMeasure> all;
    for (const LessonRun& run : lesson_.runs) {
        const auto recorded = readPageRecording(run.page == page ? run.recording : "");
        if (!recorded) continue;
        const Experiment settings = *experimentOf(run, presets_);
        RunReports reports;
        reports.set({}, settings.metrics(recorded->report));
        for (const PageMeasure& measure : measuresOf(reports))
            all.push_back({hasSeveral ? measure.label + " · " + settings.name() : measure.label,
                           estimateOf(measure, run.name)});
    }
    return all;
}

}  // namespace rondo
