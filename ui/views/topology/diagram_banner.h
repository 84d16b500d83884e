#pragma once

#include <QStringList>

#include "ui/run/store/run_verdict.h"
#include "ui/views/topology/diagram.h"

namespace rondo::ui {

/// The sentences above a diagram: why the run failed, or else its bottleneck. What harms the model (an
/// attack, divergence, the diagram's own finding) comes before the bottleneck, which only costs time.
struct DiagramBanner {
    QStringList wordings;  ///< longest first
    bool alert = false;

    /// `predicting`: a prediction is on its way.
    static DiagramBanner of(const DiagramScene& scene, const Diagram& diagram, const RunVerdict& verdict,
                            bool predicting);
};

}  // namespace rondo::ui
