#pragma once

#include "ui/views/curves/metrics_feed.h"
#include "ui/views/panels/metrics_row.h"

namespace rondo::ui {

/// Three large numbers for a run that has no training curves: a serving run or a large model. Thread: GUI
/// only.
class MetricsCard final : public MetricsRow {
    Q_OBJECT
  public:
    MetricsCard(const RunStore& store, const Focus& focus, QWidget* parent = nullptr);
    void setPreview(const ResolvedRun& next) { feed_.setPreview(next); }
    void setShowsPredictions(bool shows) { feed_.setShowsPredictions(shows); }

    const HeadlineMetrics& metrics() const override { return feed_.figures().headline; }

  private:
    void paintEvent(QPaintEvent* event) override;

    MetricsFeed feed_;
};

}  // namespace rondo::ui
