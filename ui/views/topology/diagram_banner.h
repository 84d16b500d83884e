#pragma once

#include <QStringList>

#include "ui/run/store/run_verdict.h"
#include "ui/views/topology/diagram_scene.h"

namespace rondo::ui {

/// The engine's verdict on what a scene shows, or else why there is none yet.
struct DiagramBanner {
    QStringList wordings;  ///< longest first
    bool alert = false;
    VerdictKind kind = VerdictKind::None;  ///< what a remedy beside these sentences must address

    /// `predicting`: a prediction is on its way.
    static DiagramBanner of(const DiagramScene& scene, const RunVerdict& measured, bool predicting);
};

}  // namespace rondo::ui
