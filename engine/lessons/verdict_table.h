#pragma once

#include <vector>

#include "engine/lessons/lesson_question.h"

namespace rondo {

/// The verdict on all answers whose first value is at most `upTo` and above that of the previous range.
struct VerdictRange {
    double upTo = 0;
    AnswerVerdict verdict;
};

// These tabulate verdictOn() for a web page, which then only looks an answer up. The bounds are exact.

/// For a choice or a number.
std::vector<VerdictRange> verdictTable(const LessonQuestion& question, double result);
/// For the orders or curves that lie on one side of the result.
std::vector<VerdictRange> verdictTable(const LessonQuestion& question, AnswerSide side);

}  // namespace rondo
