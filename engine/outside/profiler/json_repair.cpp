#include "engine/outside/profiler/json_repair.h"

#include <algorithm>

#include "engine/base/text.h"

namespace rondo::profiler {

namespace {

std::string_view afterBlanks(std::string_view text, std::string_view blanks = " \t\r\n") {
    return text.substr(std::min(text.size(), text.find_first_not_of(blanks)));
}

/// True if `rest`, which follows a quote, can continue the JSON around the string.
bool closesString(std::string_view rest, bool isKey, bool inList) {
    if (isKey) return true;
    const std::string_view next = afterBlanks(rest), afterBrackets = afterBlanks(rest, " \t\r\n]}");
    if (next.starts_with(inList ? '}' : ']')) return false;
    if (afterBrackets.empty()) return true;
    if (!afterBrackets.starts_with(',')) return false;
    const std::string_view following = afterBlanks(afterBrackets.substr(1));
    if (following.starts_with('{')) return afterBlanks(following.substr(1)).starts_with('"');
    if (inList || !next.starts_with(',')) return following.find_first_of("\"[-0123456789") == 0;
    const std::size_t keyEnd = following.find('"', 1);
    return following.starts_with('"') && keyEnd != std::string_view::npos &&
           afterBlanks(following.substr(keyEnd + 1)).starts_with(':');
}

/// Takes a string from `text`, which begins after its opening quote.
void copyString(std::string_view& text, bool isKey, bool inList, std::string& out) {
    while (!text.empty()) {
        const char32_t character = takeCharacter(text);
        if (character == '"' && closesString(text, isKey, inList)) break;
        if (character == '\\' && text.starts_with('"') && !closesString(text.substr(1), isKey, inList))
            continue;
        if (character == '"' || character == '\\') out += '\\';
        appendCharacter(out, std::max(character, U' '));
    }
    out += '"';
}

}  // namespace

std::string repairJson(std::string_view text) {
    std::string out, open;
    while (!(text = afterBlanks(text)).empty()) {
        if (const std::string_view word = text.substr(0, text.find_first_of("{}[]:,\"")); !word.empty()) {
            const bool isNumber = word.find_first_not_of("0123456789+-.eE \t\r\n") == std::string_view::npos;
            out += isNumber ? word : "null";
            text.remove_prefix(word.size());
            continue;
        }
        const char mark = text.front();
        const bool isValue = out.ends_with(':'), inList = open.ends_with('[');
        text.remove_prefix(1);
        if (isValue && (mark == ',' || mark == '}')) out += "null";
        if (mark == '{' || mark == '[') open += mark;
        if (mark == '}' || mark == ']') {
            if (out.ends_with(',')) out.pop_back();
            if (!open.empty()) open.pop_back();
        }
        out += mark;
        if (mark == '"') copyString(text, !isValue && !inList, inList, out);
    }
    return out;
}

}  // namespace rondo::profiler
