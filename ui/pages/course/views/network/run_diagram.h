#pragma once

#include <memory>

#include "ui/pages/course/player/stage_scene.h"
#include "ui/run/store/run_verdict.h"
#include "ui/views/topology/diagram.h"

namespace rondo::ui {

/// The Lab's diagram of one run of a lesson, with a caption below it. A run without events is drawn from its
/// settings alone, and never reveals an attack. Thread: GUI only.
class RunDiagram {
  public:
    /// `asMap` draws the machines in their sites instead of the strategy.
    RunDiagram(const StageRun& run, bool asMap);

    /// False if `run` needs a new RunDiagram.
    bool shows(const StageRun& run) const;
    /// Takes the events that have arrived since the last call, and fits the picture into `area`.
    void layOut(const QRectF& area, const Theme& theme);
    /// The bytes per step of the busiest line.
    double widestLinkBytes() const;
    void setWidestLinkBytes(double bytes) { scene_.widestLinkBytes = bytes; }

    bool canReplay() const { return replayed_.end > replayed_.begin; }
    /// The length of the step that the replay shows; 0 if it shows a fault, or nothing.
    double stepSeconds() const;
    /// Shows the moment at `fraction` of `longestStep`, or of the steps around the run's first fault. At 1 it
    /// shows the whole run.
    void showReplay(double fraction, double longestStep);

    /// Without a moment, it shows the whole run.
    void showMoment(std::optional<double> seconds);

    /// Returns the boxes of the nodes and labels.
    std::vector<QRectF> paint(QPainter& painter) const;
    /// Small boxes along the links, unless there are too many links to avoid.
    std::vector<QRectF> linkBoxes() const;
    QRectF anchorOf(const LessonNote& note) const;
    const DiagramScene& scene() const { return scene_; }
    bool isBlank() const { return diagram_->layout().nodes.empty(); }
    bool showsTimeSplit() const { return diagram_->showsTimeSplit() && !scene_.timeSplit.empty(); }

  private:
    void takeEvents();
    void replaceDiagram();
    QStringList captions() const;
    QRectF pictureArea() const;

    const std::shared_ptr<const RunStore> store_;
    const StageRun::State state_;
    const bool isMap_;
    Focus focus_;
    DiagramScene scene_;
    std::unique_ptr<Diagram> diagram_;
    quint64 eventsSeen_ = 0;
    RunInterval replayed_;
    QRectF area_;
    bool isReplaying_ = false;  ///< a moment that stands still has arrows instead of dots
};

}  // namespace rondo::ui
