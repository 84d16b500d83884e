#pragma once

#include <QMainWindow>
#include <memory>

#include "engine/lessons/glossary.h"
#include "ui/pages/classroom/joined_class.h"
#include "ui/pages/lab/panel_tabs.h"
#include "ui/pages/lab/run_starter.h"
#include "ui/pages/lab/transport.h"
#include "ui/pages/page.h"
#include "ui/pages/place.h"
#include "ui/run/settings/class_names.h"
#include "ui/run/store/focus.h"
#include "ui/views/classroom/room_keeper.h"
#include "ui/views/curves/kept_runs.h"
#include "ui/window/settings_files.h"

class QUndoGroup;

namespace rondo {
struct JobsSpec;
}

namespace rondo::ui {

class Brancher;
class ClassQuestions;
class ClusterPlace;
class Comparison;
class ComparisonFiles;
class Frame;
class HomePlaces;
class HostedClass;
class Inspector;
class LabModes;
class LabPage;
class LastRecording;
class LearnMenu;
class LectureBuilder;
class LeftoverRun;
class LessonGuide;
class MessageBar;
class MetricsCard;
class Playback;
class Scrubber;
class PageSwitcher;
class PictureMenu;
class PlannerPlace;
class Presentation;
class PresetHint;
class PresetsMenu;
class RecordedRuns;
class RunSeries;
class SetupForm;
class StatusFigures;
class TopologyMenu;
class TrainingPlace;
class TransportKeys;
class ViewMenu;

/// The window. It creates its parts, each of which has its own file in this folder. main_window_menus.cpp
/// fills the menu bar, main_window_wiring.cpp connects the parts, and main_window_places.cpp adds the
/// places other than the Lab.
class MainWindow final : public QMainWindow {
    Q_OBJECT
  public:
    struct Places {
        EngineProcess::Program engine;
        QString resources;    ///< empty: none found
        QString recordings;   ///< folder for this user's recordings
        QString sessionFile;  ///< empty: the user's own
        Session::Keeps keeps = Session::Keeps::Everything;
    };
    explicit MainWindow(Places places, QWidget* parent = nullptr);
    ~MainWindow() override;

    /// Restores the last session; a first launch gets a new experiment and no run. The last
    /// recording is loaded in the background, unless `recording` is false because something will replace it.
    void restoreSession(bool recording = true);
    void openFile(const QString& file, bool play = false) { files_->open(file, play); }
    /// A file from the command line: nothing is asked. The file of a preset opens as from the menu, so that
    /// saving doesn't replace it.
    void openFirst(const QString& file, bool play = false);
    /// Sizes the window for its screen. Call it after restoreSession() and before the window is shown.
    void fitScreen();
    void openLesson(const QString& lesson);
    /// Shows these settings in the Cluster place.
    void openCluster(JobsSpec spec);
    void showPlace(Place place);
    Place place() const;
    bool inLesson() const;
    /// Runs the page of the lesson that is shown, plays the cluster that is shown, or else runs the Lab's
    /// settings.
    void startRun();
    /// The same for a script, which cannot answer a question about a table's label.
    void startUnattended();
    void join(const JoinPlace& place) { joined_->join(place); }
    void watch(const JoinPlace& place) { joined_->watch(place); }
    void setTheme(const Theme& chosen);

    RunStore& store() { return store_; }
    RunController& controller() { return controller_; }
    JoinProcess& worker() { return worker_; }
    RoomKeeper& room() { return room_; }
    SettingsDocument& document() { return document_; }
    MessageBar& messages() { return *messages_; }
    PanelTabs& panels() { return *panels_; }
    SetupForm& setup() { return *form_; }
    LessonGuide& lessons() { return *lessons_; }
    // These two are created when they are first needed.
    PlannerPlace& planner();
    ClusterPlace& cluster();
    KeptRuns& kept() { return kept_; }
    const Session& session() const { return session_; }
    TopBar& topBar() { return transport_->bar(); }

  Q_SIGNALS:
    /// The window has been painted for the first time.
    void firstFramePainted();

  protected:
    bool event(QEvent* event) override;
    void closeEvent(QCloseEvent* event) override;
    void keyPressEvent(QKeyEvent* event) override;

  private:
    void makeParts();
    void makeFrame();
    void makePlaces();
    Page::Context pageContext();
    std::unique_ptr<Page> makePlanner();
    std::unique_ptr<Page> makeCluster();
    void makeMenus();
    void makeMenuCorner();
    void connectRuns();
    void connectFiles();
    void connectLessons();
    void followPlace();
    void connectClass();
    void openPlan(const RunSpec& settings);
    void connectWindow();
    void connectPanels();
    void connectSchedules();
    void showStatus(const QString& text);
    void onStarting(bool showsLab);

    const Places places_;
    Session session_;
    RunStore store_;
    KeptRuns kept_;
    ClassNames classes_;  ///< of the data of the run
    Glossary glossary_;
    Focus focus_;
    RunController controller_;
    JoinProcess worker_;  ///< of the class of another computer
    RoomKeeper room_{controller_.engine()};
    SettingsDocument document_;

    // Its parts, in the order in which they are made.
    MessageBar* messages_ = nullptr;
    SetupForm* form_ = nullptr;
    TrainingPlace* trainingPlace_ = nullptr;
    RunStarter* starter_ = nullptr;
    RunSeries* series_ = nullptr;
    Comparison* comparison_ = nullptr;
    SettingsFiles* files_ = nullptr;
    ComparisonFiles* comparisonFiles_ = nullptr;
    RecordedRuns* recordedRuns_ = nullptr;
    LastRecording* recording_ = nullptr;
    LeftoverRun* leftover_ = nullptr;
    PanelTabs* panels_ = nullptr;
    std::unique_ptr<LessonGuide> lessons_;
    PictureMenu* pictures_ = nullptr;
    HostedClass* hosted_ = nullptr;
    JoinedClass* joined_ = nullptr;
    ClassQuestions* questions_ = nullptr;
    TopologyMenu* topologies_ = nullptr;
    LearnMenu* learn_ = nullptr;
    PresetsMenu* presetsMenu_ = nullptr;
    Transport* transport_ = nullptr;
    MetricsCard* metrics_ = nullptr;
    Scrubber* scrubber_ = nullptr;
    PresetHint* hint_ = nullptr;
    LabPage* lab_ = nullptr;
    Playback* playback_ = nullptr;
    Frame* frame_ = nullptr;
    LabModes* modes_ = nullptr;
    Brancher* brancher_ = nullptr;
    HomePlaces* home_ = nullptr;
    StatusFigures* figures_ = nullptr;
    Inspector* inspector_ = nullptr;
    Presentation* presentation_ = nullptr;
    LectureBuilder* lecture_ = nullptr;
    QUndoGroup* edits_ = nullptr;  ///< of the Lab's settings, or of the lecture on the screen
    ViewMenu* view_ = nullptr;
    std::unique_ptr<TransportKeys> keys_;
    std::unique_ptr<PageSwitcher> pages_;
};

}  // namespace rondo::ui
