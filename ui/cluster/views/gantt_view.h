#pragma once

#include "ui/cluster/views/cluster_view.h"

namespace rondo::ui {

enum class GanttRows { Jobs, Devices };

/// A Gantt chart with its legend, which can be scrubbed, zoomed and panned.
class GanttView final : public ClusterView {
    Q_OBJECT
  public:
    GanttView(ClusterFocus& focus, GanttRows rows, QWidget* parent = nullptr);

    void paint(QPainter& painter, const QRectF& box, const Theme& theme) const override;
    QString tipAt(QPointF position) const override;
};

}  // namespace rondo::ui
