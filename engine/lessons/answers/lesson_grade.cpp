#include "engine/lessons/answers/lesson_grade.h"

#include <utf8proc.h>

#include <algorithm>
#include <cmath>
#include <ranges>

#include "engine/base/terminal.h"
#include "engine/base/text.h"
#include "engine/base/text_columns.h"
#include "engine/lessons/lasting_answers.h"
#include "engine/lessons/lesson_check.h"
#include "engine/lessons/quoted_text.h"

namespace rondo {

namespace {

/// For a file without ids: the index of each text that the student saw among the lesson's present texts, or
/// kNone. If no text has moved, been added or been removed, those that differ count as reworded.
std::vector<int> presentIndices(const std::vector<std::string>& seen,
                                const std::vector<std::string>& present) {
    std::vector<int> indices;
    bool moved = seen.size() != present.size();
    for (std::size_t i = 0; i < seen.size(); ++i) {
        const bool stayed = i < present.size() && present[i] == seen[i];
        const auto found =
            stayed ? present.begin() + static_cast<int>(i) : std::ranges::find(present, seen[i]);
        indices.push_back(found == present.end() ? kNone : static_cast<int>(found - present.begin()));
        moved = moved || (!stayed && found != present.end());
    }
    for (std::size_t i = 0; i < indices.size() && !moved; ++i) indices[i] = static_cast<int>(i);
    return indices;
}

/// The answer with the present indices of its options; empty if the lesson no longer has one of them.
AnswerValues withPresentOptions(const AnswersFile::Prediction& prediction, const Question& offered) {
    std::vector<int> indices = presentIndices(prediction.options, offered.options);
    if (!prediction.version.empty()) indices = placesOfOptions(prediction.options, offered.options);
    if (!prediction.version.empty() && std::ranges::contains(indices, kNone)) return {};
    AnswerValues answer;
    for (const double seen : prediction.answer) answer.push_back(indices[static_cast<std::size_t>(seen)]);
    return whyNoAnswer(offered, answer).empty() ? answer : AnswerValues();
}

/// Empty if the runs do not decide the question. A fault that was injected by hand cannot be repeated.
AnswerValues keyResult(const AnswerKey& key, const LessonQuestion& question) {
    if (question.hasOptions()) return question.solutionForClass();
    const auto hadFault = [&](const std::string& name) {
        const LessonRun* run = key.lesson.run(name.empty() ? question.run : name);
        if (name == "previous") run = key.lesson.run(key.lesson.run(question.run)->previous);
        if (!run || run->page == kNone) return false;
        const auto& task = key.lesson.pages[static_cast<std::size_t>(run->page)].task;
        return task && task->kind == LessonTask::Kind::Fault;
    };
    const auto names = namesIn(question.figure);
    if (!names || std::ranges::any_of(*names, hadFault, &FigureName::run)) return {};
    AnswerValues result;
    if (question.kind == Question::Kind::Curve) {
        if (const auto curve = key.curves.find(question.name); curve != key.curves.end())
            result = curve->second;
    } else if (const auto value =
                   figureOf(question.figure, reportsAt(key.lesson, question.run, key.reports))) {
        result = {*value};
    }
    return std::ranges::all_of(result, [](double value) { return std::isfinite(value); }) ? result
                                                                                          : AnswerValues();
}

PredictionGrade gradePrediction(const AnswersFile::Prediction& prediction, const LessonQuestion& question,
                                const AnswerKey& key, std::vector<std::string>& notes) {
    using enum PredictionGrade::Kind;
    if (prediction.answer.empty()) return {};
    const auto note = [&](const std::string& text) {
        notes.push_back("Question \"" + question.name + "\" " + text);
    };
    const RunReports reports = reportsAt(key.lesson, question.run, key.reports);
    const Question offered = question.forClass();
    Question seen = offered;
    seen.options = prediction.options;
    if (!prediction.version.empty() && prediction.version != question.version) {
        note("has been changed since the student answered it.");
        return {Undecided};
    }
    const bool fits =
        seen.options.size() <= Question::kMostOptions && seen.options.empty() != seen.hasOptions();
    if (const std::string why = fits ? whyNoAnswer(seen, prediction.answer) : "its options do not fit";
        !why.empty()) {
        note("has an invalid answer: " + why + '.');
        return {Invalid};
    }
    const AnswerValues answer =
        offered.hasOptions() ? withPresentOptions(prediction, offered) : prediction.answer;
    if (answer.empty()) {
        note("had other options when the student answered it.");
        return {Undecided, writtenWords(answerText(seen, prediction.answer), 1000)};
    }
    const std::string words = quotedText(answerText(offered, answer), reports);
    const AnswerValues result = keyResult(key, question);
    if (result.empty()) {
        note("has no result that a new run can repeat.");
        return {Undecided, words};
    }
    const AnswerVerdict verdict = verdictOn(question, answer, result);
    if (!offered.hasOptions() && prediction.result.size() == result.size() &&
        verdictOn(question, answer, prediction.result).correct != verdict.correct)
        note("is graded against this computer's result, " + answerText(offered, result) +
             ". The file reports " + answerText(offered, prediction.result) +
             ", which would make the prediction " + (verdict.correct ? "wrong." : "correct."));
    if (verdict.correct) return {Correct, words};
    return {Wrong, words, offered.hasOptions() ? words : verdict.mistake, quotedText(verdict.reply, reports)};
}

std::vector<std::string> asksOf(const AnswersFile& answers) {
    std::vector<std::string> asks;
    std::ranges::transform(answers.explanations, std::back_inserter(asks), &AnswersFile::Explanation::ask);
    return asks;
}

std::vector<AskedExplanation> blocksOf(const AnswersFile& answers) {
    std::vector<AskedExplanation> blocks;
    blocks.reserve(answers.explanations.size());
    for (const AnswersFile::Explanation& explanation : answers.explanations)
        blocks.push_back({explanation.name, explanation.ask});
    return blocks;
}

void addExplanations(LessonGrade& grade, const AnswersFile& answers, const AnswersFile& blank) {
    constexpr std::size_t kMaxCellCharacters = 16'000;  // spreadsheets refuse cells of 32,768 UTF-16 units
    grade.explanations.resize(blank.explanations.size());
    const std::vector<int> indices = answers.id.empty()
                                         ? presentIndices(asksOf(answers), asksOf(blank))
                                         : placesOfExplanations(blocksOf(answers), blocksOf(blank));
    bool unplaced = false;
    for (std::size_t i = 0; i < indices.size(); ++i) {
        std::string text = writtenWords(answers.explanations[i].text, kMaxCellCharacters);
        if (text.empty()) continue;
        if (indices[i] == kNone)
            unplaced = true;
        else
            grade.explanations[static_cast<std::size_t>(indices[i])] = std::move(text);
    }
    if (unplaced) grade.notes.emplace_back("The file has an explanation that the lesson no longer asks for.");
}

}  // namespace

std::string writtenWords(std::string_view text, std::size_t maxCharacters) {
    std::string words;
    bool written = false, afterBlank = false;
    while (!text.empty()) {
        const char32_t character = takeCharacter(text);
        const auto code = static_cast<utf8proc_int32_t>(character);
        const std::string_view category = utf8proc_category_string(code);
        if (isControlCharacter(character) || category.starts_with('Z')) {
            afterBlank = !words.empty();
            continue;
        }
        if (std::exchange(afterBlank, false)) words += ' ';
        appendCharacter(words, character);
        const bool invisible = utf8proc_get_property(code)->ignorable != 0;
        written = written || (!invisible && (category.starts_with('L') || category.starts_with('N')));
    }
    return written ? shortened(words, maxCharacters) : std::string();
}

bool isAnswersTo(const AnswersFile& answers, const Lesson& lesson, bool builtIn) {
    if (answers.builtIn != builtIn) return false;
    if (builtIn) return answers.lesson == lesson.name;
    // A file that was made before the lesson got its Id: line has the lesson's name instead.
    if (!lesson.id.empty() && !answers.id.empty() && answers.id != answers.lesson)
        return answers.id == lesson.id;
    if (answers.title == lesson.title) return true;
    const auto isAsked = [&](const auto& prediction) {
        return lesson.question(prediction.question) != nullptr;
    };
    return answers.lesson == lesson.name && std::ranges::all_of(answers.predictions, isAsked);
}

std::size_t LessonGrade::predicted(PredictionGrade::Kind atLeast) const {
    return static_cast<std::size_t>(
        std::ranges::count_if(predictions, [&](const PredictionGrade& one) { return one.kind >= atLeast; }));
}

std::size_t LessonGrade::explained() const {
    return explanations.size() - static_cast<std::size_t>(std::ranges::count(explanations, std::string()));
}

LessonGrade gradeAnswers(const AnswersFile& answers, const AnswerKey& key) {
    const AnswersFile blank = blankAnswers(key.lesson, key.builtIn);
    LessonGrade grade;
    std::size_t found = 0;
    for (const AnswersFile::Prediction& asked : blank.predictions) {
        const auto given =
            std::ranges::find(answers.predictions, asked.question, &AnswersFile::Prediction::question);
        const bool isThere = given != answers.predictions.end();
        found += isThere ? 1 : 0;
        grade.predictions.push_back(gradePrediction(isThere ? *given : asked,
                                                    *key.lesson.question(asked.question), key, grade.notes));
    }
    if (found < std::max(blank.predictions.size(), answers.predictions.size()))
        grade.notes.emplace_back(
            "The file has other questions than the lesson, so it may be from another version.");
    addExplanations(grade, answers, blank);
    return grade;
}

}  // namespace rondo
