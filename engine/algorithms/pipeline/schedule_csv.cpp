#include "engine/algorithms/pipeline/schedule_csv.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <map>
#include <optional>

#include "engine/algorithms/pipeline/schedule_cells.h"
#include "engine/algorithms/pipeline/schedule_check.h"
#include "engine/base/text.h"

namespace rondo {

namespace {

constexpr std::string_view kTorchPasses = "FIWB";  // in the order of Pass
constexpr std::string_view kOverlapSuffix = ")OVERLAP_F_B";
constexpr std::array<std::string_view, 7> kTorchCommunication{"SEND_F",  "RECV_F",  "SEND_B",     "RECV_B",
                                                              "UNSHARD", "RESHARD", "REDUCE_GRAD"};
constexpr std::string_view kDecimalDigits = "0123456789";

std::string torchAction(const PipelineSchedule& schedule, const PipelineOp& op, int stage) {
    return std::to_string(schedule.partOf(op, stage)) + kTorchPasses[static_cast<std::size_t>(op.pass)] +
           std::to_string(op.microBatch);
}

/// True if the word starts like "12F" or "(12F", whether or not it is a valid action.
bool startsLikeAction(std::string_view word) {
    if (word.starts_with('(')) word.remove_prefix(1);
    const std::size_t letter = word.find_first_not_of(kDecimalDigits);
    return letter > 0 && letter < word.size() && word[letter] >= 'A' && word[letter] <= 'Z';
}

/// Reads the rows with the model's parts in place of chunks, and numbers the chunks once all are known.
class CsvScheduleReader {
  public:
    ImportedSchedule read(std::string_view text) {
        for (const ScheduleRow& row : scheduleRows(text)) readRow(row);
        if (rows_.empty())
            throw BadInput(Problem{"schedule", "there are no actions; expected cells such as 0F0"});
        placeParts();
        const ScheduleNotation notation{
            [&](const PipelineOp& op, int stage) { return torchAction(schedule_, op, stage); }, "rank",
            "B or separate I and W"};
        auto flaw = findIncomplete(schedule_, notation);
        if (!flaw) flaw = findDeadlock(schedule_, notation);
        if (flaw) throw BadInput(Problem{placeOfFlaw(*flaw), flaw->what});
        if (ignored_ > 0)
            notes_.push_back(
                "Ignored " + counted(ignored_, "communication action") +
                " (SEND, RECV, UNSHARD, RESHARD, REDUCE_GRAD), because Rondo derives the messages "
                "from the passes.");
        return {std::move(schedule_), std::move(notes_)};
    }

  private:
    struct Row {
        int line = 0;
        std::vector<int> columns;  ///< of each operation
    };
    struct PartUse {
        std::size_t first = 0;  ///< the index of the rank's first operation on the part
        int actions = 0;
    };
    using PartUses = std::map<int, PartUse>;  ///< by rank

    std::string placeOfRank(int rank) const {
        return "row " + std::to_string(rows_[static_cast<std::size_t>(rank)].line) + " (rank " +
               std::to_string(rank) + ")";
    }
    std::string placeOfFlaw(const ScheduleFlaw& flaw) const {
        if (!flaw.index) return placeOfRank(flaw.stage);
        return placeOfRank(flaw.stage) + ", column " +
               std::to_string(rows_[static_cast<std::size_t>(flaw.stage)].columns[*flaw.index]);
    }
    int currentRank() const { return schedule_.stageCount() - 1; }
    [[noreturn]] void refuseCell(const std::string& why) const {
        throw BadInput(Problem{placeOfRank(currentRank()) + ", column " + std::to_string(cell_->column),
                               cell_->quoted() + why});
    }

    void readRow(const ScheduleRow& row) {
        const std::vector<ScheduleCell> cells = scheduleCells(row.text);
        if (cells.empty()) return;
        if (rows_.empty() && std::ranges::none_of(cells, [](const ScheduleCell& cell) {
                return startsLikeAction(cell.word);
            })) {
            notes_ = {"Ignored the text up to row " + std::to_string(row.line) + ", which has no actions."};
            return;
        }
        rows_.push_back({row.line, {}});
        schedule_.stages.emplace_back();
        for (const ScheduleCell& cell : cells) {
            cell_ = &cell;
            if (schedule_.stageCount() > kMaxScheduleStages)
                refuseCell(": a schedule can have at most " + counted(kMaxScheduleStages, "rank"));
            if (cell.word.starts_with('('))
                readPair(cell.word);
            else if (const auto op = readAction(cell.word))
                add(*op);
            else
                ++ignored_;
        }
    }

