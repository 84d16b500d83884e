#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "engine/data/copies.h"
#include "engine/data/tables/labelled_rows.h"

// Which rows of a table become its test set, if it has no test file.

namespace rondo {

struct TestChoice {
    TestSet set = TestSet::Random;
    std::optional<std::size_t> column = {};  ///< that names the groups, or that orders the rows
    std::string reason = {};                 ///< a clause that follows "because"; empty if a setting decides
    std::vector<std::string> warnings = {};

    /// "The test set has whole groups by patient, because …"
    std::string sentence(const DataSchema& schema) const;
};

Copies copiesAmong(const LabelledRows& rows, const CsvData& data);

/// The column whose groups `auto` would hold out, whatever the test set is.
std::optional<std::size_t> subjectsAmong(const LabelledRows& rows, const Copies& copies);

/// Follows `data.hold_out`, or the record of a saved run. The seed has no part in it. `group` is the column
/// of `data.group`, and `count` the number of test rows. Throws BadInput.
TestChoice chooseTestSet(const LabelledRows& rows, const Copies& copies, const CsvData& data,
                         std::optional<std::size_t> group, std::size_t count);

/// Turns a random division of the rows into the chosen one. Throws BadInput.
void drawTestSet(SampleChoice& division, const TestChoice& choice, const LabelledRows& rows,
                 const Copies& copies, const CsvData& data, std::uint64_t seed);

/// Throws BadInput unless the settings hold out rows at random, which is all that differential privacy
/// allows.
void requireRandomTestSet(const CsvData& data);

}  // namespace rondo
