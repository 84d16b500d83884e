#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace rondo {

/// The lines of one page of a lesson's file. An edit changes only the parts that it names.
class PageSource {
  public:
    explicit PageSource(std::string_view title) { setTitle(title); }

    void setTitle(std::string_view source);
    void setText(std::string_view source);
    void setOutcomes(const std::vector<std::string>& questions);
    /// These two concern only pictures that have a line to themselves.
    void addPicture(std::string line);
    void removePictures();

    /// Replaces the first block of this kind and name, or else appends `lines` as a new one. Without a name,
    /// any block of the kind matches. `lines` have their fences.
    void setBlock(std::string_view kind, std::string_view name, std::string lines);
    void addBlock(std::string lines);
    void removeBlocks(std::string_view kind, std::string_view name = {});
    void endWithEmptyLine() { parts_.push_back({Part::Kind::Text, "\n"}); }
    /// Replaces the lines of a block that begin with one of `keys`, such as "at:", by `lines`.
    void setLines(std::string_view kind, std::string_view name, std::initializer_list<std::string_view> keys,
                  std::string_view lines);

  private:
    friend struct LessonSource;
    struct Part {
        enum class Kind { Title, Text, Key, Block } kind = Kind::Text;
        std::string lines;  ///< each ends with a line break
    };
    std::vector<Part>::iterator findBlock(std::string_view kind, std::string_view name);

    std::vector<Part> parts_{{Part::Kind::Title, {}}};
};

/// The text of a lesson that parseLesson() accepts, cut into its pages. text() gives the same bytes back.
struct LessonSource {
    std::string head;
    std::vector<PageSource> pages;

    static LessonSource of(std::string_view text);
    std::string text() const;
    void useNewestFormat();
};

/// "```kind name", the lines, and the closing fence.
std::string fencedBlock(std::string_view opening, std::string_view lines);

}  // namespace rondo
