#pragma once

#include <cstddef>
#include <stop_token>
#include <string>
#include <string_view>

#include "engine/base/result.h"
#include "engine/base/text.h"

namespace rondo {

// Reads every text file that users supply: settings, schedules, tables of times, texts to learn from. Editors
// and spreadsheets save them in many ways; the rest of the program sees UTF-8 with "\n" at line ends.

/// True if the bytes begin with a byte order mark, or are valid UTF-8 without a zero.
bool isUnicode(std::string_view bytes);
bool isKnownEncoding(const std::string& encoding);

/// Converts a file's bytes to text. They are Unicode, or else have this encoding. Invalid bytes become
/// U+FFFD. Throws BadInput if the encoding is needed and unknown.
std::string textFrom(std::string bytes, const std::string& encoding = kDefaultEncoding);
/// For the beginning of a file, which may end within a character and then would not be valid UTF-8.
std::string withoutCutCharacter(std::string bytes);

/// The first `most` bytes of a file or pipe. A problem names the file: it doesn't exist, is a folder, or
/// can't be read. Fewer if a stop is requested meanwhile.
Result<std::string> beginningOf(const std::string& file, std::size_t most, const std::stop_token& stop = {});

/// All bytes of a file. One longer than `most` is refused as too large for `what` ("settings").
Result<std::string> readBytes(const std::string& file, std::size_t most, const std::string& what);

/// The whole file as text.
Result<std::string> readTextFile(const std::string& file, std::size_t most, const std::string& what);

}  // namespace rondo
