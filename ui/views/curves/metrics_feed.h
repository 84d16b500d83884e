#pragma once

#include <optional>

#include "ui/run/sources/preview_job.h"
#include "ui/run/store/shown_run.h"
#include "ui/run/store/verdict_feed.h"
#include "ui/views/curves/metrics_values.h"

namespace rondo::ui {

/// Keeps the figures of a view up to date. Before a run and after an edit they are predictions, and are
/// labelled so. Thread: GUI only.
class MetricsFeed final : public QObject {
    Q_OBJECT
  public:
    MetricsFeed(const RunStore& store, const Focus& focus, QWidget& view);
    void setPreview(const ResolvedRun& next) { shown_.setPreview(next); }
    /// The settings in the form; empty before the first setPreview().
    const std::optional<ResolvedRun>& preview() const { return shown_.preview(); }
    /// False where a prediction would give away the answer, as in a lesson: then only runs are shown.
    void setShowsPredictions(bool shows);
    void mirror(const MetricsFeed& shown);

    const RunFigures& figures() const;
    /// Fades the view if its prediction is late.
    void paintFade(QPainter& painter) const { predictor_.paintFade(painter); }

  Q_SIGNALS:
    void changed();

  private:
    void onShownChanged();
    void invalidate();
    RunFigures currentFigures() const;

    const RunStore& store_;
    const std::shared_ptr<const VerdictFeed> verdicts_;
    ShownRun shown_;
    PreviewJob predictor_;
    bool showsPredictions_ = true;
    mutable std::optional<RunFigures> figures_;  ///< computed when they are needed
};

}  // namespace rondo::ui
