#include "engine/lessons/lecture/typed_text.h"

#include <algorithm>
#include <cctype>
#include <map>
#include <optional>
#include <ranges>
#include <set>
#include <vector>

#include "engine/lessons/lesson_blocks.h"
#include "engine/lessons/lesson_picture.h"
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

bool isWordLetter(char letter) {
    const auto byte = static_cast<unsigned char>(letter);
    return std::isalnum(byte) != 0;
}

/// The web address at the start of `text`, without the punctuation behind it; empty if there is none.
std::string_view addressAtStart(std::string_view text) {
    if (!text.starts_with("https://") && !text.starts_with("http://")) return {};
    std::string_view address = text.substr(0, text.find_first_of(" \t<>\\`{}[]\"*"));
    const auto endsSentence = [&] {
        return std::string_view(".,;:!?_").contains(address.back()) ||
               (address.back() == ')' && std::ranges::count(address, ')') > std::ranges::count(address, '('));
    };
    while (endsSentence()) address.remove_suffix(1);
    return address.ends_with("//") ? std::string_view() : address;
}

/// Typed Markdown that keeps its meaning, around words that are escaped.
struct TypedMarkup {
    std::string_view opening, words, closing;
    std::size_t size() const { return opening.size() + words.size() + closing.size(); }
};

/// Emphasis needs whole words, so that N*S*2 and max_batch_size stay as they are.
std::optional<TypedMarkup> markupAtStart(std::string_view typed, char previous) {
    if (const std::size_t size = linkLengthAtStart(typed); size > 0 && previous != '!' && previous != '[') {
        const std::size_t middle = typed.substr(0, size).rfind("](");
        const std::string_view target = typed.substr(middle + 2, size - middle - 3);
        if (middle > 1 && !typed.substr(1, middle - 1).contains('[') && !target.empty() &&
            addressAtStart(target) == target)
            return TypedMarkup{"[", typed.substr(1, middle - 1), typed.substr(middle, size - middle)};
    }
    if (isWordLetter(previous) || previous == '*' || previous == '_') return std::nullopt;
    constexpr std::size_t kMaxEmphasisBytes = 1000;
    typed = typed.substr(0, kMaxEmphasisBytes);
    for (const std::string_view mark : {"***", "**", "*", "_"}) {
        if (!typed.starts_with(mark)) continue;
        const std::string_view rest = typed.substr(mark.size());
        const std::string_view words = rest.substr(0, rest.find(mark));
        if (words.empty() || words.size() == rest.size()) return std::nullopt;
        const std::string_view after = rest.substr(words.size() + mark.size());
        const auto isSign = [](char letter) { return letter == ' ' || letter == '*' || letter == '_'; };
        const bool endsWord =
            after.empty() || (!isWordLetter(after.front()) && after.front() != '*' && after.front() != '_');
        if (isSign(words.front()) || isSign(words.back()) || !endsWord) return std::nullopt;
        return TypedMarkup{mark, words, mark};
    }
    return std::nullopt;
}

/// Emphasis or a link around words that have been escaped.
bool isTypedMarkup(std::string_view span) {
    const bool isVerbatim = span.starts_with("{{") || span.starts_with("[[") || span.starts_with('`');
    return !isVerbatim && span.find_first_of("\\<") != std::string_view::npos;
}

/// Removes the backslashes, and adds the spans that have a meaning to `live`.
std::string unescaped(std::string_view source, Syntax syntax, LiveSpans& live) {
    std::string typed;
    while (!source.empty()) {
        std::size_t size = escapedAtStart(source, syntax);
        const std::string_view span = spanAtStart(source, syntax);
        const std::string_view address = source.starts_with('<') ? addressAtStart(source.substr(1)) : "";
        if (size > 0) {
            source.remove_prefix(1);
        } else if (syntax == Syntax::Markdown && !address.empty() &&
                   source.substr(1 + address.size()).starts_with('>')) {
            typed += address;
            source.remove_prefix(address.size() + 2);
            continue;
        } else if (!span.empty() && !isTypedMarkup(span)) {
            size = live.emplace(span).first->size();
        }
        size = std::max<std::size_t>(size, 1);
        typed += source.substr(0, size);
        source.remove_prefix(size);
    }
    return typed;
}

