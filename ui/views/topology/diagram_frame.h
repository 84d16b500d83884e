#pragma once

#include <QPainter>
#include <QRectF>
#include <QStringList>

#include "ui/views/topology/diagram.h"
#include "ui/views/topology/diagram_banner.h"

namespace rondo::ui {

/// The rows around a diagram: title and banner above it, legend and key below. Their places depend on the
/// size, the theme and the kind of diagram alone, so nothing moves during a run.
struct DiagramFrame {
    /// The rows that a view may leave out.
    struct Rows {
        bool key = false, banner = true;
    };
    QRectF heading, banner, picture, legend;
    QRectF key;      ///< empty without a key; may be the same row as `legend`
    QRectF buttons;  ///< at the right end of the last row

    static DiagramFrame of(const QRectF& view, const Theme& theme, const Rows& rows);
    void paintHeading(QPainter& painter, const DiagramScene& scene, const Diagram& diagram,
                      bool withTitle) const;
    /// The texts around the picture that may change with the moment.
    static QStringList captions(const DiagramScene& scene, const Diagram& diagram);
    void paintBanner(QPainter& painter, const Theme& theme, const DiagramBanner& text) const;
    /// The legend gives way to the latest fault. `hint` says what the user can do; it is left out first.
    void paintFooter(QPainter& painter, const DiagramScene& scene, const Diagram& diagram,
                     const QStringList& hint, bool hasButtons) const;
};

}  // namespace rondo::ui
