#pragma once

#include <QMainWindow>
#include <utility>

#include "ui/pages/lab/form_agreement.h"
#include "ui/pages/top_bar.h"
#include "ui/run/settings/settings_document.h"
#include "ui/run/sources/run_controller.h"

namespace rondo::ui {

class RunSeries;

/// The actions Run, Step, Stop, Reset and Replay, and the top bar that shows them with the run's name, status
/// and speed. A chosen speed lasts until its run, replay or series ends; a recording that is replayed gets
/// the speed that was last chosen for it. Thread: GUI only.
class Transport final : public QObject {
    Q_OBJECT
  public:
    Transport(QMainWindow& window, RunController& controller, const RunStore& store,
              SettingsDocument& document, const RunSeries& series);
    TopBar& bar() const { return *bar_; }
    const TopBar::Actions& actions() const { return actions_; }
    /// Names a live run that no longer belongs to the settings in the form; empty if there is none.
    void setLeftoverRun(const QString& name);
    /// Whether the latest live run is a lesson's, which has its own name.
    void setLessonRun(bool on) { lessonRun_ = on; }
    /// Sets the speed now or, during a live run, as soon as that has ended. It applies to all further runs,
    /// until the user chooses another. Each of them speeds up once its first step has been shown.
    void setNextSpeed(double factor);
    /// Lets Stop be pressed without a run, for training in the background. Whoever has that ends it.
    void setTrainsInBackground(bool on);
    void setAgreement(FormAgreement agreement);

    /// A script or trace, which has no live run to pause or step through.
    struct Outside {
        QString name;
        bool hasFile = false, busy = false;
        bool operator==(const Outside&) const = default;
    };
    void setOutside(const std::optional<Outside>& outside);

  Q_SIGNALS:
    void playWanted();  ///< of a script or trace
    void runWanted();   ///< a new run of the settings
    void stepWanted();

  private:
    void runOrPause();
    void replay();  ///< slowly enough to watch it
    void reset();
    void onSpeedChosen(double factor);
    void onStore(const RunStore::Changes& changes);
    void speedUp();
    void refresh();
    void refreshSpeed();
    void refreshActions();
    void refreshTips();
    void refreshStatus();
    void refreshName();
    void restrictToOutside();

    QMainWindow& window_;
    RunController& controller_;
    const RunStore& store_;
    SettingsDocument& document_;
    const RunSeries& series_;
    TopBar::Actions actions_;
    TopBar* bar_;
    QString leftoverRun_;
    std::optional<Outside> outside_;
    bool lessonRun_ = false, speedInUse_ = false, trainsInBackground_ = false;
    FormAgreement agreement_ = FormAgreement::Agrees;
    double nextSpeed_ = 0;
    std::pair<QString, double> speedOfRecording_;  ///< its file, and the speed that the user chose for it
};

}  // namespace rondo::ui
