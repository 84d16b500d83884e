#pragma once

#include <vector>

#include "ui/views/topology/collective_diagram.h"

namespace rondo::ui {

/// Workers on a ring, clockwise from the top. Beside each one, a bar for each chunk shows how many workers'
/// gradients it has summed. Also draws the naive all-reduce, which has one chunk, and a single worker.
class RingDiagram final : public CollectiveDiagram {
  public:
    using CollectiveDiagram::CollectiveDiagram;

    void paintLive(QPainter& painter, LabelPlacer& labels) const override;
    QStringList legend() const override;
    QString tipAt(QPointF point) const override;
    /// By worker and chunk: how many workers' gradients are in it. Empty if there are no bars.
    std::vector<std::vector<int>> chunkSums() const;

  private:
    DiagramLayout arrange(const QRectF& area) override;
    QColor colourOf(const Message& message) const override;
    int chunks() const;
    void connectNeighbours(DiagramLayout& layout, double roundness) const;
    void placeBars(const DiagramLayout& layout, QSizeF size);
    void paintBars(QPainter& painter, LabelPlacer& labels) const;
    void paintShortcuts(QPainter& painter) const;

    QPointF centre_;
    QSizeF radii_;
    std::vector<QRectF> bars_;  ///< by worker; empty if there is no room for them
};

}  // namespace rondo::ui
