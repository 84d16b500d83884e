#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <span>
#include <stop_token>
#include <vector>

#include "engine/data/dataset.h"
#include "engine/events/event.h"
#include "engine/training/tensors/replica.h"

namespace rondo {

// What a trained model says. Thread: any, with a replica of its own.

/// The probability of each class for one sample, whose values are as the model gets them. Of least squares,
/// whose outputs are no logits, each estimate's share of their sum. Throws BadInput if the sample has another
/// size or impossible values, and if the weights are no longer numbers.
std::vector<float> classProbabilities(const Replica& model, std::span<const double> sample);

/// The prediction of a regression model, in the target's units. Throws BadInput like classProbabilities().
double predictedValue(const Replica& model, std::span<const double> sample, const TargetSchema& target);

/// How a model of sequences goes on after these symbols.
struct Continuation {
    std::vector<float> shares;          ///< of the first symbol that follows
    std::vector<std::uint8_t> symbols;  ///< `count` of them, but no more than are ready at `until`
};
/// `draws`: by their probability, with the same random numbers each time; else the most likely ones. The
/// model sees as many of the last symbols as its samples have. Throws BadInput like classProbabilities().
Continuation goOn(const Replica& model, std::vector<std::uint8_t> symbols, std::int64_t count, bool draws,
                  std::chrono::steady_clock::time_point until);

/// The model on all test samples: how often it takes which label for which, and pictures or values of each
/// such case: at most 12 of each and 1 MB in all, the wrong ones before the right ones and the surest first.
/// Of sequences each position counts, and none is shown. Empty once stopped. Without stamp and step.
std::optional<ModelExamined> examine(const Replica& model, const Samples& test, const std::stop_token& stop);

}  // namespace rondo
