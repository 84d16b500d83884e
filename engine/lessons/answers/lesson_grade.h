#pragma once

#include <map>
#include <string>
#include <vector>

#include "engine/lessons/answers/answers_file.h"

namespace rondo {

/// A lesson with the results of the grader's own runs.
struct AnswerKey {
    Lesson lesson;
    bool builtIn = false;
    RunReports reports;
    std::map<std::string, AnswerValues> curves;  ///< the results of the curve questions, by their names
};

/// True if the file was made for this lesson. A teacher's own lesson may have been renamed.
bool isAnswersTo(const AnswersFile& answers, const Lesson& lesson, bool builtIn);

struct PredictionGrade {
    /// Undecided: there is an answer, but nothing to compare it with. Invalid: it does not fit the question.
    enum class Kind { Missing, Invalid, Undecided, Wrong, Correct };
    friend constexpr auto namesOf(Kind) {
        return nameList("missing", "invalid", "undecided", "wrong", "correct");
    }
    Kind kind = Kind::Missing;
    std::string answer;          ///< in words
    std::string mistake, reply;  ///< of a wrong answer; the same mistake has the same words for every student
    bool operator==(const PredictionGrade&) const = default;
};

/// One student's work on one lesson. The lists follow the lesson's order, as in blankAnswers().
struct LessonGrade {
    std::vector<PredictionGrade> predictions;
    std::vector<std::string> explanations;  ///< on one line each; empty if nothing was written
    std::vector<std::string> notes;         ///< sentences about what the teacher should check

    /// The number of predictions of at least this kind.
    std::size_t predicted(PredictionGrade::Kind atLeast = PredictionGrade::Kind::Undecided) const;
    std::size_t explained() const;
    /// Every question has a prediction, right or wrong, and no explanation is empty.
    bool complete() const { return predicted() == predictions.size() && explained() == explanations.size(); }
};

/// Only the answers are taken from the file. All verdicts come from the key.
LessonGrade gradeAnswers(const AnswersFile& answers, const AnswerKey& key);

/// Untrusted text on one line, without control characters or repeated blanks. Empty if it has no letter or
/// digit.
std::string writtenWords(std::string_view text, std::size_t maxCharacters);

}  // namespace rondo
