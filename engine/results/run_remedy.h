#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "engine/estimate/delay.h"
#include "engine/spec/run_spec.h"

namespace rondo {

/// A change of the settings that addresses what is wrong with a run.
struct RunRemedy {
    enum class Price : std::uint8_t { None, ChangesTraining, NeedsHardware };
    std::string title;             ///< "Split the batch by speed"
    std::vector<std::string> set;  ///< "path=value", as --set takes them
    Price price = Price::None;
    std::vector<BottleneckKind> relieves = {};  ///< None stands for computation
    std::string gain = {};                      ///< "2.1× faster"; empty if only a run can tell
    double speedup = 1;
    RunSpec spec = {};  ///< valid

    /// "Split the batch by speed: 2.1× faster", followed by its price if it has one.
    std::string text() const;
};

/// What --set takes to turn `from` into `to`.
std::vector<std::string> assignmentsBetween(const RunSpec& from, const RunSpec& to);
/// `spec` with the assignments of `remedy`. Empty if the result is invalid or nothing changes.
std::optional<RunSpec> withRemedy(const RunSpec& spec, const RunRemedy& remedy);

}  // namespace rondo
