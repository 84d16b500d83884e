#pragma once

#include <QPainter>
#include <optional>

#include "engine/algorithms/pipeline/schedule.h"
#include "ui/views/timeline/timeline_stages.h"

namespace rondo::ui {

/// Works out where a pass of a predicted pipeline goes when it is dragged along its row or moved by a key,
/// and whether the order is valid there.
class PassMover {
  public:
    /// A pass keeps this identity while its place changes.
    struct Grip {
        int rank = 0, stage = 0;
        PipelineOp op;
        QString name;  ///< "forward 5"
    };
    /// Both are empty if the pass would stay where it is.
    struct Move {
        std::optional<PipelineSchedule> order = {};
        QStringList refusal = {};
    };

    PassMover(const TimelineScene& scene, const TimelineStages& stages) : scene_(scene), stages_(stages) {}

    /// Empty unless the span is a pass of a prediction whose schedule has an order for each step.
    std::optional<Grip> gripOf(const PlacedSpan& span) const;
    std::optional<PlacedSpan> find(const Grip& grip) const;

    // The following take the latest settings, which may be ahead of the scene.
    Move moveBy(const RunSpec& spec, const Grip& grip, int places) const;
    /// Aims at the gap between passes that is nearest to `x`. Empty if that is the same gap as before.
    std::optional<Move> dragTo(const RunSpec& spec, const Grip& grip, double x);
    void endDrag() { target_.reset(); }
    /// An arrow from the pass to the place where it would go.
    void paintDrag(QPainter& painter, const Grip& grip) const;

  private:
    struct Target {
        std::size_t index = 0;
        double x = 0;
        bool isValid = true;
    };

    const TimelineScene& scene_;
    const TimelineStages& stages_;
    std::optional<Target> target_;
};

}  // namespace rondo::ui
