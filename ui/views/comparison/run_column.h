#pragma once

#include <QWidget>

#include "ui/kit/themed.h"
#include "ui/run/sources/recordings.h"
#include "ui/run/store/focus.h"
#include "ui/views/curves/kept_runs.h"

class QLabel;

namespace rondo::ui {

class FittingLabel;
class TimelineView;
class TopologyView;

struct ComparedRecording {
    QString file;
    QString name = {};             ///< the recording's own if empty
    std::optional<int> slot = {};  ///< its RunStyle, if it is kept
};

/// One recording under its name, with the Lab's picture and timeline. Thread: GUI only.
class RunColumn final : public Themed<QWidget> {
    Q_OBJECT
  public:
    explicit RunColumn(QString letter);
    ~RunColumn() override;
    void load(const ComparedRecording& recording);
    /// Cancels loading, and frees the events.
    void clear();

    /// Empty until the recording is loaded.
    const std::optional<KeptRun>& run() const { return run_; }
    const RunStore& store() const { return store_; }
    Focus& focus() { return focus_; }
    TimelineView& timeline() const { return *timeline_; }

    QString file() const { return source_.file; }
    std::optional<int> slot() const { return source_.slot; }

  Q_SIGNALS:
    void loaded();
    void failed(const QString& why);

  private:
    void themeChanged() override;
    void take(const Recording& recording);

    const QString letter_;
    ComparedRecording source_;
    RunStore store_;
    Focus focus_;
    std::optional<KeptRun> run_;
    RecordingLoader loader_;
    QLabel* swatch_;
    FittingLabel* name_;
    std::unique_ptr<TopologyView> picture_;  ///< destroyed before the store
    std::unique_ptr<TimelineView> timeline_;
};

}  // namespace rondo::ui
