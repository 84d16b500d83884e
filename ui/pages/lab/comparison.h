#pragma once

#include <QObject>

#include "engine/results/verdict_remedies.h"
#include "ui/pages/lab/run_series.h"
#include "ui/run/settings/settings_document.h"

class QAction;
class QWidget;

namespace rondo::ui {

/// The actions for comparing runs: keep the run that is shown, train its baseline, try a remedy,
/// answer requests under a growing load. Thread: GUI only.
class Comparison final : public QObject {
    Q_OBJECT
  public:
    struct Actions {
        QAction *keep, *baseline, *knee;
    };
    Comparison(QWidget& window, RunSeries& series, RunStarter& starter, const RunStore& store,
               const KeptRuns& kept, SettingsDocument& document, MessageBar& messages);
    const Actions& actions() const { return actions_; }
    /// Keeps the run that is shown, and runs it again with the remedy. One for speed is then shown side by
    /// side. The form takes the remedy over, but a demo only does if the user asks for it.
    void runRemedy(const RunRemedy& remedy, VerdictKind kind);
    /// Puts the measured cluster of the finished run into the form.
    void simulateClass();
    /// Call it when RunStarter::mayBegin() may have changed.
    void refresh();

  Q_SIGNALS:
    /// Runs for a comparison have been started.
    void started();
    /// Runs of a model that answers requests have been started, under a growing load.
    void loadStarted();
    /// Two kept runs with these IDs are ready to be shown side by side.
    void pairFinished(int a, int b);

  private:
    void runUnderLoad();
    void onSeriesEnded();
    void offerToDemo(RunSpec tried);
    const ResolvedRun& compared() const;

    RunSeries& series_;
    RunStarter& starter_;
    const RunStore& store_;
    const KeptRuns& kept_;
    SettingsDocument& document_;
    MessageBar& messages_;
    Actions actions_;
    std::vector<KeptRuns::Entry> results_;    ///< that it compares
    std::optional<RunSpec> triedBesideDemo_;  ///< the remedy that is running
    bool wantsPair_ = false;                  ///< even if they are equally fast
};

}  // namespace rondo::ui
