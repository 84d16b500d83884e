#pragma once

#include <QStringList>

#include "engine/results/findings.h"
#include "ui/run/store/run_verdict.h"
#include "ui/views/topology/diagram.h"

namespace rondo::ui {

/// The verdict on a run: why it failed, or else what harms the model (no learning, divergence, an attack, a
/// lack of memory), or else its subject or its bottleneck.
struct DiagramBanner {
    QStringList wordings;  ///< longest first
    bool alert = false;
    Finding finding = Finding::None;  ///< what a remedy beside these sentences must address

    /// `predicting`: a prediction is on its way.
    static DiagramBanner of(const DiagramScene& scene, const Diagram& diagram, const RunVerdict& verdict,
                            bool predicting);
};

}  // namespace rondo::ui
