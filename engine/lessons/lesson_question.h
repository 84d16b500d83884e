#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "engine/lessons/question.h"

namespace rondo {

/// A prediction that a run confirms or refutes. The options of an order are listed in the correct order.
struct LessonQuestion : Question {
    /// What the lesson says to an answer. The text may quote numbers (quoted_text.h).
    struct Reply {
        enum class To { Option, Near, Correct, TooLow, TooHigh, Wrong };
        To to = To::Wrong;
        double value = 0;  ///< the index of the option, or the number that the answer is near to
        std::string text;
    };

    int line = 0;
    std::string name;        ///< for the page that shows its outcome
    std::string run;         ///< the current run in its expressions
    bool awaitsRun = false;  ///< that run is made after the question, on its page or a later one
    /// In a lecture, the page before which nothing may show the result, although it is known already.
    std::optional<int> revealedOn;
    int right = 0;  ///< the index in `options` of the correct choice
    /// For a number, the measured value as an expression (figure.h). For a curve, "train_loss" or
    /// "test_accuracy".
    std::string figure;
    std::string theory;  ///< the value that a formula predicts, as an expression; may be empty
    /// How far a correct number, or a curve on average, may be from the result. The default is a twentieth of
    /// the range for a number and a tenth for a curve.
    std::optional<double> within;
    std::vector<Reply> replies;
    /// Changes with what it asks, but not with its words (lasting_answers.h). readLesson() sets it.
    std::string version = {};

    /// The indices of the options in the order in which they are offered. An order is offered alphabetically,
    /// and rotated by one if that would be correct.
    std::vector<std::size_t> offered() const;
    /// The question as students see it: in plain words, and with its options as they are offered.
    Question forClass() const;
    /// The correct answer to forClass(). It is empty for numbers and curves, which the runs answer.
    AnswerValues solutionForClass() const;
};

struct AnswerVerdict {
    bool correct = false;
    std::string reply;    ///< the most specific one that the lesson has; may be empty
    std::string mistake;  ///< of a wrong number or curve: "too low", "too high" or "about 4×"
    bool operator==(const AnswerVerdict&) const = default;
};
/// Compares an answer to forClass() with its solution or measured result. Both must have the same length.
AnswerVerdict verdictOn(const LessonQuestion& question, const AnswerValues& answer,
                        const AnswerValues& result);

/// How far the values of a correct answer may be from the result, on average.
double toleranceOf(const LessonQuestion& question);
/// Where an answer lies: within the tolerance of the result, or else below or above it on average.
enum class AnswerSide { Within, Below, Above };
/// The verdict depends on nothing but the answer's side and its first value.
AnswerVerdict verdictOn(const LessonQuestion& question, AnswerSide side, double firstValue);

/// The result of a curve question, in its unit and at the positions of a sketch. `points` are the run's steps
/// with their values of the question's figure. Empty if there are none.
AnswerValues curveResult(const LessonQuestion& question,
                         const std::vector<std::pair<double, double>>& points);

}  // namespace rondo
