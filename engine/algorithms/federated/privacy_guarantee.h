#pragma once

#include <limits>
#include <span>
#include <string>
#include <string_view>

#include "engine/spec/run_spec.h"

namespace rondo {

struct DataSchema;
struct FaultHappened;

// The privacy accounting assumes that a client's data affects only its own clipped update: not the number of
// rounds, nor another client's samples or update, nor whether that update counts. A private run that may
// break this assumption still trains, with an infinite ε. Each reason below is a clause that names the
// setting.

/// Why ε is not known to hold for these settings. Empty if it holds, or if the run is not private.
std::string whyEpsilonIsVoid(const RunSpec& spec);
/// The same for a run that has read its data, and that these faults have hit, including injected ones.
std::string whyEpsilonIsVoid(const RunSpec& spec, const DataSchema& data,
                             std::span<const FaultHappened> faults);

inline constexpr double kUnboundedEpsilon = std::numeric_limits<double>::infinity();
/// The start of the notice that such a run publishes.
inline constexpr std::string_view kNoGuarantee = "This run has no privacy guarantee (ε is unbounded)";

/// Why a run with secure noise cannot be trained again, as a clause. Empty for any other run.
std::string whyNoiseIsUnrepeatable(const RunSpec& spec);

/// True if the list behind whyEpsilonIsVoid has an entry for `setting`: a standard path without list indices,
/// or "path=value" for a kind. Any other setting voids ε.
bool isClassifiedForPrivacy(std::string_view setting);

}  // namespace rondo