std::string escaped(std::string_view typed, Syntax syntax, const LiveSpans& live) {
    constexpr std::string_view kMarkdownSigns = "\\`*_{}[]<>#|~&";
    std::string source;
    for (const std::string_view whole = typed; !typed.empty();) {
        std::size_t size = 1;
        const char previous = typed.size() == whole.size() ? ' ' : whole[whole.size() - typed.size() - 1];
        const auto markup = syntax == Syntax::Markdown ? markupAtStart(typed, previous) : std::nullopt;
        const std::string_view address = syntax == Syntax::Markdown ? addressAtStart(typed) : "";
        if (const std::string_view span = spanAtStart(typed, syntax);
            live.contains(span) && !(markup && markup->size() > span.size())) {
            size = span.size();
        } else if (markup) {
            source.append(markup->opening)
                .append(escaped(markup->words, syntax, live))
                .append(markup->closing);
            typed.remove_prefix(markup->size());
            continue;
        } else if (!address.empty()) {
            source.append("<").append(address).append(">");
            typed.remove_prefix(address.size());
            continue;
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

bool isIndented(std::string_view line) {
    return line.starts_with("  ") || line.starts_with('\t');
}

/// Markdown reflows a paragraph, except after a backslash and before an item of a list or table.
std::string paragraphAsTyped(const Paragraph& source, LiveSpans& live) {
    std::string typed;
    bool breaks = false;
    for (const std::string_view whole : source) {
        std::string_view line = trimmed(whole);
        const std::string_view mark = listMarkOf(line);
        if (!typed.empty()) typed += breaks || !mark.empty() || line.starts_with('|') ? '\n' : ' ';
        if (!typed.empty() && !mark.empty() && isIndented(whole)) typed += "  ";
        const std::size_t backslashes = line.size() - (line.find_last_not_of('\\') + 1);
        breaks = backslashes % 2 == 1 && whole.data() != source.back().data();
        if (breaks) line.remove_suffix(1);
        typed.append(mark).append(unescaped(line.substr(mark.size()), Syntax::Markdown, live));
    }
    return typed;
}

/// Follows the lines of a text. A number begins an item only if the list would show that number, so "2024. A
/// good year" is a sentence.
class TypedList {
  public:
    /// The mark of the item that this line begins, with its indentation; empty for any other line.
    std::string markOf(std::string_view line, bool isNested) {
        const std::string mark(listMarkOf(line));
        const bool isBullet = mark.size() == 2;
        if (isBullet && isNested && isOpen_) return "    " + mark;
        const bool counts = mark == "1. " || mark == std::to_string(number_ + 1) + ". ";
        number_ = counts ? number_ + 1 : 0;
        isOpen_ = isBullet || counts;
        return isOpen_ ? mark : std::string();
    }

  private:
    bool isOpen_ = false;
    int number_ = 0;
};

std::string paragraphSource(const Paragraph& typed, const LiveSpans& live, TypedList& list) {
    std::string source;
    bool followsItem = false;
    for (const std::string_view whole : typed) {
        const std::string line = asOneLine(whole);
        if (line.empty()) continue;
        const std::string mark = list.markOf(line, isIndented(whole) && !source.empty());
        const std::string_view breakBefore = followsItem ? "\n\n" : "\\\n";
        if (!source.empty()) source += mark.empty() ? breakBefore : "\n";
        const std::string_view words =
            std::string_view(line).substr(mark.empty() ? 0 : listMarkOf(line).size());
        source += mark + withOrdinaryStart(escaped(trimmed(words), Syntax::Markdown, live));
        followsItem = !mark.empty();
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
    TypedList list;
    for (const Paragraph& paragraph : paragraphsOf(typed)) {
        std::string next = paragraphSource(paragraph, live, list);
        if (const auto kept = unchanged.find(joinedLines(paragraph)); kept != unchanged.end())
            next = kept->second;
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
