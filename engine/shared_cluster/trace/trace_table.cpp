#include "engine/shared_cluster/trace/trace_table.h"

#include <algorithm>
#include <array>

#include "engine/base/json/json_fault.h"
#include "engine/base/text_file.h"
#include "engine/data/data_words.h"
#include "engine/shared_cluster/trace/sacct.h"
#include "engine/shared_cluster/trace/trace_columns.h"

namespace rondo {

namespace {

constexpr auto kPaiTaskColumns = nameList("job_name", "task_name", "inst_num", "status", "start_time",
                                          "end_time", "plan_cpu", "plan_mem", "plan_gpu", "gpu_type");

/// True for a row of pai_task_table.csv (Alibaba, 2020).
bool isPaiTask(const Table& table, const std::vector<std::string>& row) {
    constexpr std::size_t kStatus = 3;
    const std::size_t width = table.columns().back().place;
    return width + 1 >= kPaiTaskColumns.size() && width <= kPaiTaskColumns.size() && row.size() > kStatus &&
           std::ranges::count(nameList("Terminated", "Failed", "Running", "Waiting"), row[kStatus]) > 0;
}

Table tableOfTrace(std::string text, bool cut, const LoadWatch& watch) {
    constexpr std::size_t kHeadBytes = 100'000;
    if (auto csv = csvFromSacct(text)) return Table(*std::move(csv), cut, watch, HeaderRow::Yes);
    // Clocks and job IDs are words to the table reader, so known names are better evidence of a header.
    const Table head(text.substr(0, kHeadBytes), cut || text.size() > kHeadBytes, watch, HeaderRow::Yes);
    const bool named = std::ranges::count_if(head.columns(), isTraceColumnName, &Table::Column::name) > 1;
    return Table(std::move(text), cut, watch, named ? HeaderRow::Yes : HeaderRow::Auto);
}

}  // namespace

bool isTraceText(const std::string& path, std::string_view bytes) {
    constexpr std::size_t kSniffedBytes = 4096;
    if (path.ends_with(".json") || path.ends_with(".rondo") || bytes.starts_with("RONDO")) return false;
    const std::string text = textFrom(withoutCutCharacter(std::string(bytes.substr(0, kSniffedBytes))));
    for (std::size_t at = text.find_first_not_of(" \t\n"); at != std::string::npos;
         at = text.find_first_not_of(" \t\n", text.find('\n', at)))
        if (text.compare(at, 2, "//") != 0) return text[at] != '{' && text.compare(at, 2, "/*") != 0;
    return false;
}

std::string TraceTable::titleOf(std::size_t column) const {
    return names[column].empty() ? file.table.nameOf(column) : plainCell(names[column]);
}

void TraceTable::refuseCell(std::size_t row, std::size_t column, std::string_view text,
                            const std::string& why) const {
    file.refuse("data row " + std::to_string(row + 1) + ", " + file.table.nameOf(column) + ": " +
                plainCell(text) + why);
}

TraceTable parseTraceTable(const std::string& path, std::string bytes, bool cut, const LoadWatch& watch) {
    TraceTable trace{{{}, path, Table(std::string())}, {}};
    if (auto problem = jsonTraceProblem(path, bytes)) throw BadInput(*std::move(problem));
    if (bytes.size() > kMaxTraceBytes)
        trace.file.refuse("is larger than 300 MB, the limit for a table of jobs; remove rows or columns");
    const std::string kind = bytes.starts_with("PK\3\4") ? "a workbook or a zip archive" : kindOfFile(bytes);
    std::string text = textFrom(std::move(bytes));
    if (!kind.empty() || text.find('\0') != std::string::npos)
        trace.file.refuse("is " + (kind.empty() ? "a binary file" : kind) +
                          "; expected a cluster's settings as JSON, or a table of jobs as CSV");
    try {
        trace.file.table = tableOfTrace(std::move(text), cut, watch);
    } catch (const BadInput& bad) {
        trace.file.refuse(bad.what());
    }
    const Table& table = trace.file.table;
    if (table.rows() == 0 || table.columns().empty()) trace.file.refuse("has no data rows");
    const bool isPai = !table.hasHeader() && isPaiTask(table, table.beginning(1).front());
    for (const Table::Column& column : table.columns())
        trace.names.emplace_back(isPai ? kPaiTaskColumns[column.place - 1] : std::string_view(column.name));
    return trace;
}

}  // namespace rondo
