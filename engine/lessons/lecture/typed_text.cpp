#include "engine/lessons/lecture/typed_text.h"

#include <algorithm>
#include <cctype>
#include <map>
#include <ranges>
#include <set>
#include <vector>

#include "engine/lessons/lesson_blocks.h"
#include "engine/lessons/trimmed.h"

namespace rondo {

namespace {

enum class Syntax { Line, Markdown };
using LiveSpans = std::set<std::string, std::less<>>;

/// The quote, term, emphasis, code or link at the start of `text`; empty if there is none.
std::string_view spanAtStart(std::string_view text, Syntax syntax) {
    using Delimiters = std::pair<std::string_view, std::string_view>;
    static constexpr Delimiters kSpans[]{{"{{", "}}"}, {"[[", "]]"}, {"**", "**"}, {"*", "*"},
                                         {"_", "_"},   {"`", "`"},   {"[", ")"}};
    constexpr std::size_t kMaxSpanBytes = 1000;
    text = text.substr(0, kMaxSpanBytes);
    for (const auto& [open, close] :
         kSpans | std::views::take(syntax == Syntax::Line ? 2 : std::ssize(kSpans))) {
        const std::size_t end = text.starts_with(open) ? text.find(close, open.size() + 1) : text.npos;
        if (end == text.npos) continue;
        const std::string_view span = text.substr(0, end + close.size());
        if (open != "[" || span.contains("](")) return span;
    }
    return {};
}

/// How many characters a backslash at the start of `text` makes ordinary.
std::size_t escapedAtStart(std::string_view text, Syntax syntax) {
    if (text.starts_with("\\{{") || text.starts_with("\\[[")) return 2;
    const bool escapes = syntax == Syntax::Markdown && text.size() > 1 && text[0] == '\\' &&
                         std::ispunct(static_cast<unsigned char>(text[1])) != 0;
    return escapes ? 1 : 0;
}

/// Removes the backslashes, and adds the spans that have a meaning to `live`.
std::string unescaped(std::string_view source, Syntax syntax, LiveSpans& live) {
    std::string typed;
    while (!source.empty()) {
        std::size_t size = escapedAtStart(source, syntax);
        if (size > 0)
            source.remove_prefix(1);
        else if (const std::string_view span = spanAtStart(source, syntax); !span.empty())
            size = live.emplace(span).first->size();
        size = std::max<std::size_t>(size, 1);
        typed += source.substr(0, size);
        source.remove_prefix(size);
    }
    return typed;
}

std::string escaped(std::string_view typed, Syntax syntax, const LiveSpans& live) {
    constexpr std::string_view kMarkdownSigns = "\\`*_{}[]<>#|~&";
    std::string source;
    while (!typed.empty()) {
        std::size_t size = 1;
        if (const std::string_view span = spanAtStart(typed, syntax); live.contains(span)) {
            size = span.size();
        } else if (syntax == Syntax::Markdown) {
            if (kMarkdownSigns.contains(typed.front())) source += '\\';
        } else if (typed.starts_with("{{") || typed.starts_with("[[")) {
            source += '\\';
            size = 2;
        }
        source += typed.substr(0, size);
        typed.remove_prefix(size);
    }
    return source;
}

std::string asOneLine(std::string_view typed) {
    std::string line = withPlainBlanks(typed);
    std::ranges::replace_if(
        line, [](unsigned char c) { return std::iscntrl(c) != 0; }, ' ');
    return std::string(trimmed(line));
}

/// The "- ", "* " or "12. " that begins an item of a list; empty for any other line.
std::string_view listMarkOf(std::string_view line) {
    const std::size_t digits = std::min(line.find_first_not_of("0123456789"), line.size());
    const std::string_view rest = line.substr(digits);
    const bool marks = digits > 0 ? rest.starts_with(". ") : rest.starts_with("- ") || rest.starts_with("* ");
    return marks ? line.substr(0, digits + 2) : std::string_view();
}

/// A line could otherwise begin a list, underline a heading, or be one of the page's keys.
std::string withOrdinaryStart(std::string line) {
    const std::size_t sign = line.find_first_not_of("0123456789");
    if (sign != line.npos && std::string_view(sign > 0 ? ".)" : "-+=:").contains(line[sign])) {
        const bool isDecimal = sign > 0 && sign + 1 < line.size() && line[sign + 1] != ' ';
        return isDecimal ? line : line.insert(sign, "\\");
    }
    for (const std::string_view key : {"Outcome:", "Paper:", "Show:"})
        if (line.starts_with(key)) return line.insert(key.size() - 1, "\\");
    return line;
}

using Paragraph = std::vector<std::string_view>;

std::vector<Paragraph> paragraphsOf(std::string_view text) {
    std::vector<Paragraph> paragraphs(1);
    for (const auto line : std::views::split(text, '\n')) {
        if (trimmed(std::string_view(line)).empty())
            paragraphs.emplace_back();
        else
            paragraphs.back().emplace_back(line);
    }
    std::erase_if(paragraphs, [](const Paragraph& one) { return one.empty(); });
    return paragraphs;
}

std::string joinedLines(const Paragraph& lines) {
    return {lines.front().begin(), lines.back().end()};
}

/// Markdown reflows a paragraph, except after a backslash and before an item of a list or table.
std::string paragraphAsTyped(const Paragraph& source, LiveSpans& live) {
    std::string typed;
    bool breaks = false;
    for (const std::string_view whole : source) {
        std::string_view line = trimmed(whole);
        const std::string_view mark = listMarkOf(line);
        if (!mark.empty()) live.emplace("list");
        if (!typed.empty()) typed += breaks || !mark.empty() || line.starts_with('|') ? '\n' : ' ';
        const std::size_t backslashes = line.size() - (line.find_last_not_of('\\') + 1);
        breaks = backslashes % 2 == 1 && whole.data() != source.back().data();
        if (breaks) line.remove_suffix(1);
        typed.append(mark).append(unescaped(line.substr(mark.size()), Syntax::Markdown, live));
    }
    return typed;
}

std::string paragraphSource(const Paragraph& typed, const LiveSpans& live) {
    std::string source;
    for (const std::string_view whole : typed) {
        const std::string line = asOneLine(whole);
        if (line.empty()) continue;
        const std::string mark(live.contains("list") ? listMarkOf(line) : "");
        if (!source.empty()) source += mark.empty() ? "\\\n" : "\n";
        source += mark + withOrdinaryStart(escaped(line.substr(mark.size()), Syntax::Markdown, live));
    }
    return source;
}

}  // namespace

std::string lineSource(std::string_view typed, std::string_view before) {
    LiveSpans live;
    unescaped(before, Syntax::Line, live);
    return escaped(asOneLine(typed), Syntax::Line, live);
}

std::string lineAsTyped(std::string_view source) {
    LiveSpans live;
    return unescaped(source, Syntax::Line, live);
}

std::string textSource(std::string_view typed, std::string_view before) {
    LiveSpans live;
    std::map<std::string, std::string> unchanged;
    for (const Paragraph& paragraph : paragraphsOf(before))
        unchanged.emplace(paragraphAsTyped(paragraph, live), joinedLines(paragraph));
    std::string source;
    for (const Paragraph& paragraph : paragraphsOf(typed)) {
        const auto kept = unchanged.find(joinedLines(paragraph));
        const std::string next = kept == unchanged.end() ? paragraphSource(paragraph, live) : kept->second;
        source += (source.empty() || next.empty() ? "" : "\n\n") + next;
    }
    return source;
}

std::string textAsTyped(std::string_view source) {
    LiveSpans live;
    std::string typed;
    for (const Paragraph& paragraph : paragraphsOf(source))
        typed += (typed.empty() ? "" : "\n\n") + paragraphAsTyped(paragraph, live);
    return typed;
}

}  // namespace rondo
