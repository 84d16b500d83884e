#pragma once

#include <vector>

#include "ui/pages/course/views/client/round_updates.h"
#include "ui/pages/course/views/client/run_grid_view.h"

namespace rondo::ui {

/// The view `updates`: one round's client updates as a cone around their aggregate (round_updates.h), seen
/// obliquely, on one scale for all runs. An update that is far longer than the honest ones is cut short and
/// labelled with its norm.
class UpdatesView final : public RunGridView {
  protected:
    void readScene() override;
    void paintCell(const Cell& cell) const override;
    int columns() const override;
    double columnWidth(int column, double total) const override;
    std::vector<LegendEntry> legend() const override;
    QString footnote() const override;
    NoteMark markOf(const LessonNote& note) const override {
        return note.target == "aggregate" ? NoteMark::Outline : NoteMark::Ring;
    }

  private:
    /// Maps the picture's units to pixels.
    struct Plane {
        QPointF origin;
        double scale = 1;
        QPointF at(QPointF vector) const { return origin + QPointF(vector.x(), -vector.y()) * scale; }
    };
    int round() const;  ///< from 1
    /// The factor by which a vector with this norm is drawn shorter; usually 1.
    double shortening(double norm) const;
    QPointF tipOf(const RoundUpdates::Update& update) const;
    QPointF aggregateTipOf(const RoundUpdates& round) const;
    QRectF extentOf(const RoundUpdates& round) const;
    /// The width that a run's picture is given, in the picture's units.
    double spanOf(const RoundUpdates& round) const;
    /// The room for labels around a cone, in pixels.
    QSizeF labelRoom() const { return QSizeF(8, 3.5) * stageTheme().fontPixels; }
    /// The same in every cell. Side by side, columnWidth() is in proportion to spanOf().
    double scaleIn(const Cell& cell) const;
    /// Shades the cone on which a typical honest update lies.
    void paintCone(const Cell& cell, const Plane& plane) const;
    void paintUpdates(const Cell& cell, const Plane& plane) const;
    void paintMarks(const Cell& cell, const Plane& plane) const;
    void paintAggregate(const Cell& cell, const Plane& plane) const;
    void paintLabels(const Cell& cell, const Plane& plane) const;
    /// Writes beside `point`, as close as there is free space, preferably in `direction`. Returns the text's
    /// box, which is empty if it fits nowhere.
    static QRectF writeNear(const Cell& cell, QPointF point, QPointF direction, const QString& text);

    std::vector<RoundUpdates> rounds_;  ///< by run
    double honestNorm_ = 1;             ///< the largest in any run
};

}  // namespace rondo::ui
