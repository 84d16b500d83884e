#pragma once

#include <QPainter>
#include <QStringList>
#include <functional>
#include <vector>

#include "ui/views/topology/diagram_painting.h"

namespace rondo::ui {

/// An entry of the key below a diagram: a swatch, followed by its meaning.
struct KeyEntry {
    using Swatch = std::function<void(QPainter&, const QRectF&)>;
    QString text;
    Swatch swatch = {};
    double swatchUnits = 1;  ///< the swatch's width in DiagramScene::unit(); it is one unit high
};

/// Removes the room for a key from the bottom of `area` and returns it.
QRectF takeKeyRow(QRectF& area, const DiagramScene& scene);
/// Centres as many of the first entries in `row` as fit.
void paintKey(QPainter& painter, LabelPlacer& labels, const DiagramScene& scene, const QRectF& row,
              std::vector<KeyEntry> entries);
KeyEntry arrowKey(const QString& text, const ArrowStyle& style);

/// Paints the first wording that fits inside a node.
void paintNodeText(QPainter& painter, const DiagramScene& scene, const QRectF& box,
                   const QStringList& wordings, TextStyle style, const QColor& colour,
                   Qt::Alignment alignment = Qt::AlignCenter);
/// A rounded rectangle. Either colour may be invalid, which leaves that part out.
void paintRoundedBox(QPainter& painter, const QRectF& box, double radius, const QColor& fill,
                     const QColor& outline = {}, double width = 1, Qt::PenStyle style = Qt::SolidLine);
/// The card of a node, with the edges of two more behind it if it stands for a group.
void paintNodeCard(QPainter& painter, const DiagramScene& scene, const QRectF& box, bool isGroup,
                   bool alert = false);
/// A bar that is filled for the busy fraction of the time and hatched for the rest.
void paintBusyBar(QPainter& painter, const Theme& theme, const QRectF& bar, double busy, const QColor& fill);
/// "3", or "3–7" for a group.
QString rangeLabel(const DiagramNode& node);
/// Groups the indices 0 to `count` − 1 as groupRanks does.
std::vector<DiagramNode> groupIndices(int count, int maxNodes, const std::vector<int>& outliers);

}  // namespace rondo::ui
