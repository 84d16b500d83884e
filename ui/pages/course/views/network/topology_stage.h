#pragma once

#include <algorithm>
#include <memory>
#include <vector>

#include "ui/pages/course/views/network/run_diagram.h"
#include "ui/pages/course/views/stage_view.h"

namespace rondo::ui {

/// The views `topology` and `map`: the diagrams of one or two runs, whose line widths share one scale. Its
/// replay shows one step of each on a shared clock, or the steps around a fault. Thread: GUI only.
class TopologyStage final : public StageView {
  public:
    QRectF anchorOf(const LessonNote& note) const override;
    bool isBlank() const override;
    int stackedPanels() const override { return std::max(1, static_cast<int>(panels_.size())); }
    double replaySeconds() const override;
    bool showsMoments() const override { return true; }

  protected:
    void refresh() override;
    void replayMoved() override;
    std::vector<QRectF> keepClear() const override;
    NoteMark markOf(const LessonNote& note) const override;
    void paintEvent(QPaintEvent* event) override;

  private:
    struct Panel {
        std::unique_ptr<RunDiagram> diagram;
        QRectF heading;
    };
    bool isMap() const { return scene().view.kind == "map"; }
    void arrangePanels(const QRectF& area);

    std::vector<Panel> panels_;  ///< one for each of the scene's runs
    QRectF title_, key_;
    QLineF divider_;
};

}  // namespace rondo::ui
