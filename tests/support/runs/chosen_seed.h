#pragma once

#include <QtGlobal>
#include <optional>

namespace rondo::test {

/// The seed with which tests/seeds asks to repeat the runs of hints and lessons. Without one they keep their
/// own.
inline std::optional<int> chosenSeed() {
    bool isSet = false;
    const int seed = qEnvironmentVariableIntValue("RONDO_SEED", &isSet);
    return isSet ? std::optional(seed) : std::nullopt;
}

/// Prints a measured value, for the ranges that tests/seeds shows. `name` must be the same for every seed.
inline void logMeasurement(const char* name, double value) {
    if (chosenSeed()) qInfo("measured %s: %.6g", name, value);
}

}  // namespace rondo::test
