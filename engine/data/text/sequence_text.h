#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/spec/data_spec.h"

namespace rondo {

/// The samples of sequence models as people write them: characters of a text, or numbers such as "3 1 4".
/// Thread: any.
class SequenceText {
  public:
    /// `alphabet`: of a text (Dataset). Other data than texts and sequences can't be written.
    SequenceText(const DataSpec& data, std::u32string alphabet);

    /// The symbols after which a model goes on: of a task to copy or sort, the task and its mark. Throws
    /// BadInput, which names what the data doesn't have.
    std::vector<std::uint8_t> read(std::string_view text) const;
    std::string write(const std::vector<std::uint8_t>& symbols) const;
    /// How many symbols a model should add: those of the task's answer, or a line of text.
    std::int64_t continuation() const;
    /// Whether each symbol is drawn by its probability; else the most likely one is taken.
    bool draws() const { return !task_; }

  private:
    std::vector<std::uint8_t> readTask(std::string_view text) const;
    std::optional<SequencesData> task_;  ///< none: a text
    std::u32string alphabet_;
};

}  // namespace rondo
