#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace rondo {

/// A line of a lesson file.
struct LessonLine {
    int number = 0;
    std::string text;
};

struct ConvertedPages {
    std::vector<LessonLine> lines;  ///< each has the number of the line that it comes from
    std::vector<int> newerBlocks;   ///< the lines that begin a block which format 1 does not have
};
/// Rewrites the pages of a lesson of format 1 in format 2. `lines` begin with the first page's title, and
/// `panels` are the names of the Lab's panels.
ConvertedPages convertPagesOfFormat1(std::span<const LessonLine> lines,
                                     std::span<const std::string_view> panels);

/// The session key of a lesson's progress, and the name of the folder with its runs. A lesson that was
/// rewritten in format 2 has other pages, so it starts afresh and leaves the earlier answers as they are.
std::string progressKeyOf(const std::string& lesson, int format);
std::string runsFolderNameOf(const std::string& lesson, int format);

}  // namespace rondo
