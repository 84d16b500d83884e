#include "engine/data/schema_text.h"

#include "engine/base/plain_number.h"
#include "engine/base/text.h"
#include "engine/data/data_words.h"

namespace rondo {

std::string paragraphOf(const DataSchema& schema) {
    std::string text = schema.summary;
    for (const std::string& note : schema.notes) text += (text.empty() ? "" : " ") + note + ".";
    if (schema.majority) text += " The test set is imbalanced: " + majorityText(schema) + " accuracy.";
    return text;
}

std::string ignoredTextColumns(const DataSchema& schema) {
    std::string text;
    for (const char* reason : {kFreeText, kRareValues, kNamesSubjects}) {
        std::vector<std::string> names;
        for (const ColumnSchema& column : schema.columns)
            if (column.reason == reason) names.push_back(column.title());
        if (!names.empty()) text += (text.empty() ? "" : "; ") + listOfNames(names) + " (" + reason + ')';
    }
    return text;
}

std::string columnText(const ColumnSchema& column, bool withStatistics) {
    if (column.role == ColumnRole::Label) return "label";
    if (column.role == ColumnRole::Ignored) return "ignored: " + column.reason;
    if (column.role == ColumnRole::Client)
        return counted(column.categories.size(), "client") + ": " + listOfNames(column.categories, 4);
    std::string text = "pixel";
    if (column.type == ColumnType::Category) {
        std::vector<std::string> names = column.categories;
        if (!names.empty() && names[0].empty()) names[0] = "(missing)";
        if (column.poolsRareValues) names.emplace_back("(rare values)");
        text = "categorical: " + listOfNames(names, 4);
    } else if (column.type == ColumnType::Date) {
        text = column.dateOrder == DateOrder::DayFirst     ? "date, day first"
               : column.dateOrder == DateOrder::MonthFirst ? "date, month first"
                                                           : "date";
    } else if (column.type == ColumnType::Number) {
        text = "numeric";
        if (withStatistics)
            text += ", mean " + roundedNumber(column.mean) + ", std " + roundedNumber(column.std);
    }
    return column.missing > 0 ? text + "; " + std::to_string(column.missing) + " missing" : text;
}

}  // namespace rondo
