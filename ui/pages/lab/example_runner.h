#pragma once

#include <QObject>

namespace rondo::ui {

class CuriousPanel;
class ExampleAnswers;
class KeptRuns;
class LeftoverRun;
class PresetHint;
class QuestionPage;
class RunController;
class RunSeries;
class RunStarter;
class SettingsDocument;

/// Brings the result of an example's settings to the screen when it opens, and whenever the user releases one
/// of its controls. A known result comes from its recording. A simulated example runs at once, unless its
/// last run was slow; the caption below the controls then says so. Thread: GUI only.
class ExampleRunner final : public QObject {
    Q_OBJECT
    Q_PROPERTY(double patience MEMBER patience_)  // set by the journeys, whose runs share the cores
  public:
    struct Parts {
        QuestionPage& page;
        PresetHint& hint;
        SettingsDocument& document;
        RunController& controller;
        RunStarter& starter;
        RunSeries& series;
        LeftoverRun& leftover;
        KeptRuns& kept;
        ExampleAnswers& answers;
        CuriousPanel& inversion;
    };
    ExampleRunner(const Parts& parts, QObject* parent);
    /// Forgets the results and pending runs, for another experiment.
    void reset();
    /// Call it when an example has been opened.
    void runBaseline();
    void setRunsBaselines(bool on) { runsBaselines_ = on; }
    /// A run that takes more wall-clock seconds than this is slow.
    void setPatience(double seconds) { patience_ = seconds; }
    bool runsAtOnce() const;

  private:
    bool isShown() const;
    QString recordingToRecall() const;
    void bringUp();
    void start();
    void onRunEnded();
    void showCaption();
    void showNextStep();

    const Parts parts_;
    double patience_ = 10;
    bool runsBaselines_ = true, wasSlow_ = false, wasPaced_ = false, pending_ = false;
    bool hasStartedRun_ = false;  ///< since the settings were last replaced
    bool owesBaseline_ = false;   ///< the baseline waits for the run of the previous experiment to stop
};

}  // namespace rondo::ui
