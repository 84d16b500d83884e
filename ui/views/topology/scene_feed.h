#pragma once

#include <QObject>
#include <memory>

#include "ui/kit/side_job.h"
#include "ui/run/store/shown_run.h"
#include "ui/run/store/verdict_feed.h"
#include "ui/views/topology/diagram_scene.h"

namespace rondo::ui {

/// Keeps a DiagramScene up to date. It chooses between the run and the preview, follows the run's verdict,
/// and predicts a preview on another thread. Thread: GUI only.
class SceneFeed final : public QObject {
    Q_OBJECT
  public:
    SceneFeed(const RunStore& store, const Focus& focus);

    DiagramScene& scene() { return scene_; }
    const DiagramScene& scene() const { return scene_; }
    void setPreview(const ResolvedRun& next);
    void setShowsPredictions(bool on);
    void mirror(const SceneFeed& shown);
    const RunVerdict& verdict() const { return verdicts_->verdict(); }
    bool isPredicting() const { return predictor_.pending(); }
    /// True if an edit of the picture would apply to the settings in the form.
    bool showsSettings() const;

  Q_SIGNALS:
    void subjectChanged();  ///< another run, other settings or their prediction: the diagram is obsolete
    void measured();        ///< the bottleneck, the link load or the time split changed

  private:
    void chooseSubject();
    void measure();
    void predict();
    void forgetMeasurements();

    const RunStore& store_;
    const std::shared_ptr<const VerdictFeed> verdicts_;
    ShownRun shown_;
    DiagramScene scene_;
    std::shared_ptr<const RunStore> predictedStep_;
    SideJob predictor_;
};

}  // namespace rondo::ui
