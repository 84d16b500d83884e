#pragma once

#include <vector>

#include "engine/settings/form.h"
#include "engine/spec/run_spec.h"

// A run's plain twin is one worker on the pooled data. It keeps the task, the test set, the model, the
// initial weights and the kind of optimiser. Every other setting has its default.

namespace rondo {

inline constexpr std::int64_t kOrdinaryBatch = 32;

/// The twin that trains on this many samples, at its optimiser's default rate. It is not validated.
RunSpec plainTwinOf(const RunSpec& spec, double samples);

/// Gives all workers or clients IID data. The column that named the clients does not become a feature.
void poolData(RunSpec& spec);

/// A setting that can affect learning, and that the twin does not share.
struct Departure {
    FormRow row;
    boost::json::value plain;       ///< the value that is closest to the twin within the run's strategy
    std::vector<FormRow> own = {};  ///< the settings that only this value brings into effect
};

/// Compares all settings, apart from the learning rate, the batch size and those that only affect the speed.
std::vector<Departure> departuresOf(const RunSpec& spec);

}  // namespace rondo
