#include "engine/training/coordinator/prediction_log.h"

#include <algorithm>
#include <utility>

#include "engine/results/regression_scores.h"

namespace rondo {

void PredictionLog::scoreClientsWith(ClientScorer scorer) {
    if (!scorer_) isRecorded_ = false;
    scorer_ = std::move(scorer);
}

std::optional<Event> PredictionLog::add(std::int64_t step, Scores scores) {
    latest_ = std::move(scores);
    step_ = step;
    isRecorded_ = false;
    if (++evaluations_ < nextDue_) return std::nullopt;
    return flush();
}

std::optional<Event> PredictionLog::flush() {
    if (!latest_ || std::exchange(isRecorded_, true)) return std::nullopt;
    if (!latest_->outputs.empty()) {
        ValuesPredicted values = plottedValues(data_, latest_->outputs);
        values.step = static_cast<std::int32_t>(step_);
        recorded(std::ssize(values.predicted));
        return values;
    }
    PredictionsCounted event = latest_->confusion.toEvent();
    if (event.counts.empty()) return std::nullopt;
    event.step = static_cast<std::int32_t>(step_);
    if (scorer_) event.clientAccuracies = scorer_(latest_->predicted);
    recorded(std::ssize(event.counts) + std::ssize(event.clientAccuracies));
    return event;
}

void PredictionLog::recorded(std::int64_t values) {
    nextDue_ = evaluations_ + 1 + std::min((values - 1) / kValuesPerEvaluation, evaluations_ / 2);
}

}  // namespace rondo
