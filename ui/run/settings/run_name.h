#pragma once

#include <QString>

#include "engine/spec/run_spec.h"

namespace rondo::ui {

/// A name that says what a run is about: "Parameter server · 6 workers · one slow link". It never mentions
/// an attack, which a lecturer may be hiding from the class.
QString automaticName(const RunSpec& spec);

/// Where a run's name comes from, which decides how long it lasts.
enum class NameSource {
    Automatic,  ///< follows every change
    Example,    ///< lasts until the strategy, its size, the data, the model or a notable feature changes
    File,       ///< lasts until it mentions something that is no longer true
    User        ///< typed, and kept
};

/// True if a change from `before` to `after` ends the name, so that the automatic one takes over.
bool outdatesName(NameSource source, const RunSpec& before, const RunSpec& after);

}  // namespace rondo::ui
