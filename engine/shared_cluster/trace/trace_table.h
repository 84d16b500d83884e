#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/data/tables/table_file.h"

namespace rondo {

inline constexpr std::size_t kMaxTraceBytes = 300'000'000;

/// True if a file with this name and beginning is a table rather than a cluster's settings or a recording.
bool isTraceText(const std::string& path, std::string_view bytes);

/// A table of jobs, parsed but not yet interpreted.
struct TraceTable {
    TableFile file;
    /// By column. Alibaba's task table gets its documented names, because it has no header.
    std::vector<std::string> names;

    /// The column's name, or "column 3".
    std::string titleOf(std::size_t column) const;
    /// Throws BadInput for a cell. `row` is counted from 0, without the header.
    [[noreturn]] void refuseCell(std::size_t row, std::size_t column, std::string_view text,
                                 const std::string& why) const;
};

/// Parses the bytes of a CSV file or of the output of sacct. `cut`: they are only the file's beginning.
/// Throws BadInput and DataCancelled.
TraceTable parseTraceTable(const std::string& path, std::string bytes, bool cut = false,
                           const LoadWatch& watch = {});

}  // namespace rondo
