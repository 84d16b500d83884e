#pragma once

#include <charconv>
#include <cmath>
#include <concepts>
#include <cstdlib>
#include <optional>
#include <string>
#include <string_view>

#include "engine/base/clock.h"
#include "engine/base/ids.h"

namespace rondo {

/// Appends the cells of a table to a string. Pass users' text through csvCell() first.
class CsvLines {
  public:
    explicit CsvLines(std::string& out) : out_(out) {}
    CsvLines& operator<<(std::string_view word) {
        separate();
        out_ += word;
        return *this;
    }
    CsvLines& operator<<(std::integral auto value) { return number(value); }
    /// As short as possible without loss. An empty cell unless it is a finite number.
    CsvLines& operator<<(double value) {
        if (std::isfinite(value)) return number(value);
        return *this << std::string_view();
    }
    template <class T>
    CsvLines& operator<<(const std::optional<T>& value) {
        return value ? *this << *value : *this << std::string_view();
    }
    /// An index, counted from `first`; empty where there is none.
    CsvLines& index(std::int32_t value, std::int64_t first = 0) {
        return value == kNone ? *this << std::string_view() : *this << value + first;
    }
    /// Seconds, exact to the nanosecond.
    CsvLines& operator<<(Nanoseconds time) {
        separate();
        const auto count = static_cast<std::uint64_t>(std::abs(time.count()));
        if (time.count() < 0) out_ += '-';
        append(count / 1'000'000'000);
        std::uint64_t rest = count % 1'000'000'000;
        if (rest == 0) return *this;
        char digits[9];
        std::size_t used = 9;
        for (std::size_t i = 9; i-- > 0; rest /= 10) digits[i] = static_cast<char>('0' + rest % 10);
        while (digits[used - 1] == '0') --used;
        (out_ += '.').append(digits, used);
        return *this;
    }
    void end() {
        out_ += "\r\n";
        first_ = true;
    }

  private:
    CsvLines& number(auto value) {
        separate();
        append(value);
        return *this;
    }
    void append(auto value) {
        char text[32];
        out_.append(text, std::to_chars(text, text + sizeof text, value).ptr);
    }
    void separate() {
        if (!std::exchange(first_, false)) out_ += ',';
    }

    std::string& out_;
    bool first_ = true;
};

}  // namespace rondo
