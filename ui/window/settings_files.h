#pragma once

#include <QHash>
#include <QMenu>
#include <QObject>

#include "ui/kit/pending_work.h"
#include "ui/pages/session.h"
#include "ui/run/settings/settings_document.h"
#include "ui/run/sources/run_controller.h"

namespace rondo::ui {

class MessageBar;

inline bool isLessonFile(const QString& file) {
    return file.endsWith(u".md", Qt::CaseInsensitive) || file.endsWith(u".markdown", Qt::CaseInsensitive);
}

/// Opens and saves settings, and opens recordings and comparisons, also files that are dropped onto the
/// window. A recording that the user opens brings its settings, so that Run repeats it; undo brings the
/// former ones back, and if they were not saved, they are set aside as well. The settings in the form are
/// stored in the session while the user types, and are restored at the next start even when their file is
/// missing. Thread: GUI only.
class SettingsFiles final : public QObject {
    Q_OBJECT
  public:
    SettingsFiles(QWidget& window, SettingsDocument& document, RunController& controller, Session& session,
                  MessageBar& messages);
    /// Restores the settings of the last session, or starts a new experiment.
    void restore();
    /// Settings, a recording or a comparison. Asks about unsaved settings before it loads others. `play`: a
    /// recording starts from its beginning instead of being shown whole.
    void open(const QString& file, bool play = false);
    /// The same for a file from the command line, but without a question, because a script can't answer it:
    /// unsaved settings of the last session are set aside, and a message says where they are.
    void openFirst(const QString& file, bool play = false);
    /// Replaces the settings with those of a new experiment, after asking about unsaved changes.
    void startNew();
    /// Asks for the file.
    void openByDialog();
    /// Loads settings as a template: saving them asks for a file name. False when the user cancels or they
    /// can't be read.
    bool openTemplate(const QString& file, bool runsBaseline = true);
    /// The same for settings without a file.
    bool openTemplate(const RunSpec& spec);
    /// The same for a preset from the command line: without a question, as openFirst().
    void openFirstTemplate(const QString& file, bool play = false);
    /// Shows the message about settings that were set aside if it is still waiting: with `play` it is shown
    /// only after the run has started, because starting clears all messages.
    void showAside();
    /// Writes the settings into the session.
    void keep();
    /// New, Open, Open recent, `presets`, Save and Save as.
    void fillMenu(QMenu& menu, QMenu& presets);
    /// Open and Open recent.
    void addOpenEntries(QMenu& menu);
    /// Off while another document has the window's title.
    void setShowsTitle(bool on);
    /// Names what the Lab shows instead of the settings; empty if it shows them.
    void setOtherTitle(const QString& title);

  Q_SIGNALS:
    /// A file that the user chose is opened: settings, or a recording.
    void opening();
    /// The recording that the user chose is being read.
    void recordingChosen();
    /// A script, a profiler trace or a folder of traces.
    void outsideChosen(const QString& path);
    /// Several profiler traces of one job.
    void tracesChosen(const QStringList& files);
    void lessonChosen(const QString& file);
    void comparisonChosen(const QString& file);
    /// A jobs file, a table of jobs or the recording of a shared cluster.
    void clusterChosen(const QString& file);
    void clusterAsideChosen(const rondo::ui::Session::Settings& settings);
    /// Those of the recording on the screen are in the form.
    void takenFromRun();
    /// All settings have been replaced.
    void replaced();
    /// After replaced(), if a demo may show its first result.
    void baselineWanted();
    /// A dataset was opened or dropped, and the form now holds settings that train on it.
    void dataOpened();

  protected:
    bool eventFilter(QObject* watched, QEvent* event) override;

  private:
    bool openSettings(const QString& file);
    void onRecordingOpened(const QString& file, const QString& settings);
    QString takeSettings(const QString& settings);
    bool load(const QString& file);
    bool loadTemplate(const QString& file, bool runsBaseline = true);
    void warnOfDemoProblems();
    void setAside(const Session::Settings& before, bool play);
    void openAside(const Session::Settings& settings);
    bool save();
    bool saveAs();
    bool saveTo(const QString& file);
    bool mayReplace();
    void fillRecent(QMenu& menu);
    void showTitle();
    Session::Settings present() const;

    QWidget& window_;
    SettingsDocument& document_;
    RunController& controller_;
    Session& session_;
    MessageBar& messages_;
    QHash<QString, QByteArray> seen_;  ///< fingerprints of files when they were last read or written
    QString aside_;                    ///< the message of setAside(), until it is shown
    QString wanted_;                   ///< the recording that is being opened for the user
    DebounceTimer keepSoon_{std::chrono::milliseconds(400), [this] { keep(); }};
    QString otherTitle_;
    bool showsTitle_ = true;
};

}  // namespace rondo::ui
