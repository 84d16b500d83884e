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

/// Up to four plots with one x axis and one legend of runs: usually loss, accuracy, the busiest link and step
/// time. The previous run stays as a grey dashed line, beside the kept runs. A loss that diverges is clipped
/// and flagged. Thread: GUI only.
class CurvePlot final : public Themed<QWidget> {
    Q_OBJECT
  public:
    using Along = ui::Along;

    CurvePlot(const RunStore& store, Focus& focus, QWidget* parent = nullptr);
    /// Also draws these runs and the previous one; `kept` must outlive the plot.
    void setKept(const KeptRuns& kept);
    /// The same, and also at the time cursor.
    void setBranchAction(QAction& branch);
    void setPreview(const ResolvedRun& next);
    void setShowsPredictions(bool on);
    void setPreparing(bool on);
    /// Leaves out the controls.
    void setCompact(bool on);
    /// Shows only the plots with these names, or the usual ones if there are none.
    void setPlots(const QStringList& names);
    /// Makes sure that the plot with this name is shown. Presets and shortcuts name two of them like panels.
    void showSection(const QString& name);
    /// Undoes the user's choice of plots, for another experiment.
    void reset();

    /// Until this is called or the user chooses, the axis shows steps, or time if the previous run took its
    /// steps at another speed.
    void setAlong(Along along);
    Along along() const;
    void setLogarithmic(bool on);
    bool isLogarithmic() const;
    void setSmooth(bool on);

    /// Shows what `shown` shows, for an exported image, where the axis has a title instead of a control.
    void mirror(const CurvePlot& shown);
    /// A row for each step or evaluation of the run, then of the kept runs that are drawn.
    Sheet sheet() const;
    CurveCanvas& canvas() const { return *canvas_; }
    QSize sizeHint() const override { return {theme().space(85), theme().space(85)}; }
    QSize minimumSizeHint() const override { return {theme().space(62), theme().space(40)}; }
    /// Less than a slide has, so that its type is larger there.
    QSize pictureSize() const;

  protected:
    void themeChanged() override;
    void resizeEvent(QResizeEvent* event) override;

  private:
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
    bool exported_ = false, compact_ = false, isPreparing_ = false;
    CurveCanvas* canvas_;
    QWidget* controls_;
    QComboBox* axis_;
    QToolButton *log_, *smooth_;
    QPushButton* branch_ = nullptr;
    const QAction* branchAction_ = nullptr;
};

}  // namespace rondo::ui
