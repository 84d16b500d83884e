#include "engine/data/data_words.h"

#include <algorithm>

#include "engine/base/typed_input.h"

namespace rondo {

bool hasNameAmong(const std::string& name, std::initializer_list<const char*> names) {
    return std::ranges::any_of(names, [&](const char* usual) { return sameName(name, usual); });
}

std::string plainCell(std::string_view cell, std::size_t most) {
    std::string text;
    for (std::size_t i = 0; i < cell.size(); ++i) {
        text += cell[i] == '\n' ? ' ' : cell[i];
        if (cell[i] == '"' && i + 1 < cell.size() && cell[i + 1] == '"') ++i;
    }
    if (text.size() <= most) return text;
    std::size_t end = most;
    while (end > 0 && (static_cast<unsigned char>(text[end]) & 0xC0) == 0x80) --end;
    return text.substr(0, end) + "…";
}

std::string listOfNames(const std::vector<std::string>& names, std::size_t maxNamed) {
    const std::size_t named = names.size() > maxNamed + 1 ? maxNamed : names.size();
    std::string text;
    for (std::size_t i = 0; i < named; ++i) text += (i > 0 ? ", " : "") + plainCell(names[i], 60);
    return named < names.size() ? text + " and " + std::to_string(names.size() - named) + " more" : text;
}

}  // namespace rondo
