#include "engine/data/cells/arff.h"

#include <algorithm>

#include "engine/base/result.h"
#include "engine/base/typed_input.h"

namespace rondo {

namespace {

void skipArffSpaces(std::string_view& text) {
    text.remove_prefix(std::min(text.find_first_not_of(" \t"), text.size()));
}

/// Takes a name or value, which ends at one of `ends` unless it is quoted, and returns it as a CSV cell.
std::string takeArffValue(std::string_view& line, std::string_view ends) {
    skipArffSpaces(line);
    const bool quoted = line.starts_with('\'') || line.starts_with('"');
    if (quoted) ends = line.substr(0, 1);
    std::string cell = "\"";
    std::size_t i = quoted ? 1 : 0;
    for (; i < line.size() && ends.find(line[i]) == std::string_view::npos; ++i) {
        if (line[i] == '\\' && i + 1 < line.size()) ++i;
        cell.append(line[i] == '"' ? 2 : 1, line[i]);
    }
    line.remove_prefix(std::min(i + (quoted ? 1 : 0), line.size()));
    return cell + '"';
}

std::string csvRowFromArff(std::string_view line) {
    std::string row;
    for (;; row += ',') {
        row += takeArffValue(line, ",\t%");
        skipArffSpaces(line);
        if (line.empty() || line.starts_with('%')) return row;
        if (line.starts_with(',')) line.remove_prefix(1);
    }
}

}  // namespace

std::optional<std::string> csvFromArff(std::string_view text) {
    std::string csv, header;
    bool declared = false, inData = false;
    for (std::size_t number = 1; !text.empty(); ++number, csv += '\n') {
        std::string_view line = text.substr(0, text.find('\n'));
        text.remove_prefix(std::min(line.size() + 1, text.size()));
        skipArffSpaces(line);
        if (line.empty() || line.starts_with('%')) continue;
        if (inData) {
            if (line.starts_with('{'))
                throw BadInput(Problem{"line " + std::to_string(number),
                                       "sparse ARFF rows are not supported; save the table as CSV in Weka"});
            csv += csvRowFromArff(line);
            continue;
        }
        const std::string_view keyword = line.substr(0, line.find_first_of(" \t"));
        line.remove_prefix(keyword.size());
        declared = declared || sameName(keyword, "@relation") || sameName(keyword, "@attribute");
        if (!declared) return std::nullopt;
        if (sameName(keyword, "@attribute"))
            header += (header.empty() ? "" : ",") + takeArffValue(line, " \t{");
        inData = sameName(keyword, "@data");
        if (inData) csv += header;
    }
    return inData ? std::optional(std::move(csv)) : std::nullopt;
}

}  // namespace rondo
