#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "engine/algorithms/pipeline/schedule.h"

namespace rondo {

// The CSV format of torch.distributed.pipelining. Row r lists the actions of rank r in order, without a
// header. A cell is <stage><action><micro-batch>, where the stage is a part of the whole model, so the rows
// also define the placement. "(0F3;3B1)OVERLAP_F_B" is an overlapped pair.
//
//   PyTorch   F   I   W   B
//   Rondo     F   B   W   BW

struct ImportedSchedule {
    PipelineSchedule schedule;
    std::vector<std::string> notes;  ///< sentences for the user about what was ignored
};

/// True if the first operation in the text is written as PyTorch writes it, with its stage in front.
bool looksLikeCsvSchedule(std::string_view text);

/// Reads a complete schedule without deadlock, in which every rank holds equally many parts. Cells may be
/// quoted or empty, and separated by commas, semicolons, tabs or spaces. "/" also ends a row, and # starts a
/// comment. Title rows and the communication actions of PyTorch's compute_comms format are ignored with a
/// note, because Rondo derives the messages from the passes. Problems name row, column and cell.
Result<ImportedSchedule> parseCsvSchedule(std::string_view text);

/// Reads either this format or Rondo's own (parseSchedule).
Result<ImportedSchedule> importSchedule(std::string_view text);

/// Reading the result gives the same order and placement. The format cannot express frozen parts or schedules
/// without a flush, which are refused.
Result<std::string> toCsv(const PipelineSchedule& schedule);

/// Why PyTorch would load this schedule, but fail to train with it; empty if no reason is known.
std::string whyPyTorchFails(const PipelineSchedule& schedule);

}  // namespace rondo
