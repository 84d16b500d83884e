#pragma once

#include <optional>

#include "ui/run/sources/preview_job.h"
#include "ui/run/store/shown_run.h"
#include "ui/run/store/verdict_feed.h"
#include "ui/views/panels/metrics_row.h"

namespace rondo::ui {

/// Three large numbers that suit the run, such as step time, traffic and efficiency. Before a run and after
/// an edit they are predictions, and are labelled so. Thread: GUI only.
class MetricsCard final : public MetricsRow {
    Q_OBJECT
  public:
    MetricsCard(const RunStore& store, const Focus& focus, QWidget* parent = nullptr);
    void setPreview(const ResolvedRun& next) { shown_.setPreview(next); }
    /// False where a prediction would give away the answer, as in a lesson: then only runs are shown.
    void setShowsPredictions(bool shows);
    void mirror(const MetricsCard& shown);

    const HeadlineMetrics& metrics() const override;

  private:
    void paintEvent(QPaintEvent* event) override;
    void onShownChanged();
    void invalidate();
    HeadlineMetrics currentMetrics() const;

    const RunStore& store_;
    const std::shared_ptr<const VerdictFeed> verdicts_;
    ShownRun shown_;
    PreviewJob predictor_{*this};
    bool showsPredictions_ = true;
    mutable std::optional<HeadlineMetrics> metrics_;  ///< computed when it is needed
};

}  // namespace rondo::ui
