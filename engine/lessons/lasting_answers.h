#pragma once

#include <span>
#include <string>
#include <vector>

#include "engine/lessons/lesson.h"

// Which stored answers still belong to a lesson that has been edited. resources/web/export/answers.js follows
// the same rules.

namespace rondo {

/// A hash of the question's kind, range, figure and number of options, and of the runs that answer it.
std::string versionOf(const Lesson& lesson, const LessonQuestion& question);

/// True if the texts differ only in case, punctuation and typing errors. A typing error is one wrong, missing
/// or swapped letter in a word of at least four.
bool isSameText(std::string_view before, std::string_view now);

/// An `explain` block.
struct AskedExplanation {
    std::string name, ask;
    bool operator==(const AskedExplanation&) const = default;
};
/// For each block of an earlier edition, its index in the present one, or kNone. Names decide where both have
/// one.
std::vector<int> placesOfExplanations(std::span<const AskedExplanation> before,
                                      std::span<const AskedExplanation> now);
/// The same for the options of a question.
std::vector<int> placesOfOptions(std::span<const std::string> before, std::span<const std::string> now);

}  // namespace rondo
