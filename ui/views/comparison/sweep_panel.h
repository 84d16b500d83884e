#pragma once

#include <QWidget>

#include "ui/kit/side_job.h"
#include "ui/kit/themed.h"
#include "ui/views/comparison/sweep_points.h"

class QComboBox;
class QPushButton;

namespace rondo::ui {

class FittingLabel;
class BackgroundRuns;

/// A metric against one setting, predicted point by point in the background, and then trained if the setting
/// affects learning. While it is visible, it follows
/// the other settings in the form. Thread: GUI only.
class SweepPanel final : public Themed<QWidget> {
    Q_OBJECT
  public:
    SweepPanel();
    /// It appears only when a sweep is asked for.
    static bool concerns(const RunSpec&) { return false; }
    /// `engine` is rondo-cli. Without it, no point is trained.
    void setEngine(const QString& engine);
    void sweep(SweepAxis axis);
    void setPreview(const ResolvedRun& next);
    void setShowsPredictions(bool on);
    void mirror(const SweepPanel& shown);
    Sheet sheet() const { return chart_->sheet(); }
    bool underWay() const;

  protected:
    void themeChanged() override;
    void showEvent(QShowEvent* event) override;
    void paintEvent(QPaintEvent* event) override;

  private:
    void start();
    void cancel();
    bool trains() const;
    void trainAll();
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
    BackgroundRuns* trainer_ = nullptr;
    struct Training {
        std::size_t point = 0;
        RunSpec spec;
    };
    std::vector<Training> training_;  ///< the points that have no result yet
    std::size_t trained_ = 0;
    QString failure_;  ///< why a point has no result
    SideJob job_;
};

}  // namespace rondo::ui
