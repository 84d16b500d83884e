#pragma once

#include <boost/json/error.hpp>
#include <boost/json/value.hpp>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace rondo {

struct JsonText {
    boost::json::value value;  ///< null after an error
    boost::system::error_code error;
    std::size_t at = 0;  ///< byte at which the error was found

    explicit operator bool() const { return !error; }
};

/// Lists and objects may be nested this deep, unless a caller of readJson sets another limit.
inline constexpr std::size_t kMostJsonDepth = 32;

/// Reads a text that holds one JSON value. For all JSON that Rondo has written itself: each number becomes
/// the nearest double, so it is read back to the bit (boost::json::parse, up to Boost 1.83, is an ulp off for
/// one number of 17 digits in seven).
JsonText readJson(std::string_view text, std::size_t mostDepth = kMostJsonDepth);

/// The same for text typed by a user: a number such as 1.500 stays text, since it may mean 1500
/// (base/typed_input.h).
JsonText readTypedJson(std::string_view text);
/// What "true", "On" or 1 mean where a yes or a no is expected.
std::optional<bool> booleanOf(const boost::json::value& value);

/// The first key that stands twice in one object of a well-formed JSON text. JSON doesn't say which value
/// counts then, so settings with such a key are refused.
std::optional<std::string> repeatedKey(std::string_view json);

/// A value for an error message, always short: `-1`, `"ring"`, `a list of 12`.
std::string shown(const boost::json::value& value);

}  // namespace rondo
