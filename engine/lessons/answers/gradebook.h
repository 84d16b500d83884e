#pragma once

#include <optional>
#include <string>
#include <vector>

#include "engine/lessons/answers/handed_in.h"
#include "engine/lessons/answers/lesson_grade.h"

namespace rondo {

/// A student, or else a file that cannot be graded.
struct GradebookRow {
    std::string student;
    std::vector<std::string> files;
    std::string problem;                             ///< why the file cannot be graded; empty for a student
    std::vector<std::optional<LessonGrade>> grades;  ///< for each key; empty if nothing was handed in
    std::vector<std::string> notes;
    std::vector<std::string> submitters = {};
};

/// The students of studentsOf(), and then the files that cannot be graded. If a student has several files for
/// one lesson, the one that was saved last counts.
std::vector<GradebookRow> gradebookOf(const std::vector<HandedIn>& files, const std::vector<AnswerKey>& keys);

/// The headings, and then the cells of each row.
std::vector<std::vector<std::string>> gradebookCells(const std::vector<GradebookRow>& rows,
                                                     const std::vector<AnswerKey>& keys);

/// A wrong prediction that `students` of the `answered` students share.
struct Misconception {
    std::string lesson, question, ask, prediction, reply;
    std::size_t students = 0, answered = 0;
};
/// The most common first.
std::vector<Misconception> misconceptionsIn(const std::vector<GradebookRow>& rows,
                                            const std::vector<AnswerKey>& keys);

}  // namespace rondo
