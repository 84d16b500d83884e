#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "engine/data/cells/table.h"

namespace rondo {

/// Equal for texts that differ only in case, character width, the kind of spaces, Unicode composition or a
/// final full stop.
std::string foldedSpelling(std::string_view text);

/// True for the empty text, and for "NA", "?" and the like. "None" and "-" are ordinary categories.
bool meansMissing(std::string_view word);

/// True for one or two words without digits and without @, such as "New York".
bool isShortValue(std::string_view text);

/// The categories of a column of words.
struct Categories {
    std::vector<std::string> names;  ///< sorted, without the empty text
    /// Pairs of a spelling and the category that it is counted as.
    std::vector<std::pair<std::string, std::string>> merged;
    /// Categories that differ only in case but are too short to be merged safely, such as "a" and "A".
    std::vector<std::pair<std::string, std::string>> similar;
};

struct CategoryRules {
    bool mergeSpellings = true;  ///< each category takes its most frequent spelling in the first column
    bool dropMissing = true;     ///< words for which meansMissing() holds are not categories
};
Categories categoriesOf(std::span<const TableColumn* const> columns, const CategoryRules& rules);

/// True if categoriesOf() would merge two of these names.
bool hasMergeableSpellings(std::span<const std::string> names);

inline constexpr std::int32_t kMissingCategory = -1, kUnknownCategory = -2;
/// The index in `categories` of each word, matched exactly or else by foldedSpelling(). Empty words, and
/// unlisted ones that mean "missing", get kMissingCategory.
std::vector<std::int32_t> categoryIndices(std::span<const std::string> words,
                                          std::span<const std::string> categories);

}  // namespace rondo
