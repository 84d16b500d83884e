#pragma once

#include <QObject>

namespace rondo::ui {

class KeptRuns;
class LeftoverRun;
class PresetHint;
class QuestionPage;
class RunController;
class RunSeries;
class RunStarter;
class SettingsDocument;

/// Runs a simulated example as soon as the user releases one of its controls, unless its last run was slow.
/// The caption below the controls says which of the two will happen. Thread: GUI only.
class ExampleRunner final : public QObject {
    Q_OBJECT
  public:
    struct Parts {
        QuestionPage& page;
        const PresetHint& hint;
        const SettingsDocument& document;
        const RunController& controller;
        RunStarter& starter;
        RunSeries& series;
        LeftoverRun& leftover;
        KeptRuns& kept;
    };
    ExampleRunner(const Parts& parts, QObject* parent);
    /// A run that takes more wall-clock seconds than this is slow.
    void setPatience(double seconds) { patience_ = seconds; }

  private:
    bool runsAtOnce() const;
    void onReleased();
    void onRunEnded();
    void showCaption();

    const Parts parts_;
    double patience_ = 5;
    bool wasSlow_ = false, wasPaced_ = false, pending_ = false;
};

}  // namespace rondo::ui
