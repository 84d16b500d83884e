#include "engine/data/cells/leaf.h"

#include <simdjson.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <filesystem>
#include <optional>

#include "engine/base/text.h"
#include "engine/base/text_file.h"
#include "engine/base/typed_input.h"
#include "engine/data/cells/row_reader.h"
#include "engine/data/data_words.h"

namespace rondo {

namespace {

namespace dom = simdjson::dom;

/// Appends a comma and a cell for each number, however deeply it is nested. Empty if there is anything else.
std::optional<std::size_t> appendNumbers(dom::element value, std::string& csv) {
    if (dom::array items; value.get(items) == simdjson::SUCCESS) {
        std::size_t count = 0;
        for (const dom::element item : items) {
            const std::optional<std::size_t> own = appendNumbers(item, csv);
            if (!own) return std::nullopt;
            count += *own;
        }
        return count;
    }
    csv += ',';
    if (value.is_null()) return 1;
    double number = 0;
    if (value.get(number) != simdjson::SUCCESS) return std::nullopt;
    std::array<char, 32> digits{};
    csv.append(digits.data(), std::to_chars(digits.data(), digits.data() + digits.size(), number).ptr);
    return 1;
}

bool appendLabel(dom::element label, std::string& csv) {
    if (std::string_view text; label.get(text) == simdjson::SUCCESS) {
        csv.append(",").append(quotedCell(text));
        return true;
    }
    return appendNumbers(label, csv) == 1;
}

}  // namespace

bool isLeafFile(const std::string& path) {
    constexpr std::size_t kHeadBytes = 200;
    std::error_code unknown;
    if (!sameName(std::filesystem::path(path).extension().string(), ".json") ||
        !std::filesystem::is_regular_file(path, unknown))
        return false;
    const auto bytes = beginningOf(path, kHeadBytes);
    std::string head = bytes ? textFrom(*bytes) : std::string();
    std::erase_if(head, [](char c) { return c == ' ' || c == '\n' || c == '\t'; });
    return std::ranges::any_of(
        std::array{"users", "user_data", "num_samples", "hierarchies"},
        [&](const char* key) { return head.starts_with(std::string("{\"") + key + '"'); });
}

std::string csvFromLeaf(const std::string& json) {
    dom::parser parser;
    dom::element all;
    if (const auto error = parser.parse(json).get(all))
        throw BadInput(Problem{"LEAF's JSON", simdjson::error_message(error)});
    dom::object users;
    if (all["user_data"].get(users) != simdjson::SUCCESS)
        throw BadInput(Problem{"user_data", "missing, expected the samples of each user"});
    std::string csv;
    std::size_t width = 0;
    for (const auto [name, own] : users) {
        const std::string user = "user " + plainCell(name), cell = quotedCell(name);
        dom::array samples, labels;
        if (own["x"].get(samples) != simdjson::SUCCESS || own["y"].get(labels) != simdjson::SUCCESS)
            throw BadInput(Problem{user, "needs the lists x and y"});
        auto label = labels.begin();
        std::size_t index = 0;
        const auto refuse = [&](const std::string& why) {
            throw BadInput(Problem{user + ", sample " + std::to_string(index), why});
        };
        for (const dom::element sample : samples) {
            ++index;
            csv += cell;
            const std::size_t count = appendNumbers(sample, csv).value_or(0);
            if (count == 0) refuse("is not a list of numbers; Rondo reads only LEAF's numeric datasets");
            if (width == 0) width = count;
            if (count != width)
                refuse("has " + counted(count, "number") + ", expected " + std::to_string(width));
            if (label == labels.end() || !appendLabel(*label, csv)) refuse("needs one label in y");
            ++label;
            csv += '\n';
        }
        if (label != labels.end()) throw BadInput(Problem{user, "has more labels in y than samples in x"});
    }
    std::string header = "user";
    for (std::size_t column = 1; column <= width; ++column) header += ",x" + std::to_string(column);
    return header + ",label\n" + csv;
}

}  // namespace rondo
