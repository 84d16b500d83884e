#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <vector>

#include "engine/training/tensors/evaluator.h"

namespace rondo {

/// Keeps the predictions of a run's latest evaluation, and decides which evaluations record their counts.
///
/// Up to `kValuesPerEvaluation` counts and client accuracies are recorded every time. Longer lists are
/// recorded less and less often, until they average that many.
class PredictionLog {
  public:
    static constexpr std::int64_t kValuesPerEvaluation = 128;
    /// Each client's accuracy, given the predicted class of each test sample.
    using ClientScorer = std::function<std::vector<float>(std::span<const std::uint8_t>)>;

    explicit PredictionLog(const Dataset& data) : data_(data) {}
    void scoreClientsWith(ClientScorer scorer);
    /// Returns the event of this evaluation, without a stamp, if one is due.
    std::optional<Event> add(std::int64_t step, Scores scores);
    /// Returns the event of the latest evaluation, unless it has been returned already.
    std::optional<Event> flush();
    /// The latest evaluation, if it was at this step; otherwise null.
    const Scores* at(std::int64_t step) const { return latest_ && step_ == step ? &*latest_ : nullptr; }

  private:
    /// Delays the next event according to the size of this one.
    void recorded(std::int64_t values);

    const Dataset& data_;
    ClientScorer scorer_;
    std::optional<Scores> latest_;
    std::int64_t step_ = 0;
    std::int64_t evaluations_ = 0, nextDue_ = 0;
    bool isRecorded_ = false;
};

}  // namespace rondo
