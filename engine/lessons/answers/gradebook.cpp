#include "engine/lessons/answers/gradebook.h"

#include <algorithm>
#include <map>
#include <set>

#include "engine/base/plain_words.h"
#include "engine/base/text_columns.h"
#include "engine/lessons/answers/students.h"
#include "engine/lessons/lesson_check.h"
#include "engine/lessons/quoted_text.h"

namespace rondo {

namespace {

/// keys.size() if the file belongs to none. Among lessons with the same title, the name decides.
std::size_t keyIndexFor(const AnswersFile& answers, const std::vector<AnswerKey>& keys) {
    std::size_t found = keys.size();
    for (std::size_t i = 0; i < keys.size(); ++i)
        if (isAnswersTo(answers, keys[i].lesson, keys[i].builtIn) &&
            (found == keys.size() || keys[i].lesson.name == answers.lesson))
            found = i;
    return found;
}

std::string foreignLessonText(const AnswersFile& answers) {
    const std::string student = writtenWords(answers.student, kMaxStudentCharacters);
    return "it has the answers" + (student.empty() ? "" : " of " + student) + " to another lesson, \"" +
           writtenWords(answers.title, 100) + '"' +
           (answers.builtIn ? "" : "; to grade them, name that lesson's file with --lesson");
}

LessonGrade gradeLatest(std::vector<const HandedIn*> files, const AnswerKey& key, GradebookRow& row) {
    std::ranges::stable_sort(
        files, {}, [](const HandedIn* one) -> const auto& { return one->answers->saved; });
    LessonGrade grade = gradeAnswers(*files.back()->answers, key);
    const auto differs = [&](const HandedIn* one) {
        const LessonGrade other = gradeAnswers(*one->answers, key);
        return other.predictions != grade.predictions || other.explanations != grade.explanations;
    };
    if (std::any_of(files.begin(), files.end() - 1, differs))
        grade.notes.push_back(
            std::to_string(files.size()) + " files with this name have different answers. " +
            shownPath(*files.back()) + " was saved last and is graded" +
            (files.back()->submitter ? "." : "; check whether two students share the name."));
    for (const HandedIn* one : files) row.files.push_back(shownPath(*one));
    for (const std::string& note : grade.notes) row.notes.push_back(key.lesson.name + ": " + note);
    return grade;
}

GradebookRow studentRow(const StudentFiles& student, const std::vector<AnswerKey>& keys) {
    GradebookRow row{.student = student.name, .notes = student.notes, .submitters = student.submitters};
    row.grades.resize(keys.size());
    std::map<std::size_t, std::vector<const HandedIn*>> byLesson;
    for (const auto& [file, lesson] : student.files) byLesson[lesson].push_back(file);
    for (const auto& [lesson, files] : byLesson) row.grades[lesson] = gradeLatest(files, keys[lesson], row);
    return row;
}

std::string joinedCell(const std::vector<std::string>& parts, const char* separator) {
    std::string all;
    for (const std::string& part : parts) all += (all.empty() ? "" : separator) + part;
    return shortened(all, 16'000);
}

std::vector<std::string> lessonHeadings(const AnswerKey& key) {
    const AnswersFile blank = blankAnswers(key.lesson, key.builtIn);
    const std::string prefix = key.lesson.name + '.';
    std::vector<std::string> headings{prefix + "status", prefix + "correct"};
    for (const AnswersFile::Prediction& prediction : blank.predictions)
        headings.insert(headings.end(), {prefix + prediction.question + ".answer",
                                         prefix + prediction.question + ".verdict"});
    for (std::size_t i = 1; i <= blank.explanations.size(); ++i)
        headings.push_back(prefix + "explanation_" + std::to_string(i));
    return headings;
}

std::vector<std::string> lessonCells(const LessonGrade& grade) {
    std::vector<std::string> cells{grade.complete() ? "complete" : "incomplete",
                                   std::to_string(grade.predicted(PredictionGrade::Kind::Correct))};
    for (const PredictionGrade& prediction : grade.predictions)
        cells.insert(cells.end(), {prediction.answer, std::string(nameOf(prediction.kind))});
    cells.insert(cells.end(), grade.explanations.begin(), grade.explanations.end());
    return cells;
}

std::vector<std::string> totalCells(const GradebookRow& row) {
    if (!row.problem.empty()) return {"", "", "", ""};
    std::size_t complete = 0, predicted = 0, correct = 0, explained = 0;
    for (const std::optional<LessonGrade>& grade : row.grades) {
        if (!grade) continue;
        complete += grade->complete() ? 1 : 0;
        predicted += grade->predicted();
        correct += grade->predicted(PredictionGrade::Kind::Correct);
        explained += grade->explained();
    }
    return {std::to_string(complete), std::to_string(predicted), std::to_string(correct),
            std::to_string(explained)};
}

}  // namespace

std::vector<GradebookRow> gradebookOf(const std::vector<HandedIn>& files,
                                      const std::vector<AnswerKey>& keys) {
    std::vector<LessonFile> gradable;
    std::vector<const HandedIn*> others;
    std::set<Submitter> named;
    for (const HandedIn& one : files) {
        const std::size_t key = one.answers ? keyIndexFor(*one.answers, keys) : keys.size();
        key < keys.size() ? gradable.push_back({&one, key}) : others.push_back(&one);
        if (key < keys.size() && one.submitter) named.insert(*one.submitter);
    }
    std::vector<GradebookRow> rows;
    for (const StudentFiles& student : studentsOf(gradable)) rows.push_back(studentRow(student, keys));
    for (const HandedIn* one : others) {
        const std::string why = one->answers ? foreignLessonText(*one->answers) : one->answers.error();
        GradebookRow& row =
            rows.emplace_back(GradebookRow{.files = {shownPath(*one)}, .problem = plainWords(why, 1000)});
        if (!one->submitter) continue;
        row.submitters = {plainWords(one->submitter->label(), 1000)};
        if (named.insert(*one->submitter).second)
            row.student = writtenWords(one->submitter->name, kMaxStudentCharacters);
    }
    return rows;
}

std::vector<std::vector<std::string>> gradebookCells(const std::vector<GradebookRow>& rows,
                                                     const std::vector<AnswerKey>& keys) {
    const auto append = [](std::vector<std::string>& cells, const std::vector<std::string>& more) {
        cells.insert(cells.end(), more.begin(), more.end());
    };
    std::vector<std::vector<std::string>> table{{"student", "lessons_complete", "predictions", "correct",
                                                 "explanations", "files", "problem", "notes"}};
    for (const GradebookRow& row : rows) {
        table.push_back({row.student});
        append(table.back(), totalCells(row));
        append(table.back(), {joinedCell(row.files, " | "), row.problem, joinedCell(row.notes, " ")});
    }
    for (std::size_t key = 0; key < keys.size(); ++key) {
        append(table.front(), lessonHeadings(keys[key]));
        for (std::size_t i = 0; i < rows.size(); ++i) {
            const auto& grades = rows[i].grades;
            if (!grades.empty())
                append(table[i + 1],
                       grades[key] ? lessonCells(*grades[key]) : std::vector<std::string>{"missing"});
            table[i + 1].resize(table.front().size());
        }
    }
    table.front().emplace_back("submitter");
    for (std::size_t i = 0; i < rows.size(); ++i)
        table[i + 1].push_back(joinedCell(rows[i].submitters, " | "));
    return table;
}

std::vector<Misconception> misconceptionsIn(const std::vector<GradebookRow>& rows,
                                            const std::vector<AnswerKey>& keys) {
    std::vector<Misconception> all;
    for (std::size_t key = 0; key < keys.size(); ++key) {
        const Lesson& lesson = keys[key].lesson;
        const AnswersFile blank = blankAnswers(lesson, keys[key].builtIn);
        for (std::size_t i = 0; i < blank.predictions.size(); ++i) {
            std::map<std::pair<std::string, std::string>, std::size_t> mistakes;  // with their replies
            std::size_t answered = 0;
            for (const GradebookRow& row : rows) {
                if (row.grades.empty() || !row.grades[key]) continue;
                const PredictionGrade& grade = row.grades[key]->predictions[i];
                answered += grade.kind >= PredictionGrade::Kind::Wrong ? 1 : 0;
                if (grade.kind == PredictionGrade::Kind::Wrong) ++mistakes[{grade.mistake, grade.reply}];
            }
            const LessonQuestion& question = *lesson.question(blank.predictions[i].question);
            const std::string ask =
                quotedText(question.ask, reportsAt(lesson, question.run, keys[key].reports));
            for (const auto& [mistake, students] : mistakes)
                all.push_back(
                    {lesson.name, question.name, ask, mistake.first, mistake.second, students, answered});
        }
    }
    std::ranges::stable_sort(all, std::greater(), &Misconception::students);
    return all;
}

}  // namespace rondo
