#include "engine/results/class_scores.h"

#include <algorithm>
#include <cmath>
#include <utility>

namespace rondo {

ConfusionMatrix::ConfusionMatrix(int classes)
    : classes_(classes >= 0 && classes <= kMaxClasses ? classes : 0), cells_(placeOf(classes_, 0)) {}

ConfusionMatrix::ConfusionMatrix(int classes, std::vector<std::int32_t> cells) : ConfusionMatrix(classes) {
    if (cells.size() == cells_.size())
        cells_ = std::move(cells);
    else
        *this = ConfusionMatrix();
}

ConfusionMatrix::ConfusionMatrix(const PredictionsCounted& event)
    : ConfusionMatrix(event.gaps.size() == event.counts.size() ? event.classes : 0) {
    std::int64_t cell = -1;
    for (std::size_t i = 0; classes_ > 0 && i < event.gaps.size(); ++i) {
        cell += std::int64_t{event.gaps[i]} + 1;
        if (event.gaps[i] < 0 || event.counts[i] < 0 || cell >= std::ssize(cells_))
            *this = ConfusionMatrix();
        else
            cells_[static_cast<std::size_t>(cell)] = event.counts[i];
    }
}

std::vector<ClassCounts> ConfusionMatrix::byClass() const {
    std::vector<ClassCounts> counts(static_cast<std::size_t>(classes_));
    for (int label = 0; label < classes_; ++label) {
        ClassCounts& ofLabel = counts[static_cast<std::size_t>(label)];
        ofLabel.correct = at(label, label);
        for (int predicted = 0; predicted < classes_; ++predicted) {
            ofLabel.testSamples += at(label, predicted);
            counts[static_cast<std::size_t>(predicted)].predicted += at(label, predicted);
        }
    }
    return counts;
}

PredictionsCounted ConfusionMatrix::toEvent() const {
    PredictionsCounted event;
    event.classes = classes_;
    std::int32_t gap = 0;
    for (const std::int32_t count : cells_) {
        if (count == 0) {
            ++gap;
            continue;
        }
        event.gaps.push_back(std::exchange(gap, 0));
        event.counts.push_back(count);
    }
    return event;
}

std::optional<ClassScores> scoresOf(const ClassCounts& counts) {
    if (counts.testSamples <= 0 && counts.predicted <= 0) return std::nullopt;
    const auto correctAmong = [&](double samples) {
        return samples > 0 ? static_cast<double>(counts.correct) / samples : 0;
    };
    const auto predicted = static_cast<double>(counts.predicted);
    const auto labelled = static_cast<double>(counts.testSamples);
    return ClassScores{.precision = correctAmong(predicted),
                       .recall = correctAmong(labelled),
                       .f1 = correctAmong((predicted + labelled) / 2)};
}

std::optional<ClassScores> macroAverage(std::span<const ClassCounts> classes) {
    ClassScores sum;
    double count = 0;
    for (const ClassCounts& one : classes) {
        const auto scores = scoresOf(one);
        if (!scores) continue;
        sum.precision += scores->precision;
        sum.recall += scores->recall;
        sum.f1 += scores->f1;
        ++count;
    }
    if (count == 0) return std::nullopt;
    return ClassScores{sum.precision / count, sum.recall / count, sum.f1 / count};
}

std::optional<std::size_t> weakestClass(std::span<const ClassCounts> classes) {
    std::optional<std::size_t> weakest;
    double lowest = 0;
    for (std::size_t i = 0; i < classes.size(); ++i) {
        if (classes[i].testSamples <= 0) continue;
        const double f1 = scoresOf(classes[i]).value_or(ClassScores()).f1;
        if (weakest && f1 >= lowest) continue;
        weakest = i;
        lowest = f1;
    }
    return weakest;
}

double majorityFraction(std::span<const ClassCounts> classes) {
    std::int64_t all = 0, most = 0;
    for (const ClassCounts& counts : classes) {
        all += counts.testSamples;
        most = std::max<std::int64_t>(most, counts.testSamples);
    }
    return all > 0 ? static_cast<double>(most) / static_cast<double>(all) : 0;
}

std::optional<double> rocAuc(std::span<const float> scores, std::span<const std::uint8_t> labels) {
    std::vector<float> negatives, positives;
    for (std::size_t i = 0; i < scores.size(); ++i) {
        if (std::isnan(scores[i])) return std::nullopt;
        (labels[i] == 1 ? positives : negatives).push_back(scores[i]);
    }
    if (negatives.empty() || positives.empty()) return std::nullopt;
    std::ranges::sort(negatives);
    double wins = 0;
    for (const float score : positives) {
        const auto tied = std::ranges::equal_range(negatives, score);
        wins += static_cast<double>(tied.begin() - negatives.begin()) + static_cast<double>(tied.size()) / 2;
    }
    return wins / static_cast<double>(positives.size()) / static_cast<double>(negatives.size());
}

}  // namespace rondo
