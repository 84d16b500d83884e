#include "engine/base/json/read_json.h"

#include <boost/json/basic_parser_impl.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value_stack.hpp>
#include <charconv>
#include <cmath>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "engine/base/typed_input.h"

namespace rondo {

namespace {

/// "1.500", "-20.000"
bool mayPartThousands(std::string_view number) {
    if (number.starts_with('-')) number.remove_prefix(1);
    const std::size_t point = number.find('.');
    return point != std::string_view::npos && point <= 3 && number.size() == point + 4 && number[0] != '0' &&
           number.find_first_not_of("0123456789", point + 1) == std::string_view::npos;
}

/// What Boost.JSON's parser needs to know of each of its handlers: here, that nothing is too large.
struct AnyJsonSize {
    static constexpr std::size_t max_object_size = static_cast<std::size_t>(-1);
    static constexpr std::size_t max_array_size = static_cast<std::size_t>(-1);
    static constexpr std::size_t max_key_size = static_cast<std::size_t>(-1);
    static constexpr std::size_t max_string_size = static_cast<std::size_t>(-1);
    using Error = boost::system::error_code;
    using Text = boost::json::string_view;
};

/// What Boost.JSON's parser calls to have a value built: as its own, but for doubles.
struct ExactBuilder : AnyJsonSize {
    boost::json::value_stack values;
    std::string number;  // the parts of a number so far
    bool typed = false;  // by a person

    bool on_document_begin(Error&) { return values.reset(), true; }
    bool on_document_end(Error&) { return true; }
    bool on_object_begin(Error&) { return true; }
    bool on_object_end(std::size_t members, Error&) { return values.push_object(members), true; }
    bool on_array_begin(Error&) { return true; }
    bool on_array_end(std::size_t items, Error&) { return values.push_array(items), true; }
    bool on_key_part(Text part, std::size_t, Error&) { return values.push_chars(part), true; }
    bool on_key(Text part, std::size_t, Error&) { return values.push_key(part), true; }
    bool on_string_part(Text part, std::size_t, Error&) { return values.push_chars(part), true; }
    bool on_string(Text part, std::size_t, Error&) { return values.push_string(part), true; }
    bool on_number_part(Text part, Error&) { return number.append(part.data(), part.size()), true; }
    bool on_int64(std::int64_t value, Text, Error&) {
        number.clear();
        return values.push_int64(value), true;
    }
    bool on_uint64(std::uint64_t value, Text, Error&) {
        number.clear();
        return values.push_uint64(value), true;
    }
    bool on_double(double value, Text part, Error&) {
        number.append(part.data(), part.size());
        if (typed && mayPartThousands(number)) return values.push_string(std::exchange(number, {})), true;
        // Beyond a double's range it leaves the value as it is: 0 or infinity.
        std::from_chars(number.data(), number.data() + number.size(), value);
        number.clear();
        return values.push_double(value), true;
    }
    bool on_bool(bool value, Error&) { return values.push_bool(value), true; }
    bool on_null(Error&) { return values.push_null(), true; }
    bool on_comment_part(Text, Error&) { return true; }
    bool on_comment(Text, Error&) { return true; }
};

JsonText readWith(std::string_view text, std::size_t mostDepth, bool typed) {
    boost::json::parse_options options;
    options.max_depth = mostDepth;
    boost::json::basic_parser<ExactBuilder> parser(options);
    parser.handler().typed = typed;
    JsonText read;
    read.at = parser.write_some(false, text.data(), text.size(), read.error);
    if (!read.error && text.find_first_not_of(" \t\r\n", read.at) != std::string_view::npos)
        read.error = boost::json::error::extra_data;
    if (!read.error) read.value = parser.handler().values.release();
    return read;
}

}  // namespace

JsonText readJson(std::string_view text, std::size_t mostDepth) {
    return readWith(text, mostDepth, false);
}

JsonText readTypedJson(std::string_view text) {
    return readWith(text, kMostJsonDepth, true);
}

namespace {

/// What Boost.JSON's parser calls; looks at objects and their keys only.
struct KeyWatch : AnyJsonSize {
    std::vector<std::set<std::string, std::less<>>> open;
    std::string key;
    std::optional<std::string> repeated;

    bool on_object_begin(Error&) { return open.emplace_back(), true; }
    bool on_object_end(std::size_t, Error&) { return open.pop_back(), true; }
    bool on_key_part(Text part, std::size_t, Error&) { return key.append(part.data(), part.size()), true; }
    bool on_key(Text part, std::size_t, Error&) {
        key.append(part.data(), part.size());
        if (!open.back().insert(key).second && !repeated) repeated = key;
        key.clear();
        return true;
    }
    bool on_document_begin(Error&) { return true; }
    bool on_document_end(Error&) { return true; }
    bool on_array_begin(Error&) { return true; }
    bool on_array_end(std::size_t, Error&) { return true; }
    bool on_string_part(Text, std::size_t, Error&) { return true; }
    bool on_string(Text, std::size_t, Error&) { return true; }
    bool on_number_part(Text, Error&) { return true; }
    bool on_int64(std::int64_t, Text, Error&) { return true; }
    bool on_uint64(std::uint64_t, Text, Error&) { return true; }
    bool on_double(double, Text, Error&) { return true; }
    bool on_bool(bool, Error&) { return true; }
    bool on_null(Error&) { return true; }
    bool on_comment_part(Text, Error&) { return true; }
    bool on_comment(Text, Error&) { return true; }
};

}  // namespace

std::optional<std::string> repeatedKey(std::string_view json) {
    boost::json::basic_parser<KeyWatch> parser{boost::json::parse_options()};
    boost::system::error_code error;
    parser.write_some(false, json.data(), json.size(), error);
    return parser.handler().repeated;
}

std::string shown(const boost::json::value& value) {
    if (value.is_object()) return "an object";
    if (value.is_array() && value.as_array().size() > 4)
        return "a list of " + std::to_string(value.as_array().size());
    std::string text = value.is_double() && std::floor(value.as_double()) != value.as_double()
                           ? std::to_string(value.as_double())
                           : boost::json::serialize(value);
    if (value.is_double() && text.find('.') != std::string::npos && text.find('E') == std::string::npos) {
        while (text.back() == '0') text.pop_back();
        if (text == "0." || text == "-0.") text = boost::json::serialize(value);
    }
    if (text.size() > 60) {
        std::size_t end = 57;
        while (end > 0 && (static_cast<unsigned char>(text[end]) & 0xC0) == 0x80) --end;  // a whole character
        text.resize(end);
        text += "...";
    }
    return text;
}

std::optional<bool> booleanOf(const boost::json::value& value) {
    const std::string word =
        value.is_string() ? std::string(value.as_string()) : boost::json::serialize(value);
    for (const std::string_view yes : {"true", "yes", "on", "1"})
        if (sameName(word, yes)) return true;
    for (const std::string_view no : {"false", "no", "off", "0"})
        if (sameName(word, no)) return false;
    return std::nullopt;
}

}  // namespace rondo
