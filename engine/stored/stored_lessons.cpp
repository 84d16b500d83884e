#include "engine/stored/stored_lessons.h"

#include <algorithm>
#include <boost/algorithm/string/replace.hpp>
#include <boost/algorithm/string/trim.hpp>

namespace rondo {

namespace {

using LessonLines = std::span<const LessonLine>;

bool isLessonFence(const LessonLine& line) {
    return line.text.starts_with("```");
}

/// The kind of a block, or the key of a line in it.
std::string firstWordOf(const std::string& text) {
    const std::string words = boost::trim_copy(text);
    return words.substr(0, words.find_first_of(" :"));
}

/// Format 1 has no quotes or links, so its brackets are ordinary text.
LessonLine withPlainBrackets(LessonLine line) {
    boost::replace_all(line.text, "{{", "\\{{");
    boost::replace_all(line.text, "[[", "\\[[");
    return line;
}

class PageConverter {
  public:
    explicit PageConverter(std::span<const std::string_view> panels) : panels_(panels) {}

    ConvertedPages convert(LessonLines rest) {
        while (!rest.empty()) {
            if (!isLessonFence(rest.front())) {
                takeText(rest.front());
                rest = rest.subspan(1);
                continue;
            }
            const auto closing = std::find_if(rest.begin() + 1, rest.end(), isLessonFence);
            const auto end = closing == rest.end() ? closing : closing + 1;
            takeBlock({rest.begin(), end});
            rest = {end, rest.end()};
        }
        endPage();
        return std::move(converted_);
    }

  private:
    void takeText(const LessonLine& line) {
        constexpr std::string_view kShow = "Show: ";
        if (line.text.starts_with("## ")) {
            endPage();
            converted_.lines.push_back(withPlainBrackets(line));
            pageLine_ = line.number;
        } else if (line.text.starts_with(kShow)) {
            show_ = boost::trim_copy(line.text.substr(kShow.size()));
        } else if (line.text.starts_with("Paper: ")) {
            body_.push_back(withPlainBrackets({line.number, ' ' + line.text}));
        } else {
            body_.push_back(line.text.starts_with("Outcome: ") ? line : withPlainBrackets(line));
        }
    }

    void takeBlock(LessonLines block) {
        const std::string kind = firstWordOf(block.front().text.substr(3));
        if (kind == "view" || kind == "control" || kind == "code" || kind == "takeaways")
            return converted_.newerBlocks.push_back(block.front().number);
        if (kind == "open") {  // runs have no names, and the last block of a page counts
            opened_.assign(block.begin(), block.end());
            opened_.front().text = "```open";
            return;
        }
        for (const LessonLine& line : block) {
            const std::string key = firstWordOf(line.text);
            const bool isText =
                key == "ask" || key == "choice" || key == "right" || key == "then" || key == "reply";
            body_.push_back(isText ? withPlainBrackets(line) : line);
        }
    }

    /// A page keeps the panel that was shown before it, unless it opens other settings. A setting is shown
    /// on one page only.
    void endPage() {
        if (pageLine_ == 0) return;
        const bool keepsPanel = opened_.empty() && std::ranges::count(panels_, shown_) > 0;
        if (!show_.empty())
            shown_ = show_;
        else if (!keepsPanel)
            shown_ = "topology";
        converted_.lines.push_back({pageLine_, "Show: " + shown_});
        for (const std::vector<LessonLine>* part : {&body_, &opened_})
            converted_.lines.insert(converted_.lines.end(), part->begin(), part->end());
        body_.clear();
        opened_.clear();
        show_.clear();
    }

    std::span<const std::string_view> panels_;
    ConvertedPages converted_;
    std::string shown_;  ///< by the latest finished page
    // Of the current page.
    int pageLine_ = 0;
    std::string show_;
    std::vector<LessonLine> body_, opened_;
};

}  // namespace

ConvertedPages convertPagesOfFormat1(LessonLines lines, std::span<const std::string_view> panels) {
    return PageConverter(panels).convert(lines);
}

std::string progressKeyOf(const std::string& lesson, int format) {
    return (format == 1 ? "lessons/" : "course/") + lesson;
}

std::string runsFolderNameOf(const std::string& lesson, int format) {
    return (format == 1 ? "lesson-" : "course-") + lesson;
}

}  // namespace rondo
