#pragma once

#include <QStringList>

#include "ui/views/curves/kept_runs.h"

namespace rondo::ui {

/// What a change of the settings did: "With the median, accuracy reaches 88%. With the average, training
/// diverged."
struct ChangeOutcome {
    QStringList wordings;  ///< longest first; empty if the settings are the same
    bool alert = false;    ///< the changed run failed at its task

    static ChangeOutcome of(const KeptRun& changed, const KeptRun& previous, bool hideAttack);
};

}  // namespace rondo::ui
