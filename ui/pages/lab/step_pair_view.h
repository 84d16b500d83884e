#pragma once

#include <QWidget>

#include "ui/kit/themed.h"
#include "ui/pages/course/views/timeline/timeline_picture.h"
#include "ui/run/store/focus.h"

namespace rondo::ui {

class KeptRuns;

/// One step of the previous run above one of the current run, on one time axis. Thread: GUI only.
class StepPairView final : public Themed<QWidget> {
    Q_OBJECT
  public:
    StepPairView(const RunStore& store, const KeptRuns& kept, const Focus& focus);
    /// False where the steps of a run differ by design, so that one does not stand for all.
    static bool concerns(const RunSpec& spec);
    void mirror(const StepPairView& shown) { steps_ = shown.steps_; }
    /// The lanes with their places: none, the previous run's alone, or those of both runs.
    TimelinePicture picture() const;

  private:
    struct Step {
        qint64 begun = 0;  ///< identifies the run
        RunSpec spec;
        TimelineRun lanes;
    };
    void paintEvent(QPaintEvent* event) override;
    void takeStep();
    std::vector<const Step*> shownSteps() const;

    const RunStore& store_;
    const KeptRuns& kept_;
    const Focus& focus_;
    std::vector<Step> steps_;  ///< of the latest runs
};

}  // namespace rondo::ui
