#pragma once

#include "ui/cluster/views/cluster_view.h"

namespace rondo::ui {

/// The machines, their uplinks and the queue at the time cursor. A worker can be dragged to another machine.
class MachinesView final : public ClusterView {
    Q_OBJECT
  public:
    explicit MachinesView(ClusterFocus& focus, QWidget* parent = nullptr);
    /// If false, workers cannot be moved and machines cannot be failed. True at first.
    void setEditable(bool editable);

    void paint(QPainter& painter, const QRectF& box, const Theme& theme) const override;
    QString tipAt(QPointF position) const override;

  Q_SIGNALS:
    // Both are meant for the time of the cursor.
    void moveRequested(int job, int worker, int machine);
    void failureRequested(int machine);
};

}  // namespace rondo::ui
