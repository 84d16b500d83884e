#include "engine/settings/setting_differences.h"

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <map>

#include "engine/base/plain_number.h"
#include "engine/stored/released_names.h"

namespace rondo {

namespace {

bool isCompared(const FormRow& row) {
    return row.editor != FormRow::Editor::Heading && row.editor != FormRow::Editor::Item &&
           row.path != "name" && row.path != "cluster.slow_motion";
}

/// No attack, defence or compression is the same as a form that has no row for it.
boost::json::value saidBy(const std::optional<boost::json::value>& value) {
    return value && *value != "none" ? *value : nullptr;
}

}  // namespace

std::vector<SettingDifference> settingDifferences(const RunSpec& a, const RunSpec& b) {
    const std::vector<FormRow> rowsA = formRows(a), rowsB = formRows(b);
    // Rows are matched by their released paths, which are those in the JSON of a comparison.
    std::map<std::string, const FormRow*> inA;
    std::map<std::string, std::size_t> inB;
    for (const FormRow& row : rowsA) inA[releasedPath(row.path)] = &row;
    for (std::size_t i = 0; i < rowsB.size(); ++i) inB[releasedPath(rowsB[i].path)] = i;

    std::vector<SettingDifference> differences;
    const auto add = [&](const FormRow& row, std::optional<boost::json::value> valueA,
                         std::optional<boost::json::value> valueB) {
        if (isCompared(row) && saidBy(valueA) != saidBy(valueB))
            differences.push_back({row, std::move(valueA), std::move(valueB)});
    };
    std::size_t next = 0;  // of rowsB
    const auto addUpTo = [&](std::size_t end) {
        for (; next < end; ++next) {
            const auto other = inA.find(releasedPath(rowsB[next].path));
            add(rowsB[next], other == inA.end() ? std::nullopt : std::optional(other->second->value),
                rowsB[next].value);
        }
    };
    for (const FormRow& row : rowsA) {
        const auto same = inB.find(releasedPath(row.path));
        if (same == inB.end())
            add(row, row.value, std::nullopt);
        else
            addUpTo(same->second + 1);
    }
    addUpTo(rowsB.size());
    return differences;
}

std::string settingWords(const FormRow& row, const boost::json::value& value) {
    if (value.is_null()) return "none";
    if (value.is_double()) return plainNumber(value.get_double());
    if (!value.is_string()) return boost::json::serialize(value);
    std::string words(value.get_string());
    if (row.editor == FormRow::Editor::Kind || row.editor == FormRow::Editor::Choice)
        std::replace(words.begin(), words.end(), '_', '-');
    return words;
}

}  // namespace rondo
