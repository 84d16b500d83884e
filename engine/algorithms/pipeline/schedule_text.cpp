#include "engine/algorithms/pipeline/schedule_text.h"

#include <algorithm>
#include <cctype>
#include <charconv>
#include <span>
#include <vector>

#include "engine/algorithms/pipeline/schedule.h"
#include "engine/algorithms/pipeline/schedule_cells.h"
#include "engine/algorithms/pipeline/schedule_check.h"
#include "engine/algorithms/pipeline/schedule_csv.h"
#include "engine/base/text.h"
#include "engine/base/typed_input.h"

namespace rondo {

namespace {

/// Removes a number from the front of `text` and returns it.
std::optional<std::int32_t> takeNumber(std::string_view& text, int most) {
    std::int32_t value = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
    if (error != std::errc() || value < 0 || value >= most) return std::nullopt;
    text.remove_prefix(static_cast<std::size_t>(end - text.data()));
    return value;
}

/// In upper or lower case: F0, bw0.
std::optional<PipelineOp> opFrom(std::string_view written) {
    PipelineOp op;
    std::string upper(written);
    for (char& c : upper) c = static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
    std::string_view word = upper;
    if (word.starts_with("BW"))
        op.pass = Pass::Backward, word.remove_prefix(2);
    else if (word.starts_with('F'))
        op.pass = Pass::Forward, word.remove_prefix(1);
    else if (word.starts_with('B'))
        op.pass = Pass::BackwardInput, word.remove_prefix(1);
    else if (word.starts_with('W'))
        op.pass = Pass::BackwardWeight, word.remove_prefix(1);
    else
        return std::nullopt;
    const auto microBatch = takeNumber(word, kMaxScheduleMicroBatches);
    if (!microBatch) return std::nullopt;
    op.microBatch = *microBatch;
    if (word.empty()) return op;
    if (word.front() != '.') return std::nullopt;
    word.remove_prefix(1);
    const auto chunk = takeNumber(word, kMaxScheduleChunks);
    if (!chunk || !word.empty()) return std::nullopt;
    op.chunk = *chunk;
    return op;
}

std::vector<std::string_view> cut(std::string_view text, std::string_view at) {
    std::vector<std::string_view> pieces;
    for (std::size_t begin = 0; begin <= text.size();) {
        const std::size_t end = std::min(text.find_first_of(at, begin), text.size());
        pieces.push_back(text.substr(begin, end - begin));
        begin = end + 1;
    }
    return pieces;
}

/// Appends the operation in `word`, which may open or close an overlapped pair.
std::optional<std::string> appendOp(std::string_view word, std::vector<PipelineOp>& ops) {
    const std::string written(word.substr(0, 40));
    const bool opens = word.starts_with('('), closes = word.ends_with(')');
    if (opens) word.remove_prefix(1);
    if (closes) word.remove_suffix(1);
    auto op = opFrom(word);
    if (!op) return written + ", expected an operation such as F0, B0, W0, BW0 or F0.1";
    const bool inPair = !ops.empty() && ops.back().overlapsNext;
    if (closes != inPair || (inPair && (opens || !canOverlap(ops.back(), *op))))
        return written + ", expected an overlapped pair such as (F3.0 BW1.1): a forward and a backward pass";
    op->overlapsNext = opens;
    ops.push_back(*op);
    return std::nullopt;
}

bool isPlacementWord(std::string_view word) {
    return sameName(word.substr(0, word.find(':')), "placement");
}

/// `words` follow "placement": "v", "loop", or the stage of each part.
Result<ChunkPlacement> placementFrom(std::span<const std::string_view> words,
                                     const PipelineSchedule& schedule, const std::string& where) {
    if (words.size() == 1 && sameName(words[0], "loop")) return ChunkPlacement();
    if (words.size() == 1 && sameName(words[0], "v") && schedule.chunks == 2)
        return ChunkPlacement::vShape(schedule.stageCount());
    const Problem problem{where, "expected loop, v (with 2 chunks), or the stage of each of the " +
                                     counted(schedule.partCount(), "part") + " of the model, with " +
                                     std::to_string(schedule.chunks) + " on every stage"};
    std::vector<int> stageOfPart, held(schedule.stages.size());
    for (std::string_view word : words) {
        const auto stage = takeNumber(word, schedule.stageCount());
        if (!stage || !word.empty() || ++held[static_cast<std::size_t>(*stage)] > schedule.chunks)
            return problem;
        stageOfPart.push_back(*stage);
    }
    if (std::ssize(stageOfPart) != schedule.partCount()) return problem;
    return ChunkPlacement(stageOfPart, schedule.stageCount());
}

Result<PipelineSchedule> parseOwnNotation(std::string_view text) {
    PipelineSchedule schedule;
    std::vector<std::string> places;  // of each stage in the text
    std::vector<std::string_view> placement;
    std::string placementLine;
    for (const ScheduleRow& row : scheduleRows(text)) {
        std::vector<std::string_view> words = cut(row.text, " \t\r,;");
        std::erase(words, std::string_view());
        if (words.empty()) continue;
        const std::string line = "line " + std::to_string(row.line);
        if (isPlacementWord(words[0])) {
            if (!placement.empty()) return Problem{line, "the placement is given twice"};
            placement = std::move(words);
            placementLine = line + ", placement";
            continue;
        }
        const std::string& place = places.emplace_back(line + ", stage " + std::to_string(places.size()));
        std::vector<PipelineOp>& ops = schedule.stages.emplace_back();
        for (const std::string_view word : words) {
            if (const auto why = appendOp(word, ops)) return Problem{place, *why};
            schedule.microBatches = std::max(schedule.microBatches, ops.back().microBatch + 1);
            schedule.chunks = std::max(schedule.chunks, ops.back().chunk + 1);
        }
        if (ops.back().overlapsNext) return Problem{place, "the last overlapped pair has no closing bracket"};
        if (schedule.stageCount() > kMaxScheduleStages)
            return Problem{place,
                           "a schedule can have at most " + std::to_string(kMaxScheduleStages) + " stages"};
    }
    if (schedule.stages.empty())
        return Problem{"schedule",
                       "the schedule is empty; write one line per stage, or separate stages with \"/\""};
    if (writesBackwardAsB(text))
        for (std::vector<PipelineOp>& ops : schedule.stages)
            for (PipelineOp& op : ops)
                if (op.pass == Pass::BackwardInput) op.pass = Pass::Backward;
    if (const auto flaw = findIncomplete(schedule, ownNotation(schedule)))
        return Problem{places[static_cast<std::size_t>(flaw->stage)], flaw->what};
    if (placement.empty()) return schedule;
    auto placed = placementFrom(std::span(placement).subspan(1), schedule, placementLine);
    if (!placed) return placed.problems();
    schedule.placement = std::move(*placed);
    return schedule;
}

std::string placementText(const PipelineSchedule& schedule) {
    if (schedule.placement.isLoop()) return {};
    if (schedule.isVShaped()) return "placement v\n";
    std::string text = "placement";
    for (int part = 0; part < schedule.partCount(); ++part)
        text.append(" ").append(std::to_string(schedule.stageOf(part)));
    return text + '\n';
}

}  // namespace

bool writesBackwardAsB(std::string_view text) {
    bool hasB = false;
    for (const ScheduleRow& row : scheduleRows(text)) {
        if (row.text.find_first_of("Ww") != std::string::npos) return false;
        hasB |= row.text.find_first_of("Bb") != std::string::npos;
    }
    return hasB && !looksLikeCsvSchedule(text);
}

Result<PipelineSchedule> parseSchedule(std::string_view text) {
    if (!looksLikeCsvSchedule(text)) return parseOwnNotation(text);
    auto imported = parseCsvSchedule(text);
    if (!imported) return imported.problems();
    return std::move(imported).value().schedule;
}

std::string toText(const PipelineSchedule& schedule) {
    std::string text = placementText(schedule);
    for (const auto& ops : schedule.stages) {
        for (std::size_t i = 0; i < ops.size(); ++i) {
            if (i > 0) text += ' ';
            if (ops[i].overlapsNext) text += '(';
            text += nameOf(ops[i], schedule.chunks);
            if (i > 0 && ops[i - 1].overlapsNext) text += ')';
        }
        text += '\n';
    }
    return text;
}

namespace {

constexpr double kLongestPass = 1e12;

/// Splits a line at any of `marks`. Text in quotes is one cell, without the quotes.
std::vector<std::string> cellsOf(std::string_view line, std::string_view marks) {
    std::vector<std::string> cells(1);
    bool quoted = false;
    for (const char c : line) {
        if (c == '"')
            quoted = !quoted;
        else if (!quoted && marks.find(c) != std::string_view::npos)
            cells.emplace_back();
        else
            cells.back() += c;
    }
    const bool spaces = marks.find(' ') != std::string_view::npos;
    if (spaces) std::erase(cells, "");
    while (!cells.empty() && cells.back().find_first_not_of(' ') == std::string::npos) cells.pop_back();
    return cells;
}

bool isTypedNumber(const std::string& cell) {
    return !typedNumber(cell, false).plain.empty();
}

/// Cells are separated by commas, or by spaces if commas are decimal: "1,5 2,5 3". In "0.125, 0.250, 0.5"
/// commas separate.
std::vector<std::string> cellsOf(std::string_view line) {
    if (line.find_first_of(";\t|") != std::string_view::npos) return cellsOf(line, ";\t|");
    const auto words = cellsOf(line, " ");
    const bool both = line.find(", ") != std::string_view::npos;
    const bool numbers = !both && words.size() > 2 && std::all_of(words.begin(), words.end(), isTypedNumber);
    return numbers || line.find(',') == std::string_view::npos ? words : cellsOf(line, ",");
}

}  // namespace

Result<StageTimes> parseTimes(std::string_view text) {
    StageTimes times;
    int number = 0;
    for (const std::string_view line : cut(text, "\n")) {
        ++number;
        const auto cells = cellsOf(line.substr(0, line.find('#')));
        // A title or the names of columns.
        if (cells.empty() || (times.parts.empty() && std::none_of(cells.begin(), cells.end(), isTypedNumber)))
            continue;
        const std::string where = "line " + std::to_string(number);
        std::vector<double> values;
        for (const std::string& cell : cells) {
            const TypedNumber typed = typedNumber(cell, false);
            const double value = typed.value();
            if (!typed.other.empty())
                return Problem{where, cell.substr(0, 40) + " could mean " + typed.plain + " or " +
                                          typed.other + "; write it in one of these two forms"};
            if (!(value >= 0 && value <= kLongestPass))
                return Problem{where, cell.substr(0, 40) + ", expected a number from 0 to 1e12"};
            values.push_back(value);
        }
        if (values.size() != 3 && values.size() != 4)
            return Problem{where, counted(values.size(), "number") +
                                      ", expected forward, backward-input and backward-weight times, and "
                                      "optionally a message time"};
        times.parts.push_back({values[0], values[1], values[2], values.size() == 4 ? values[3] : 0});
    }
    return times;
}

}  // namespace rondo
