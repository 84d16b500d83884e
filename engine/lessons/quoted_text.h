#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "engine/base/quantity.h"
#include "engine/lessons/figure.h"

namespace rondo {

// The text of a lesson quotes numbers from the student's runs, and links terms to the glossary:
//
//     A step takes {{@slow.step_seconds | time}} with [[Synchronous SGD|synchronous training]].
//
// A backslash in front of "{{" or "[[" makes it ordinary text.

struct Quote {
    std::string expression;
    Quantity quantity = Quantity::Number;
};
struct TextMarks {
    std::vector<Quote> quotes;
    std::vector<std::string> terms;
};
/// Fails on a mark that is never closed and on an unknown quantity. It does not parse the expressions.
Result<TextMarks> marksIn(std::string_view text);

/// Stands for a number whose run is missing.
inline constexpr std::string_view kMissingNumber = "…";
/// The scheme of a link to the glossary. The term follows it, percent-encoded.
inline constexpr std::string_view kTermScheme = "term:";

/// Markdown with the numbers filled in, and with terms as links.
std::string quotedMarkdown(std::string_view text, const RunReports& reports);
/// The same with terms as ordinary words, for labels, polls and paper.
std::string quotedText(std::string_view text, const RunReports& reports);
/// True if the runs have a finite value for every quote.
bool canQuote(std::string_view text, const RunReports& reports);
/// Without the quotes, and with terms as ordinary words.
std::string withoutQuotes(std::string_view text);

}  // namespace rondo
