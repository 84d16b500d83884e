#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "engine/lessons/lesson.h"

namespace rondo {

/// What a student hands in after a lesson, from the window or from an exported page.
/// resources/manual/course-in-a-browser.md describes the format. It has no verdicts, since it is untrusted.
struct AnswersFile {
    struct Prediction {
        std::string question;              ///< its name
        std::vector<std::string> options;  ///< as they were offered, without their numbers filled in
        AnswerValues answer;               ///< empty if there is none
        AnswerValues result;  ///< the measured number or curve that the student saw; may be empty
        std::string version = {};  ///< of the question
    };
    struct Explanation {
        std::string ask, text;
        std::string name = {};
    };

    std::string lesson, title;
    bool builtIn = false;  ///< a teacher's own lesson may have the name of a built-in one
    std::string student;
    std::string saved;  ///< ISO 8601 in UTC
    std::vector<Prediction> predictions;
    std::vector<Explanation> explanations;
    /// The lesson's id, or else its name. Files without one have no versions and names either.
    std::string id = {};
};

inline constexpr int kAnswersVersion = 1;
inline constexpr std::size_t kMaxAnswersBytes = 1'000'000, kMaxStudentCharacters = 100;

/// True if the lesson's file is in the folder `lessons` of `resources`.
bool isBuiltInLesson(const std::string& file, const std::string& resources);

/// An entry without an answer for each question and each `explain` block, in the lesson's order.
AnswersFile blankAnswers(const Lesson& lesson, bool builtIn);

std::string answersText(const AnswersFile& answers);
/// Takes a file's bytes in any encoding that textFrom() knows. The problem does not name the file.
Result<AnswersFile> parseAnswers(std::string bytes);
/// The same with one result for each lesson, if several were pasted into one text.
std::vector<Result<AnswersFile>> parseAllAnswers(const std::string& bytes);

}  // namespace rondo
