#include "engine/shared_cluster/trace/sacct.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <vector>

namespace rondo {

namespace {

/// Removes the text up to the next delimiter, and returns it.
std::string_view takeSacctField(std::string_view& text, char delimiter) {
    const std::string_view field = text.substr(0, text.find(delimiter));
    text.remove_prefix(std::min(text.size(), field.size() + 1));
    return field;
}

void appendSacctCell(std::string& csv, std::string_view cell) {
    // A spreadsheet may have added quotes.
    if (cell.size() > 1 && cell.starts_with('"') && cell.ends_with('"'))
        cell = cell.substr(1, cell.size() - 2);
    csv += '"';
    for (const char c : cell) csv.append(c == '"' ? 2 : 1, c);
    csv += "\",";
}

bool isDashedRule(std::string_view line) {
    return line.find("- -") != std::string_view::npos &&
           line.find_first_not_of("- ") == std::string_view::npos;
}

/// Each run of dashes in `rule` marks a column. sacct cuts long text, but a long time or number pushes the
/// rest of its row to the right.
std::string csvFromFixedWidth(std::string_view text, std::string_view rule) {
    std::vector<std::size_t> starts{0};
    for (std::size_t gap = rule.find(" -", rule.find('-')); gap != std::string_view::npos;
         gap = rule.find(" -", gap + 1))
        starts.push_back(gap + 1);
    std::string csv;
    for (; !text.empty(); csv += '\n') {
        const std::string_view line = takeSacctField(text, '\n');
        if (isDashedRule(line)) continue;
        for (std::size_t i = 0, begin = 0; i < starts.size() && begin < line.size(); ++i) {
            std::size_t end = i + 1 < starts.size() ? begin + starts[i + 1] - starts[i] : line.size();
            const std::size_t afterNumber =
                std::min(line.size(), line.find_first_not_of("0123456789:.-T", begin));
            end = std::max(end, afterNumber + 1);
            appendSacctCell(csv, line.substr(begin, end - begin));
            begin = end;
        }
    }
    return csv;
}

using SacctFields = std::vector<std::string_view>;

SacctFields sacctFields(std::string_view line, char delimiter) {
    SacctFields fields(static_cast<std::size_t>(std::ranges::count(line, delimiter)) + 1);
    for (std::string_view& field : fields) field = takeSacctField(line, delimiter);
    return fields;
}

bool suitsSacctColumn(std::string_view name, std::string_view cell) {
    if (name.ends_with("RES")) return cell.find("cpu=") != std::string_view::npos || cell.starts_with("gpu:");
    const bool numeric =
        std::ranges::count(std::array{"JobID", "Submit", "Start", "End", "Elapsed"}, name) > 0;
    return numeric && !cell.empty() && cell.find_first_not_of("0123456789:.-_T") == std::string_view::npos;
}

/// sacct does not escape a delimiter in free text. This joins the surplus fields in the text column that
/// leaves the most other cells plausible.
void joinSurplusFields(SacctFields& fields, const SacctFields& header) {
    const std::size_t surplus = fields.size() - header.size();
    const auto plausibleCells = [&](std::size_t joined) {
        int plausible = 0;
        for (std::size_t i = 0; i < header.size(); ++i)
            plausible += suitsSacctColumn(header[i], fields[i > joined ? i + surplus : i]) ? 1 : 0;
        return plausible;
    };
    std::optional<std::size_t> best;
    int mostPlausible = plausibleCells(header.size()) - 1;  // the surplus may also be at the end of the line
    for (const char* text : {"JobName", "Constraints", "Comment", "SubmitLine", "WorkDir", "AdminComment"}) {
        const auto column = static_cast<std::size_t>(std::ranges::find(header, text) - header.begin());
        if (column == header.size()) continue;
        const int plausible = plausibleCells(column);
        if (plausible <= mostPlausible) continue;
        mostPlausible = plausible;
        best = column;
    }
    if (!best) return;
    const auto first = fields.begin() + static_cast<std::ptrdiff_t>(*best),
               last = first + static_cast<std::ptrdiff_t>(surplus);
    *first = {first->data(), last->data() + last->size()};
    fields.erase(first + 1, last + 1);
}

std::string csvFromDelimited(std::string_view text, std::string_view headerLine, char delimiter) {
    const SacctFields header = sacctFields(headerLine, delimiter);
    std::string csv;
    for (; !text.empty(); csv += '\n') {
        SacctFields fields = sacctFields(takeSacctField(text, '\n'), delimiter);
        if (fields.size() > header.size()) joinSurplusFields(fields, header);
        if (fields.back().empty()) fields.pop_back();
        for (const std::string_view field : fields) appendSacctCell(csv, field);
    }
    return csv;
}

/// The number at the end of "gres/gpu=2", "gpu:v100:2" or "gpu:2(IDX:0-1)".
std::optional<double> countOfResource(std::string_view entry) {
    entry = entry.substr(0, entry.find('('));
    entry.remove_prefix(entry.find_last_of("=:") + 1);
    double count = 0;
    const auto [end, error] = std::from_chars(entry.data(), entry.data() + entry.size(), count);
    return error == std::errc() && end == entry.data() + entry.size() ? std::optional(count) : std::nullopt;
}

}  // namespace

std::optional<std::string> csvFromSacct(std::string_view text) {
    constexpr int kLinesAboveData = 10;  // such as the command, if it was copied from a terminal
    const auto has = [](std::string_view line, std::string_view part) {
        return line.find(part) != std::string_view::npos;
    };
    if (text.starts_with("sep=")) return std::nullopt;
    std::string_view rest = text;
    for (int i = 0; i < kLinesAboveData; ++i) {
        const std::string_view line = takeSacctField(rest, '\n');
        if (isDashedRule(line)) return csvFromFixedWidth(text, line);
        if (has(line, ",") || has(line, "\"") || !(has(line, "TRES") || has(line, "GRES"))) continue;
        for (const char delimiter : {'|', ';', '\t'})
            if (has(line, {&delimiter, 1})) return csvFromDelimited(text, line, delimiter);
    }
    return std::nullopt;
}

std::optional<double> gpusInTres(std::string_view cell) {
    if (cell.find_first_of("=:") == std::string_view::npos && cell != "gpu") return std::nullopt;
    // Slurm lists the GPUs of each type and usually also their total, and all of them before mem and node.
    bool complete = !cell.ends_with('+');
    double typed = 0;
    while (!cell.empty()) {
        std::string_view entry = takeSacctField(cell, ',');
        complete = complete || entry.starts_with("mem") || entry.starts_with("node");
        if (entry.starts_with("gres/") || entry.starts_with("gres:")) entry.remove_prefix(5);
        if (entry.substr(0, entry.find_first_of("=:")) != "gpu" || entry.ends_with('+')) continue;
        const std::optional<double> count = countOfResource(entry);
        if (entry.starts_with("gpu=")) return count;
        typed += count.value_or(1);
    }
    return complete ? std::optional(typed) : std::nullopt;
}

bool isSlurmStepId(std::string_view id) {
    const std::size_t dot = id.find_first_not_of("0123456789_+");
    return dot != 0 && dot != std::string_view::npos && id[dot] == '.' && isSlurmStepName(id.substr(dot + 1));
}

bool isSlurmStepName(std::string_view name) {
    return std::ranges::any_of(std::array{"batch", "extern", "interactive"}, [name](std::string_view step) {
        return name.ends_with('+') ? step.starts_with(name.substr(0, name.size() - 1)) : step == name;
    });
}

}  // namespace rondo
