#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "engine/base/result.h"

namespace rondo {

/// A file that a page shows: "![The racks](racks.png)", or "![](slides/deck.pdf#page=3)" for a slide.
struct LessonPicture {
    int line = 0;
    std::string file;  ///< relative to the lesson's folder
    std::string description = {};
    int slide = 0;  ///< the page of a PDF, counted from 1; 0 if none is named
};

inline constexpr std::size_t kMaxPictureBytes = 200'000'000;

/// The pictures in a line of Markdown, which has this number in its file.
std::vector<LessonPicture> picturesIn(std::string_view line, int number);
/// True if the line is one picture and nothing else.
bool isPictureLine(std::string_view line);
/// With its line break.
std::string pictureLineOf(const LessonPicture& picture);
/// The length of the "[words](target)" at the start of `text`, or 0.
std::size_t linkLengthAtStart(std::string_view text);

/// The path of a picture. A lesson may come from anyone and is published with its pictures, so this refuses
/// every file outside of `folder`, also behind a symbolic link. The problem is a clause about the file.
Result<std::string> findPicture(const std::string& folder, const LessonPicture& picture);

}  // namespace rondo
