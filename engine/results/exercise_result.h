#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/quantity.h"

namespace rondo {

/// A cost that an exercise limits. Messages are those through the busiest port; their released key is
/// "rounds".
enum class ExerciseCost { BytesPerRank, TotalBytes, Memory, Messages, Rounds, Seconds };
constexpr auto namesOf(ExerciseCost) {
    return nameList("bytes_per_rank", "total_bytes", "memory", "rounds", "dependent_rounds", "seconds");
}

struct CostCheck {
    ExerciseCost cost = ExerciseCost::Seconds;
    std::int64_t workers = 0;
    double measured = 0, target = 0;
    bool passed = false;

    std::string title() const {
        return std::string(
            nameList("Bytes per rank", "Bytes in total", "Memory", "Messages per rank", "Rounds", "Time")
                .at(static_cast<std::size_t>(cost)));
    }
    Quantity quantity() const {
        if (cost == ExerciseCost::Messages || cost == ExerciseCost::Rounds) return Quantity::Count;
        return cost == ExerciseCost::Seconds ? Quantity::Time : Quantity::Bytes;
    }
    std::string textOf(double value) const { return quantityText(value, quantity()); }
    static void fields(auto& io, auto& c) {
        io("name", c.cost);
        io("workers", c.workers);
        io("measured", c.measured);
        io("target", c.target);
        io("passed", c.passed);
    }
    bool operator==(const CostCheck&) const = default;
};

/// How a solution did at all world sizes of its exercise.
struct ExerciseCheck {
    std::string exercise;
    bool correct = false;  ///< it finished with the right values
    bool passed = false;   ///< it also met every target
    std::string feedback;
    std::vector<CostCheck> costs = {};
    /// False if the exercise's own check has failed, so that nothing is known about the solution. A recording
    /// may not say.
    std::optional<bool> graded = {};

    static void fields(auto& io, auto& c) {
        io("exercise", c.exercise);
        io("passed", c.passed);
        io("correct", c.correct);
        io("feedback", c.feedback);
        io("costs", c.costs);
        io.defaulted("graded", c.graded);
    }
    bool operator==(const ExerciseCheck&) const = default;
};

}  // namespace rondo
