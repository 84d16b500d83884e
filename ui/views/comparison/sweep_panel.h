#pragma once

#include <QWidget>

#include "ui/kit/side_job.h"
#include "ui/kit/themed.h"
#include "ui/views/comparison/sweep_points.h"

class QComboBox;
class QPushButton;

namespace rondo::ui {

class FittingLabel;

/// A metric against one setting, predicted point by point in the background. While it is visible, it follows
/// the other settings in the form. Thread: GUI only.
class SweepPanel final : public Themed<QWidget> {
    Q_OBJECT
  public:
    SweepPanel();
    /// It appears only when a sweep is asked for.
    static bool concerns(const RunSpec&) { return false; }
    void sweep(SweepAxis axis);
    void setPreview(const ResolvedRun& next);
    void setShowsPredictions(bool on);
    void mirror(const SweepPanel& shown);
    Sheet sheet() const { return chart_->sheet(); }
    bool underWay() const { return job_.pending(); }

  protected:
    void themeChanged() override;
    void showEvent(QShowEvent* event) override;
    void paintEvent(QPaintEvent* event) override;

  private:
    void start();
    void refresh();
    QStringList statusWordings() const;

    ResolvedRun run_;
    SweepAxis axis_;
    std::vector<SweepPoint> points_;
    QString chosenMetric_;  ///< empty until the user chooses one
    bool outdated_ = false, showsPredictions_ = true;
    FittingLabel *title_, *status_;
    QComboBox* metrics_;
    QPushButton* cancel_;
    LineChart* chart_;
    SideJob job_;
};

}  // namespace rondo::ui