    void readPair(std::string_view word) {
        const std::size_t middle = word.find(';');
        std::optional<PipelineOp> first, second;
        if (word.ends_with(kOverlapSuffix) && middle != std::string_view::npos) {
            word.remove_suffix(kOverlapSuffix.size());
            first = readAction(word.substr(1, middle - 1));
            second = readAction(word.substr(middle + 1));
        }
        if (!first || !second || !canOverlap(*first, *second))
            refuseCell(", expected a forward pass and then a backward pass, such as (0F3;3B1)OVERLAP_F_B");
        first->overlapsNext = true;
        add(*first);
        add(*second);
    }

    /// Empty for a communication action. The result has the part as its chunk.
    std::optional<PipelineOp> readAction(std::string_view word) const {
        const std::size_t begin = std::min(word.find_first_not_of(kDecimalDigits), word.size());
        const std::size_t end = std::min(word.find_first_of(kDecimalDigits, begin), word.size());
        const std::string_view action = word.substr(begin, end - begin), microBatch = word.substr(end);
        const bool numbered =
            begin > 0 && microBatch.find_first_not_of(kDecimalDigits) == std::string_view::npos;
        if (numbered && std::ranges::count(kTorchCommunication, action) > 0) return std::nullopt;
        const std::size_t pass = action.size() == 1 ? kTorchPasses.find(action) : std::string_view::npos;
        if (!numbered || pass == std::string_view::npos || microBatch.empty())
            refuseCell(", expected a stage, an action (F, I, W or B) and a micro-batch, such as 0F3");
        return PipelineOp{static_cast<Pass>(pass),
                          number(microBatch, kMaxScheduleMicroBatches, "micro-batch"),
                          number(word.substr(0, begin), kMaxScheduleStages * kMaxScheduleChunks, "stage")};
    }

    int number(std::string_view digits, int limit, const char* what) const {
        int value = 0;
        if (std::from_chars(digits.data(), digits.data() + digits.size(), value).ec != std::errc() ||
            value >= limit)
            refuseCell(std::string(", expected a ") + what + " from 0 to " + std::to_string(limit - 1));
        return value;
    }

    void add(const PipelineOp& op) {
        ++usesOfPart_[op.chunk]
              .try_emplace(currentRank(), PartUse{schedule_.stages.back().size()})
              .first->second.actions;
        schedule_.microBatches = std::max(schedule_.microBatches, op.microBatch + 1);
        schedule_.stages.back().push_back(op);
        rows_.back().columns.push_back(cell_->column);
    }

    [[noreturn]] void refuseUse(int rank, const PartUse& use, const std::string& why) const {
        throw BadInput(Problem{placeOfFlaw({rank, use.first, {}}), why});
    }

    /// The row with the most actions of a part holds it, and any other row that names it is wrong. A tie goes
    /// to the rank that a loop would give the part.
    int holderOf(int part, const PartUses& uses) const {
        const int holder =
            std::ranges::max_element(uses, {}, [&](const auto& one) {
                return std::pair(one.second.actions, one.first == part % schedule_.stageCount());
            })->first;
        for (const auto& [rank, use] : uses)
            if (rank != holder)
                refuseUse(rank, use,
                          "stage " + std::to_string(part) + " is already in " + placeOfRank(holder) +
                              "; a stage belongs to one rank");
        return holder;
    }

    /// The last part is probably a typing error if its rank has another part with far more actions.
    void refuseStrayPart() const {
        const auto& [part, uses] = *usesOfPart_.rbegin();
        const auto& [rank, use] = *uses.begin();
        for (const auto& [other, otherUses] : usesOfPart_)
            if (otherUses.contains(rank) && otherUses.at(rank).actions >= 3 * use.actions)
                refuseUse(rank, use,
                          "stage " + std::to_string(part) + " has only " + counted(use.actions, "action") +
                              "; did you mean stage " + std::to_string(other) + "?");
    }

