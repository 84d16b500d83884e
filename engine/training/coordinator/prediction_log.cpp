#include "engine/training/coordinator/prediction_log.h"

#include <algorithm>
#include <utility>

namespace rondo {

void PredictionLog::scoreClientsWith(ClientScorer scorer) {
    if (!scorer_) isRecorded_ = false;
    scorer_ = std::move(scorer);
}

std::optional<PredictionsCounted> PredictionLog::add(std::int64_t step, Scores scores) {
    latest_ = std::move(scores);
    step_ = step;
    isRecorded_ = false;
    if (++evaluations_ < nextDue_) return std::nullopt;
    return flush();
}

std::optional<PredictionsCounted> PredictionLog::flush() {
    if (!latest_ || std::exchange(isRecorded_, true)) return std::nullopt;
    PredictionsCounted event = latest_->confusion.toEvent();
    if (event.counts.empty()) return std::nullopt;
    event.step = static_cast<std::int32_t>(step_);
    if (scorer_) event.clientAccuracies = scorer_(latest_->predicted);
    const std::int64_t values = std::ssize(event.counts) + std::ssize(event.clientAccuracies);
    nextDue_ = evaluations_ + 1 + std::min((values - 1) / kValuesPerEvaluation, evaluations_ / 2);
    return event;
}

}  // namespace rondo
