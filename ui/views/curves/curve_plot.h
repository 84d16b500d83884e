#pragma once

#include <QWidget>
#include <optional>

#include "ui/kit/sheet.h"
#include "ui/kit/themed.h"
#include "ui/run/store/focus.h"
#include "ui/views/curves/kept_runs.h"
#include "ui/views/curves/run_curves.h"

class QAction;
class QComboBox;
class QPushButton;
class QToolButton;

namespace rondo::ui {

class CurveCanvas;

/// Training loss and test accuracy as separate plots with one legend of runs, and the backdoor's success rate
/// and ε where a run has them. The previous run stays as a grey dashed line, beside the kept runs. A loss
/// that diverges is clipped and flagged. Thread: GUI only.
class CurvePlot final : public Themed<QWidget> {
    Q_OBJECT
  public:
    using Along = ui::Along;

    CurvePlot(const RunStore& store, Focus& focus, QWidget* parent = nullptr);
    /// Also draws these runs and the previous one; `kept` must outlive the plot.
    void setKept(const KeptRuns& kept);
    /// Offers the action as a button; it must outlive the plot.
    void setKeepAction(QAction& keep);
    /// The same, and also at the time cursor.
    void setBranchAction(QAction& branch);
    void setPreview(const RunSpec& next);
    void setPreparing(bool on);
    /// Leaves out the controls, and shows fewer and larger plots.
    void setCompact(bool on);

    /// Until this is called or the user chooses, the axis shows steps, or time if the previous run took its
    /// steps at another speed.
    void setAlong(Along along);
    void setLogarithmic(bool on);
    void setSmooth(bool on);

    /// Shows what `shown` shows, for an exported image, where the axis has a title instead of a control.
    void mirror(const CurvePlot& shown);
    /// A row for each step or evaluation of the run, then of the kept runs that are drawn.
    Sheet sheet() const;
    CurveCanvas& canvas() const { return *canvas_; }
    QSize sizeHint() const override { return {theme().space(85), theme().space(85)}; }
    QSize minimumSizeHint() const override { return {theme().space(62), theme().space(40)}; }
    /// Less than a slide has, so that its type is larger there.
    QSize pictureSize() const { return {30 * theme().fontPixels, 30 * theme().fontPixels}; }

  protected:
    void themeChanged() override;
    void resizeEvent(QResizeEvent* event) override;

  private:
    QPushButton* addLink(const QString& text, QAction& action);
    void fitBranchLink();
    void makeControls();
    bool isShapeOnly() const;
    std::vector<const RunSpec*> drawnRuns() const;
    bool mixesStepsAndRounds() const;
    Along automaticAxis() const;
    void offerAxes();
    void apply();

    const RunStore& store_;
    const KeptRuns* kept_ = nullptr;
    std::optional<Along> chosenAxis_;
    bool nextIsShapeOnly_ = false, exported_ = false, compact_ = false, isPreparing_ = false;
    CurveCanvas* canvas_;
    QWidget* controls_;
    QComboBox* axis_;
    QToolButton *log_, *smooth_;
    QPushButton* branch_ = nullptr;
    const QAction* branchAction_ = nullptr;
};

}  // namespace rondo::ui
