#pragma once

#include <QObject>
#include <array>
#include <functional>

#include "ui/pages/lab/leftover_run.h"
#include "ui/pages/lab/outside_lab.h"
#include "ui/pages/lab/run_pair.h"
#include "ui/pages/lab/run_starter.h"
#include "ui/pages/lab/verdict_strip.h"

namespace rondo::ui {

class AccuracyExplainer;
class ExampleRunner;
class Frame;
class HostedClass;
class RunSeries;
class SettingsFiles;
class StudyLab;
class TickedRunsCheck;

/// The one owner of what the Lab shows. The form with its demo is always at the bottom. A script or
/// trace lies on it, then a study, and a pair of runs on top of all. Only this class ends a mode for the sake
/// of another, and only it applies their look. Thread: GUI only.
class LabModes final : public QObject {
    Q_OBJECT
  public:
    struct Parts {
        Frame& frame;
        LabPage& lab;
        PanelTabs& panels;
        SetupForm& form;
        Transport& transport;
        SettingsFiles& files;
        SettingsDocument& document;
        RunController& controller;
        RunStore& store;
        Focus& focus;
        RunStarter& starter;
        RunSeries& series;
        Comparison& comparison;
        KeptRuns& kept;
        LeftoverRun& leftover;
        PresetHint& hint;
        const HostedClass& hosted;
        MessageBar& messages;
        Session& session;
        QString program;                       ///< rondo-cli
        std::function<QString()> liveRunName;  ///< as the user knows it
    };
    explicit LabModes(Parts parts);

    OutsideLab& outside() { return *outside_; }
    ExampleAnswers& answers() { return *answers_; }
    AccuracyExplainer& explainer() { return *explainer_; }
    RunPair& pair() { return *pair_; }
    StudyLab& study() { return *study_; }
    /// A function that opens a script or trace as soon as a simulated run has stopped.
    template <class What>
    auto opener(void (OutsideLab::*open)(const What&)) {
        return [this, open](const What& what) {
            parts_.leftover.afterSimulation(std::bind_front(open, outside_, what));
        };
    }
    /// Asks the modes for their look again.
    void refresh();

  private:
    void connectTransitions();
    void returnToForm();
    void beginExperiment(const QString& name);
    void onReplaced();
    void showDemo(bool isReplaced);
    void connectAnswer();
    void connectExplainer();
    void connectFairCheck();
    void connectStudy();
    void showAnswerCard();
    void onBackgroundTraining();
    void showLiveRun(bool byUser);
    void onOutsideShown();
    void resetPanels();
    void describeForm(LabLook& look) const;

    const Parts parts_;
    RunPair* const pair_;
    OutsideLab* const outside_;
    StudyLab* const study_;
    ExampleAnswers* const answers_;
    AccuracyExplainer* const explainer_;
    TickedRunsCheck* const check_;
    VerdictStrip* const strip_;
    ExampleRunner* const runner_;
    const std::array<LabMode*, 3> modes_;  ///< above the form, the lowest first
    bool hidesDemo_ = false;
    bool nextServes_ = false;  ///< the task in the form, as it was shown last
};

}  // namespace rondo::ui
