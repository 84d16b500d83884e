#pragma once

#include <QMainWindow>
#include <memory>

#include "engine/lessons/glossary.h"
#include "ui/curves/kept_runs.h"
#include "ui/room/room_keeper.h"
#include "ui/setup/class_names.h"
#include "ui/store/focus.h"
#include "ui/window/joined_class.h"
#include "ui/window/panes.h"
#include "ui/window/run_starter.h"
#include "ui/window/settings_files.h"
#include "ui/window/transport.h"

namespace rondo::ui {

class ClassQuestions;
class Comparison;
class ComparisonFiles;
class EditMenu;
class GuessKeeper;
class GuessPanel;
class HostedClass;
class LastRecording;
class LearnMenu;
class LessonGuide;
class MessageBar;
class PictureMenu;
class PresetGuide;
class PresetsMenu;
class RecordedRuns;
class RunSeries;
class SetupForm;
class StartPage;
class StatusFigures;
class TopologyMenu;
class TrainingPlace;
class TransportKeys;
class ViewMenu;

/// The window: makes its parts and connects them. Each part has its own file in this folder.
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

    /// Restores the last session, or shows the welcome run. The recording is loaded in the background; not if
    /// `recording` is false, because another file or a run is about to replace it.
    void restoreSession(bool recording = true);
    void openFile(const QString& file, bool play = false) { files_->open(file, play); }
    /// A file from the command line: nothing is asked. The file of a preset opens as from the menu, so that
    /// saving doesn't replace it.
    void openFirst(const QString& file, bool play = false);
    void fitScreen() { panes_->fitScreen(); }
    void openLesson(const QString& lesson);
    /// Covers the lab with lessons and presets to choose from, until one is chosen or a run starts.
    void showStart(bool on = true);
    bool inLesson() const;
    void startRun();
    void join(const JoinPlace& place) { joined_->join(place); }
    void watch(const JoinPlace& place) { joined_->watch(place); }
    void setTheme(const Theme& chosen);

    RunStore& store() { return store_; }
    RunController& controller() { return controller_; }
    JoinProcess& worker() { return worker_; }
    RoomKeeper& room() { return room_; }
    SettingsDocument& document() { return document_; }
    MessageBar& messages() { return *messages_; }
    GuessPanel& guess() { return *guess_; }
    SetupForm& setup() { return *form_; }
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
    void makePanes();
    void makeMenus();
    void makeStart();
    void connectParts();
    void connectPanels();
    void showStatus(const QString& text);
    void onStarting(bool forComparison);
    void onReplaced();
    /// Brings what the run that is shown, or else the next one, has to show to the front.
    void showTask();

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
    Theme theme_ = Theme::light();
    bool nextServes_ = false;  ///< the task in the form, as it was shown last

    // Its parts, in the order in which they are made.
    MessageBar* messages_ = nullptr;
    SetupForm* form_ = nullptr;
    TrainingPlace* place_ = nullptr;
    RunStarter* starter_ = nullptr;
    RunSeries* series_ = nullptr;
    Comparison* comparison_ = nullptr;
    SettingsFiles* files_ = nullptr;
    ComparisonFiles* comparisonFiles_ = nullptr;
    RecordedRuns* recordedRuns_ = nullptr;
    LastRecording* recording_ = nullptr;
    PresetGuide* presets_ = nullptr;
    PanelTabs* panels_ = nullptr;
    LessonGuide* lessons_ = nullptr;
    PictureMenu* pictures_ = nullptr;
    GuessPanel* guess_ = nullptr;
    GuessKeeper* guessKeeper_ = nullptr;
    HostedClass* hosted_ = nullptr;
    JoinedClass* joined_ = nullptr;
    ClassQuestions* questions_ = nullptr;
    TopologyMenu* topologies_ = nullptr;
    LearnMenu* learn_ = nullptr;
    PresetsMenu* presetsMenu_ = nullptr;
    Transport* transport_ = nullptr;
    Panes* panes_ = nullptr;
    StartPage* start_ = nullptr;  ///< made when it is first shown
    StatusFigures* figures_ = nullptr;
    EditMenu* edit_ = nullptr;
    ViewMenu* view_ = nullptr;
    std::unique_ptr<TransportKeys> keys_;
};

}  // namespace rondo::ui
