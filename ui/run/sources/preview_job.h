#pragma once

#include <QTimer>
#include <QWidget>
#include <functional>
#include <memory>

#include "engine/results/time_shares.h"
#include "ui/kit/side_job.h"
#include "ui/run/store/run_store.h"

namespace rondo::ui {

/// What engine/preview/step_preview.h says about some settings.
struct PredictedStep {
    ResolvedRun run;
    RunStore events;  ///< empty if no step can be predicted
    SpeedVerdict verdict;
    Prediction prediction;
};

/// For a SideJob. Views that ask for the same settings share one result. Null only if `stop` was requested.
std::shared_ptr<const PredictedStep> predictStep(const ResolvedRun& run, const std::stop_token& stop);

/// Calls predictStep() for a view, which keeps its previous picture meanwhile. Thread: GUI only.
class PreviewJob final : public QObject {
    Q_OBJECT
  public:
    explicit PreviewJob(QWidget& view);

    void start(const ResolvedRun& run, std::function<void(std::shared_ptr<const PredictedStep>)> done);
    void cancel() { job_.cancel(); }
    void finish() { job_.finish(); }
    bool pending() const { return job_.pending(); }
    /// Fades the view if its prediction is late. A quick one replaces the picture without a flicker.
    void paintFade(QPainter& painter) const;

  private:
    QWidget& view_;
    QTimer grace_{this};
    SideJob job_;
};

}  // namespace rondo::ui
