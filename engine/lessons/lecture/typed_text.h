#pragma once

#include <string>
#include <string_view>

namespace rondo {

// What a lecturer types appears on the page as it was typed, whatever it would mean in a lesson's file. Only
// the quotes, terms and emphasis that `before`, the text in the file so far, already had keep their meaning.

/// A title, label, question or option, as it stands in the file, and the reverse. It has one line.
std::string lineSource(std::string_view typed, std::string_view before = {});
std::string lineAsTyped(std::string_view source);

/// The same for the Markdown of a page, where typed lists, bold, italics and links to the web keep their
/// meaning too. A paragraph that was not changed keeps its bytes.
std::string textSource(std::string_view typed, std::string_view before = {});
std::string textAsTyped(std::string_view source);

}  // namespace rondo
