#include "engine/lessons/quoted_text.h"

#include <algorithm>
#include <cctype>
#include <cmath>

#include "engine/lessons/trimmed.h"

namespace rondo {

namespace {

/// A stretch of text, a quote or a term. A mark has the form "first | second".
struct TextPiece {
    enum class Kind { Text, Quote, Term, Unclosed } kind = Kind::Text;
    std::string_view first, second;
    std::string_view shown() const { return second.empty() ? first : second; }
};

bool startsMark(std::string_view text) {
    return text.starts_with("{{") || text.starts_with("[[");
}

TextPiece takePiece(std::string_view& text) {
    using Kind = TextPiece::Kind;
    const auto take = [&](std::size_t size) {
        const std::string_view taken = text.substr(0, size);
        text.remove_prefix(taken.size());
        return taken;
    };
    if (text.starts_with('\\') && startsMark(text.substr(1))) return {Kind::Text, take(3).substr(1), {}};
    if (!startsMark(text)) return {Kind::Text, take(text.find_first_of("{[\\", 1)), {}};
    const bool quote = text.front() == '{';
    const std::size_t end = text.find(quote ? "}}" : "]]");
    if (end == std::string_view::npos) return {Kind::Unclosed, take(text.size()), {}};
    const std::string_view inside = take(end + 2).substr(2, end - 2);
    const std::size_t bar = std::min(inside.find('|'), inside.size());
    return {quote ? Kind::Quote : Kind::Term, trimmed(inside.substr(0, bar)),
            trimmed(inside.substr(std::min(bar + 1, inside.size())))};
}

std::string numberOf(const TextPiece& quote, const RunReports& reports) {
    const auto value = figureOf(quote.first, reports);
    return value ? quantityText(*value, quantityNamed(quote.second).value_or(Quantity::Number))
                 : std::string(kMissingNumber);
}

std::string termLink(const TextPiece& term) {
    constexpr std::string_view kHex = "0123456789ABCDEF";
    std::string link = "[" + std::string(term.shown()) + "](" + std::string(kTermScheme);
    for (const char c : term.first) {
        const auto byte = static_cast<unsigned char>(c);
        link += byte < 128 && std::isalnum(byte) != 0 ? std::string{c}
                                                      : std::string{'%', kHex[byte / 16], kHex[byte % 16]};
    }
    return link + ")";
}

/// `reports` is null to leave the quotes out.
std::string expanded(std::string_view text, const RunReports* reports, bool links) {
    std::string all;
    while (!text.empty()) {
        const TextPiece piece = takePiece(text);
        if (piece.kind == TextPiece::Kind::Quote)
            all += reports ? numberOf(piece, *reports) : "";
        else
            all +=
                links && piece.kind == TextPiece::Kind::Term ? termLink(piece) : std::string(piece.shown());
    }
    return all;
}

}  // namespace

Result<TextMarks> marksIn(std::string_view text) {
    TextMarks marks;
    while (!text.empty()) {
        const TextPiece piece = takePiece(text);
        if (piece.kind == TextPiece::Kind::Unclosed)
            return Problem{{}, std::string(piece.first.substr(0, 2)) + " is never closed"};
        if (piece.kind == TextPiece::Kind::Term) marks.terms.emplace_back(piece.first);
        if (piece.kind != TextPiece::Kind::Quote) continue;
        const auto quantity = piece.second.empty() ? Quantity::Number : quantityNamed(piece.second);
        if (!quantity)
            return Problem{{},
                           "unknown quantity \"" + std::string(piece.second) + "\", expected one of " +
                               listed(namesOf(Quantity{}))};
        marks.quotes.push_back({std::string(piece.first), *quantity});
    }
    return marks;
}

std::string quotedMarkdown(std::string_view text, const RunReports& reports) {
    return expanded(text, &reports, true);
}

std::string quotedText(std::string_view text, const RunReports& reports) {
    return expanded(text, &reports, false);
}

std::string withoutQuotes(std::string_view text) {
    return expanded(text, nullptr, false);
}

bool canQuote(std::string_view text, const RunReports& reports) {
    const auto marks = marksIn(text);
    return marks && std::ranges::all_of(marks->quotes, [&](const Quote& quote) {
               const auto value = figureOf(quote.expression, reports);
               return value && std::isfinite(*value);
           });
}

}  // namespace rondo
