#pragma once

#include <optional>
#include <string>
#include <vector>

#include "engine/data/held_back.h"
#include "engine/data/schema.h"
#include "engine/data/tables/table_rows.h"

namespace rondo {

// Looks for tables that can be read, but would give a misleading accuracy. All rows must be bound to the
// schema.

/// Warns of each feature that alone predicts the label in the `chosen` rows.
void warnOfLeaks(DataSchema& schema, const TableRows& rows, const SampleNumbers& chosen);

/// Warns if each of many clients has a single label. A model can then score by recognising the client.
void warnOfLabelsByClient(DataSchema& schema, const TableRows& rows, const SampleNumbers& chosen);

/// Warns of numeric features with many values and a name such as store_id, unless they are `confirmed`.
void warnOfIdentifiers(DataSchema& schema, const TableRows& rows, const std::vector<bool>& confirmed);

/// Warns if a few of the `chosen` rows have most of the variance of a regression's label, or of a feature.
void warnOfExtremeValues(DataSchema& schema, const TableRows& rows, const SampleNumbers& chosen);

/// A column whose name and values suggest that it names the rows' owners, such as hospital or user_id.
std::optional<std::size_t> likelyClientColumn(const DataSchema& schema, const TableRows& rows);

/// Warns of classes that occur among the test rows but not among the training rows, and of a test file whose
/// categories are mostly different ones.
void warnOfUnseenValues(DataSchema& schema, const TableRows& train, const SampleNumbers& trainRows,
                        const TableRows& test, const SampleNumbers& testRows);

/// Warns of the values that are not among a feature's categories.
void warnOfUnknownCategories(const DataSchema& schema, const TableRows& rows,
                             std::vector<std::string>& warnings);

}  // namespace rondo
