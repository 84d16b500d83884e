#pragma once

#include <QObject>
#include <functional>

#include "ui/run/settings/settings_document.h"
#include "ui/run/sources/run_controller.h"

class QWidget;

namespace rondo::ui {

class MessageBar;
class SetupForm;
class TrainingPlace;

/// Starts runs in the training process, and remembers the settings of the latest. Settings that can't run are
/// named in a message and marked in the form, before the run or after it has failed because of them. During a
/// run, note() says that changed settings are for the next run. Thread: GUI only.
class RunStarter final : public QObject {
    Q_OBJECT
  public:
    RunStarter(RunController& controller, SettingsDocument& document, TrainingPlace& place, SetupForm& form,
               MessageBar& messages, QWidget& window);
    /// Trains with the settings of the form.
    void run();
    /// The same without asking for a table's label: for scripts, and from a checkpoint, which has its label.
    void runAsSet(const QString& checkpoint = {});
    /// Runs an example's valid settings automatically: without any question, and never on phones.
    void runAtOnce();
    /// One step of the run or recording that is shown. Without a run, starts one, which pauses after its
    /// first step.
    void step();
    /// Trains with other settings than those of the form, for a comparison.
    void runForComparison(const RunSpec& spec);
    /// Trains with the settings of the form, on the invited phones of the class. It replaces their run, if
    /// one is under way.
    void runWithPhones();
    void setPhonesInvited(bool invited) { phonesInvited_ = invited; }
    /// True if the form has the example `phones`, or an experiment that was derived from it.
    bool hasPhonesExample() const { return document_.loadedName() == u"Phones train one model"; }
    /// True if Run trains on the phones.
    bool usesPhones() const { return phonesInvited_ && hasPhonesExample(); }
    /// Continues the run in that recording with other settings.
    void runBranch(const QString& recording, const BranchChoice& choice);
    /// Calls `begin` once the settings can run and the user has confirmed a guessed label and chosen where;
    /// else a message gives the reason.
    void prepare(const std::function<void()>& begin);
    /// Whether a run can start: none is under way, and no class is watched.
    bool mayBegin() const;
    /// Whether Rondo chose the settings of the latest run, such as a baseline or a branch.
    bool isForComparison() const { return forComparison_; }
    const RunSpec& latest() const { return latest_; }
    /// Says that the settings in the form are not those of the run; empty if they are.
    QString note() const;

  Q_SIGNALS:
    /// A run with the settings latest() is about to start, so the messages about the previous one can be
    /// removed. `showsLab` is false for automatic runs, which may start after the user has left the Lab.
    void starting(bool forComparison, bool showsLab);

  private:
    enum class Cause { User, Example, Comparison };

    bool canRun();
    void choosePlace(const std::function<void()>& begin);
    void launch(const QString& checkpoint);
    void start(const RunSpec& spec, Cause cause);
    void onSettings();
    void markFailure();
    void onRunEnded();

    RunController& controller_;
    SettingsDocument& document_;
    TrainingPlace& place_;
    SetupForm& form_;
    MessageBar& messages_;
    QWidget& window_;
    RunSpec latest_;
    bool forComparison_ = false;  ///< the latest was not started from the form
    bool phonesInvited_ = false, startsPhonesNext_ = false;
    QString problems_;  ///< the message that names them, while they are there
};

}  // namespace rondo::ui
