#include "engine/data/cells/categories.h"

#include <utf8proc.h>

#include <algorithm>
#include <cstdlib>
#include <map>
#include <memory>
#include <unordered_map>
#include <unordered_set>
#include <utility>

#include "engine/base/typed_input.h"
#include "engine/data/cells/cell_number.h"

namespace rondo {

namespace {

/// The ordinary form of a space, or of a full-width or half-width character. NFKC would also turn "m²" into
/// "m2".
utf8proc_int32_t withUsualWidth(utf8proc_int32_t character, void* /*context*/) {
    if (utf8proc_category(character) == UTF8PROC_CATEGORY_ZS) return ' ';
    const auto type = utf8proc_get_property(character)->decomp_type;
    if (type != UTF8PROC_DECOMP_TYPE_WIDE && type != UTF8PROC_DECOMP_TYPE_NARROW) return character;
    utf8proc_int32_t usual = character;
    const auto options = static_cast<utf8proc_option_t>(UTF8PROC_DECOMPOSE | UTF8PROC_COMPAT);
    return utf8proc_decompose_char(character, &usual, 1, options, nullptr) == 1 ? usual : character;
}

/// NFC in the usual width without a final full stop, and without case if `foldCase`.
std::string normalisedSpelling(std::string_view text, bool foldCase) {
    if (text.size() > 1 && text.ends_with('.')) text.remove_suffix(1);
    utf8proc_uint8_t* mapped = nullptr;
    const auto options = static_cast<utf8proc_option_t>(UTF8PROC_STABLE | UTF8PROC_COMPOSE | UTF8PROC_IGNORE |
                                                        (foldCase ? UTF8PROC_CASEFOLD : 0));
    const utf8proc_ssize_t size =
        utf8proc_map_custom(reinterpret_cast<const utf8proc_uint8_t*>(text.data()), std::ssize(text), &mapped,
                            options, withUsualWidth, nullptr);
    const std::unique_ptr<utf8proc_uint8_t, decltype(&std::free)> owner(mapped, &std::free);
    if (size <= 0) return std::string(text);
    std::string spelling(reinterpret_cast<const char*>(mapped), static_cast<std::size_t>(size));
    spelling.erase(spelling.find_last_not_of(' ') + 1);
    return spelling.erase(0, spelling.find_first_not_of(' '));
}

/// Letters of an alphabet and genotypes such as "Aa" depend on their case; longer words do not.
std::string mergeKey(const std::string& word) {
    std::string folded = foldedSpelling(word);
    return folded.size() > 2 || folded == "no" ? folded : normalisedSpelling(word, false);
}

}  // namespace

std::string foldedSpelling(std::string_view text) {
    return normalisedSpelling(text, true);
}

bool meansMissing(std::string_view word) {
    const bool dash = word == "-" || word == "–" || word == "—";
    return isMissingCell(word) && !dash && !sameName(word, "none") && word != "Na";
}

bool isShortValue(std::string_view text) {
    constexpr std::size_t kMaxBytes = 32;  // some scripts put no spaces into a sentence
    if (text.size() > kMaxBytes) return false;
    int words = 0;
    for (bool isInWord = false; !text.empty();) {
        utf8proc_int32_t character = 0;
        const utf8proc_ssize_t size = utf8proc_iterate(reinterpret_cast<const utf8proc_uint8_t*>(text.data()),
                                                       std::ssize(text), &character);
        if (size <= 0) return false;
        text.remove_prefix(static_cast<std::size_t>(size));
        character = withUsualWidth(character, nullptr);
        if (character == '@' || utf8proc_category(character) == UTF8PROC_CATEGORY_ND) return false;
        const bool separates = std::u32string_view(U" \t\n_,;/").contains(static_cast<char32_t>(character));
        if (!std::exchange(isInWord, !separates) && !separates) ++words;
    }
    return words <= 2;
}

Categories categoriesOf(std::span<const TableColumn* const> columns, const CategoryRules& rules) {
    std::map<std::string, std::int64_t> counts;
    for (const TableColumn* column : columns) {
        std::vector<std::int64_t> byCode(column->words.size());
        if (column == columns.front())
            for (const std::uint32_t code : column->codes) ++byCode[code];
        for (std::size_t code = 0; code < byCode.size(); ++code) {
            const std::string& word = column->words[code];
            if (!word.empty() && !(rules.dropMissing && meansMissing(word))) counts[word] += byCode[code];
        }
    }
    const auto keyOf = [&](const std::string& word) { return rules.mergeSpellings ? mergeKey(word) : word; };
    std::unordered_map<std::string, std::string> chosen, byFolded;
    for (const auto& [word, count] : counts) {
        std::string& spelling = chosen.try_emplace(keyOf(word), word).first->second;
        if (count > counts.at(spelling)) spelling = word;
    }
    Categories found;
    for (const auto& [word, count] : counts) {
        if (const std::string& spelling = chosen.at(keyOf(word)); spelling != word) {
            found.merged.emplace_back(word, spelling);
            continue;
        }
        found.names.push_back(word);
        if (const auto [other, isNew] = byFolded.try_emplace(foldedSpelling(word), word); !isNew)
            found.similar.emplace_back(other->second, word);
    }
    return found;
}

bool hasMergeableSpellings(std::span<const std::string> names) {
    std::unordered_set<std::string> keys;
    return std::ranges::any_of(names,
                               [&](const std::string& name) { return !keys.insert(mergeKey(name)).second; });
}

std::vector<std::int32_t> categoryIndices(std::span<const std::string> words,
                                          std::span<const std::string> categories) {
    std::unordered_map<std::string, std::int32_t> exact, merged, folded;
    for (std::size_t i = 0; i < categories.size(); ++i) {
        const auto index = static_cast<std::int32_t>(i);
        exact.try_emplace(categories[i], index);
        merged.try_emplace(mergeKey(categories[i]), index);
        if (const auto [other, isNew] = folded.try_emplace(foldedSpelling(categories[i]), index); !isNew)
            other->second = kUnknownCategory;
    }
    const auto indexOf = [&](const std::string& word) {
        if (word.empty()) return kMissingCategory;
        if (const auto found = exact.find(word); found != exact.end()) return found->second;
        if (meansMissing(word)) return kMissingCategory;
        if (const auto found = merged.find(mergeKey(word)); found != merged.end()) return found->second;
        const auto found = folded.find(foldedSpelling(word));
        return found != folded.end() ? found->second : kUnknownCategory;
    };
    std::vector<std::int32_t> indices;
    indices.reserve(words.size());
    for (const std::string& word : words) indices.push_back(indexOf(word));
    return indices;
}

}  // namespace rondo
