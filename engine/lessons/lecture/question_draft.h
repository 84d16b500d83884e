#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "engine/lessons/lesson.h"

namespace rondo {

/// The title with which the page of a new question begins.
inline constexpr std::string_view kQuestionTitle = "Vote";

/// A question as a lecturer enters it. Its texts are as typed.
struct QuestionDraft {
    std::string ask;
    std::vector<std::string> options = {};  ///< none for a number
    int right = kNone;
    std::string figure = {}, unit = {};  ///< of a number, whose range begins at 0
    double high = 0;
    int revealedOn = kNone;  ///< a page of the lecture before the edit
};

/// Answers are stored by this name, so it is not that of a deleted question with another meaning either.
std::string newNameFor(const QuestionDraft& question, const Lesson& lesson);
std::string questionBlock(const std::string& name, const QuestionDraft& question);

}  // namespace rondo