    void placeParts() {
        std::vector<int> ranks, held(rows_.size());
        for (const auto& [part, uses] : usesOfPart_) {
            ranks.push_back(holderOf(part, uses));
            ++held[static_cast<std::size_t>(ranks.back())];
        }
        if (ranks.empty()) checkHeld(0, held, 0);
        refuseStrayPart();
        int absent = 0;
        while (usesOfPart_.contains(absent)) ++absent;
        if (const auto& [last, uses] = *usesOfPart_.rbegin(); absent < last)
            refuseUse(
                ranks.back(), uses.begin()->second,
                "it has stage " + std::to_string(last) + ", but no row has stage " + std::to_string(absent));
        const auto typical = std::ranges::max_element(
            held, {}, [&](int parts) { return parts > 0 ? std::ranges::count(held, parts) : 0; });
        for (int rank = 0; rank < schedule_.stageCount(); ++rank)
            checkHeld(rank, held, static_cast<int>(typical - held.begin()));
        schedule_.chunks = *typical;
        schedule_.placement = ChunkPlacement(ranks, schedule_.stageCount());
        for (auto& ops : schedule_.stages)
            for (PipelineOp& op : ops) op.chunk = schedule_.chunkOf(op.chunk);
    }

    /// `held` is the number of parts by rank.
    void checkHeld(int rank, const std::vector<int>& held, int typicalRank) const {
        const int parts = held[static_cast<std::size_t>(rank)],
                  expected = held[static_cast<std::size_t>(typicalRank)];
        const auto refuse = [&](const std::string& why) { throw BadInput(Problem{placeOfRank(rank), why}); };
        if (parts == 0) refuse("it has no forward or backward pass");
        if (parts > kMaxScheduleChunks)
            refuse("it has " + counted(parts, "stage") + ", expected at most " +
                   std::to_string(kMaxScheduleChunks));
        if (parts != expected)
            refuse("it has " + counted(parts, "stage") + ", but rank " + std::to_string(typicalRank) +
                   " has " + std::to_string(expected) +
                   "; Rondo needs the same number of stages on every rank");
    }

    PipelineSchedule schedule_;
    std::vector<Row> rows_;  ///< by rank
    std::map<int, PartUses> usesOfPart_;
    const ScheduleCell* cell_ = nullptr;  ///< the one being read
    std::int64_t ignored_ = 0;
    std::vector<std::string> notes_;
};

}  // namespace

bool looksLikeCsvSchedule(std::string_view text) {
    for (const ScheduleRow& row : scheduleRows(text))
        for (const ScheduleCell& cell : scheduleCells(row.text)) {
            if (startsLikeAction(cell.word)) return true;
            const std::size_t digit = cell.word.find_first_not_of("(FBW");
            if (digit > 0 && digit < cell.word.size() &&
                kDecimalDigits.find(cell.word[digit]) != std::string::npos)
                return false;
        }
    return false;
}

Result<ImportedSchedule> parseCsvSchedule(std::string_view text) {
    try {
        return CsvScheduleReader().read(text);
    } catch (const BadInput& bad) {
        return bad.problems();
    }
}

Result<ImportedSchedule> importSchedule(std::string_view text) {
    if (looksLikeCsvSchedule(text)) return parseCsvSchedule(text);
    auto schedule = parseSchedule(text);
    if (!schedule) return schedule.problems();
    return ImportedSchedule{std::move(*schedule), {}};
}

Result<std::string> toCsv(const PipelineSchedule& schedule) {
    if (schedule.weights != WeightUse::Latest)
        return Problem{"schedule",
                       "PyTorch's CSV format describes one step that ends with a flush, and the PipeDream "
                       "schedules never flush; 1f1b has the same order with a flush"};
    if (schedule.frozenParts > 0)
        return Problem{
            "schedule",
            "PyTorch's CSV format needs a backward pass on every stage; export the schedule without "
            "frozen chunks"};
    std::string text;
    for (int stage = 0; stage < schedule.stageCount(); ++stage) {
        const std::vector<PipelineOp>& ops = schedule.stages[static_cast<std::size_t>(stage)];
        for (std::size_t i = 0; i < ops.size(); ++i) {
            const bool endsPair = i > 0 && ops[i - 1].overlapsNext;
            if (i > 0) text += endsPair ? ';' : ',';
            if (ops[i].overlapsNext) text += '(';
            text += torchAction(schedule, ops[i], stage);
            if (endsPair) text += kOverlapSuffix;
        }
        text += '\n';
    }
    return text;
}

std::string whyPyTorchFails(const PipelineSchedule& schedule) {
    const int last = schedule.partCount() - 1, stage = schedule.stageOf(last);
    int next = 0;
    for (const PipelineOp& op : schedule.stages[static_cast<std::size_t>(stage)])
        if (op.pass == Pass::Forward && schedule.partOf(op, stage) == last && op.microBatch != next++)
            return "PyTorch cannot train this order: it needs the last stage's forward passes in the order "
                   "of their "
                   "micro-batches";
    return {};
}

}  // namespace rondo
