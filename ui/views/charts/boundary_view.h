#pragma once

#include <QImage>
#include <QWidget>
#include <memory>
#include <optional>
#include <stop_token>
#include <utility>

#include "ui/kit/side_job.h"
#include "ui/kit/themed.h"
#include "ui/run/settings/class_names.h"
#include "ui/run/store/run_store.h"
#include "ui/run/store/shown_run.h"
#include "ui/views/charts/data_sample.h"

namespace rondo::ui {

class KeptRuns;

/// The Data view: the training data of the run, or of the settings before a run. Points in the plane lie over
/// the model's decision boundary; images have their labels; tables and sequences show their first rows. Data
/// is read on another thread, and only while the view is visible. Thread: GUI only.
class BoundaryView final : public Themed<QWidget> {
    Q_OBJECT
  public:
    BoundaryView(const RunStore& store, ClassNames& names, QWidget* parent = nullptr);
    /// Also draws the previous run; `kept` must outlive the view.
    void setKept(const KeptRuns& kept);
    ~BoundaryView() override;
    void setPreview(const ResolvedRun& next) { shown_.setPreview(next); }
    void mirror(const BoundaryView& shown);
    /// Null while the data is being read, and if the run's events have samples.
    const DataSample* sample() const { return sample_.get(); }
    bool isReading() const { return reader_.busy(); }
    /// The square of the decision boundary.
    QRectF planeArea() const;
    QSize sizeHint() const override { return {300, 300}; }
    QSize minimumSizeHint() const override { return {180, 110}; }

  protected:
    void themeChanged() override;
    void paintEvent(QPaintEvent* event) override;
    void showEvent(QShowEvent* event) override;

  private:
    const RunSpec* shownSpec() const;
    bool showsRun() const { return store_.hasRun() && !shown_.showsPreview(); }
    /// From the run's events if they have any, else from the sample; null if neither has images or points.
    const DataPreview* preview() const;
    /// Empty unless the run has kept its samples private, and their files are not here.
    QString whySamplesAreMissing() const;
    QString className(int label) const;
    QRectF content() const;
    bool hasSideColumn() const;
    void refresh();
    void requestSample();
    void paintSquare(QPainter& painter, const QRectF& area, const QImage& plane, const RunStore& run) const;
    void paintBoundary(QPainter& painter) const;
    void paintBesidePrevious(QPainter& painter) const;
    void paintSideColumn(QPainter& painter, QRectF column, const QString& title, const QString& when) const;
    void paintTable(QPainter& painter, QRectF area) const;

    const RunStore& store_;
    ClassNames& names_;
    ShownRun shown_;
    QImage plane_;                              ///< one pixel for each cell
    std::shared_ptr<const RunStore> previous_;  ///< null unless it has a decision boundary
    QStringList labels_;                        ///< of the previous run and this one
    std::shared_ptr<const DataSample> sample_;
    std::optional<std::pair<DataSpec, std::int64_t>> requested_;  ///< the data and its seed
    std::stop_source stop_;
    SideJob reader_;
};

}  // namespace rondo::ui
