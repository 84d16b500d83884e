#pragma once

#include <QWidget>
#include <optional>

#include "engine/model/large/plan_estimate.h"
#include "ui/kit/sheet.h"
#include "ui/kit/themed.h"
#include "ui/run/store/focus.h"
#include "ui/run/store/shown_run.h"

namespace rondo::ui {

/// Where the time of a large model's step goes on the busiest stage: the step at the time cursor or the
/// latest one, and the plan until a step has ended. It takes the place of the loss and accuracy plots.
/// Thread: GUI only.
class StepPartsView final : public Themed<QWidget> {
    Q_OBJECT
  public:
    StepPartsView(const RunStore& store, Focus& focus, QWidget* parent = nullptr);
    static bool concerns(const RunSpec& spec) { return traitsOf(spec).represented.has_value(); }
    void setPreview(const ResolvedRun& next) { shown_.setPreview(next); }
    void setShowsPredictions(bool shows);
    void mirror(const StepPartsView& shown);
    Sheet sheet() const;
    QSize sizeHint() const override { return {theme().space(85), theme().space(85)}; }
    QSize minimumSizeHint() const override { return {12 * theme().fontPixels, 140}; }

    struct Shown {
        StepBreakdown time;
        int step = kNone, stage = kNone;  ///< kNone for the plan
    };
    /// Empty if there is nothing to show. Measuring a step costs in proportion to its spans, once.
    std::optional<Shown> shown() const;

  protected:
    void paintEvent(QPaintEvent* event) override;

  private:
    void paintParts(QPainter& painter, const QRectF& area, const StepBreakdown& time) const;

    const RunStore& store_;
    const Focus& focus_;
    ShownRun shown_;
    bool showsPredictions_ = true;
    mutable std::optional<Shown> measured_;
};

}  // namespace rondo::ui
