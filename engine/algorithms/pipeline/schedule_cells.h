#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace rondo {

// Splits the text of a schedule into the lists of its stages, and a list in CSV format into its cells.

struct ScheduleRow {
    int line = 0;  ///< from 1
    std::string_view text;
};
/// A row ends at a line break or at "/". A byte order mark and everything after a # are left out.
std::vector<ScheduleRow> scheduleRows(std::string_view text);

struct ScheduleCell {
    int column = 0;            ///< from 1; empty cells count
    std::string_view written;  ///< as in the row
    std::string word;          ///< in upper case, without spaces and quotes
    /// What was written, shortened for a message.
    std::string quoted() const;
};
/// The cells that aren't empty. They are separated by commas, semicolons, tabs or "|", or by spaces in a row
/// that has none of those. Nothing inside brackets separates.
std::vector<ScheduleCell> scheduleCells(std::string_view row);

}  // namespace rondo
