#pragma once

#include <cstddef>
#include <format>
#include <string>
#include <string_view>
#include <type_traits>

namespace rondo {

/// A format string of std::format that uses each of its arguments once, in order. Anything else is a compile
/// error, so a leftover "%.2f" cannot be printed as it is.
template <class... Arguments>
class FormatString {
  public:
    consteval FormatString(const char* text) : text_(std::format_string<const Arguments&...>(text).get()) {
        if (countFields(text_) != sizeof...(Arguments)) throw "the format string must use each argument once";
    }
    constexpr std::string_view text() const { return text_; }

  private:
    /// Also counts nested fields, such as the precision in "{:.{}f}".
    static consteval std::size_t countFields(std::string_view text) {
        std::size_t count = 0;
        for (; !text.empty(); text.remove_prefix(1)) {
            if (text.starts_with("{{"))
                text.remove_prefix(1);
            else if (text.starts_with('{'))
                ++count;
        }
        return count;
    }

    std::string_view text_;
};

std::string formatUnchecked(std::string_view pattern, std::format_args arguments);

/// Use this instead of std::format, which compiles its whole formatter into every source that calls it.
template <class... Arguments>
std::string formatText(FormatString<std::type_identity_t<Arguments>...> pattern,
                       const Arguments&... arguments) {
    return formatUnchecked(pattern.text(), std::make_format_args(arguments...));
}

}  // namespace rondo
