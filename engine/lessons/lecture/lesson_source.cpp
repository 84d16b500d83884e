#include "engine/lessons/lecture/lesson_source.h"

#include <algorithm>
#include <ranges>

#include "engine/lessons/lesson_blocks.h"
#include "engine/lessons/trimmed.h"

namespace rondo {

namespace {

/// Each with its line break.
std::vector<std::string> sourceLinesOf(std::string_view text) {
    std::vector<std::string> lines;
    while (!text.empty()) {
        const std::string_view line = text.substr(0, text.find('\n'));
        lines.push_back(std::string(line) + '\n');
        text.remove_prefix(std::min(line.size() + 1, text.size()));
    }
    return lines;
}

/// The first line as the reader of lessons sees it.
std::string firstLineAsRead(const std::string& lines) {
    return withPlainBlanks(lines.substr(0, lines.find('\n')));
}

}  // namespace

std::string fencedBlock(std::string_view opening, std::string_view lines) {
    return "```" + std::string(opening) + '\n' + std::string(lines) + "```\n";
}

void PageSource::setTitle(std::string_view source) {
    parts_.front().lines = "## " + std::string(source) + '\n';
}

void PageSource::setText(std::string_view source) {
    const auto isWords = [](const Part& part) {
        return part.kind == Part::Kind::Text && !trimmed(firstLineAsRead(part.lines)).empty();
    };
    auto first = std::ranges::find_if(parts_, isWords);
    const auto last = std::ranges::find_last_if(parts_, isWords).begin();
    if (first == parts_.end())
        first = std::find_if(parts_.begin() + 1, parts_.end(),
                             [](const Part& part) { return part.kind != Part::Kind::Key; });
    const auto place = first - parts_.begin();
    if (last != parts_.end())
        parts_.erase(
            std::remove_if(first, last + 1, [](const Part& part) { return part.kind == Part::Kind::Text; }),
            last + 1);
    if (!source.empty())
        parts_.insert(parts_.begin() + place, {Part::Kind::Text, std::string(source) + '\n'});
}

void PageSource::setOutcomes(const std::vector<std::string>& questions) {
    std::erase_if(parts_, [](const Part& part) {
        return part.kind == Part::Kind::Key && part.lines.starts_with("Outcome:");
    });
    if (!questions.empty())
        parts_.insert(parts_.begin() + 1, {Part::Kind::Key, "Outcome: " + listed(questions) + '\n'});
}

void PageSource::addPicture(std::string line) {
    const auto last = std::ranges::find_last_if(
        parts_, [](const Part& part) { return isPictureLine(firstLineAsRead(part.lines)); });
    parts_.insert((last.empty() ? parts_.begin() : last.begin()) + 1, {Part::Kind::Key, std::move(line)});
}

void PageSource::removePictures() {
    std::erase_if(parts_, [](const Part& part) { return isPictureLine(firstLineAsRead(part.lines)); });
}

std::vector<PageSource::Part>::iterator PageSource::findBlock(std::string_view kind, std::string_view name) {
    return std::ranges::find_if(parts_, [&](const Part& part) {
        if (part.kind != Part::Kind::Block) return false;
        const std::string opening(trimmed(firstLineAsRead(part.lines).substr(3)));
        const std::string own = opening.substr(0, opening.find(' '));
        return own == kind && (name.empty() || trimmed(opening.substr(own.size())) == name);
    });
}

void PageSource::setBlock(std::string_view kind, std::string_view name, std::string lines) {
    const auto block = findBlock(kind, name);
    if (block == parts_.end()) return addBlock(std::move(lines));
    block->lines = std::move(lines);
}

/// The empty line that ends a page stays at its end.
void PageSource::addBlock(std::string lines) {
    const bool endsEmpty = parts_.size() > 2 && parts_.back().lines == "\n";
    parts_.insert(parts_.end() - (endsEmpty ? 1 : 0), {Part::Kind::Block, std::move(lines)});
}

void PageSource::removeBlocks(std::string_view kind, std::string_view name) {
    for (auto block = findBlock(kind, name); block != parts_.end(); block = findBlock(kind, name))
        parts_.erase(block);
}

void PageSource::setLines(std::string_view kind, std::string_view name,
                          std::initializer_list<std::string_view> keys, std::string_view lines) {
    const auto block = findBlock(kind, name);
    if (block == parts_.end()) return;
    std::vector<std::string> kept = sourceLinesOf(block->lines);
    std::erase_if(kept, [&](const std::string& line) {
        const std::string read(trimmed(firstLineAsRead(line)));
        return std::ranges::any_of(keys, [&](std::string_view key) { return read.starts_with(key); });
    });
    kept.insert(kept.end() - 1, std::string(lines));
    block->lines = kept | std::views::join | std::ranges::to<std::string>();
}

LessonSource LessonSource::of(std::string_view text) {
    using Kind = PageSource::Part::Kind;
    LessonSource source;
    bool inBlock = false;
    for (std::string& line : sourceLinesOf(text)) {
        const std::string read = firstLineAsRead(line);
        if (!inBlock && read.starts_with("## ")) {
            source.pages.emplace_back("").parts_.front().lines = std::move(line);
        } else if (source.pages.empty()) {
            source.head += line;
        } else if (inBlock) {
            source.pages.back().parts_.back().lines += line;
            inBlock = !read.starts_with("```");
        } else {
            inBlock = read.starts_with("```");
            const bool isKey = read.starts_with("Outcome: ") || read.starts_with("Paper: ") ||
                               read.starts_with("Show: ") || isPictureLine(read);
            const Kind outsideBlock = isKey ? Kind::Key : Kind::Text;
            source.pages.back().parts_.push_back({inBlock ? Kind::Block : outsideBlock, std::move(line)});
        }
    }
    return source;
}

std::string LessonSource::text() const {
    std::string all = head;
    for (const PageSource& page : pages)
        for (const PageSource::Part& part : page.parts_) all += part.lines;
    return all;
}

void LessonSource::useNewestFormat() {
    std::vector<std::string> lines = sourceLinesOf(head);
    for (std::string& line : lines)
        if (line.starts_with("Format:")) line = "Format: " + std::to_string(kLessonFormat) + '\n';
    head = lines | std::views::join | std::ranges::to<std::string>();
}

}  // namespace rondo
