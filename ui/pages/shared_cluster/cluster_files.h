#pragma once

#include <QObject>

#include "ui/kit/pending_work.h"
#include "ui/kit/side_job.h"
#include "ui/pages/session.h"
#include "ui/pages/shared_cluster/cluster_document.h"
#include "ui/pages/shared_cluster/opened_trace.h"

namespace rondo::ui {

class MessageBar;

/// True for a jobs file, the recording of a shared cluster, and a table whose columns are clearly those of
/// jobs.
bool isClusterFile(const QString& file);
/// True for a text file that the Cluster place would read as a table of jobs, whatever its columns are.
bool isTableFile(const QString& file);

/// Opens and saves the settings of the Cluster place; files are read on another thread. Before
/// unsaved changes are replaced, the user is asked, or they are set aside in the session like the Lab's. The
/// settings are also kept in a draft file for the next start. Thread: GUI only.
class ClusterFiles final : public QObject {
    Q_OBJECT
  public:
    ClusterFiles(QWidget& window, ClusterDocument& document, Session& session, MessageBar& messages,
                 QString draftFile);

    /// Loads the cluster of the last session, or else the first example, and forgets undo.
    void restore(const std::vector<Preset>& examples);
    void open(const QString& file);
    /// For the command line: it waits for the file, and sets unsaved changes aside without a question.
    void openFirst(const QString& file, const std::vector<Preset>& examples);
    void openExample(const Preset& example);
    void openSettings(JobsSpec spec);
    void openAside(const Session::Settings& settings);
    void startNew();
    void openTraceByDialog();
    /// Lets the user choose the columns of a table of jobs, and then reads it again.
    void chooseColumns(const std::shared_ptr<const OpenedTrace>& trace);

    /// False if nothing was saved.
    bool save();
    bool saveAs();
    /// Writes the draft now, if it is out of date.
    void keep();

  Q_SIGNALS:
    void opened();

  private:
    struct Loaded {
        ClusterSettings settings;
        ClusterDocument::Origin origin;
    };
    static Result<Loaded> read(const QString& file);
    void openTrace(const QString& file, const TraceOptions& options);
    /// False if the user cancels.
    bool replaceWith(const Result<Loaded>& loaded);
    bool mayReplace();
    bool readyToSave();
    bool saveTo(const QString& file);
    void writeDraft();

    QWidget& window_;
    ClusterDocument& document_;
    Session& session_;
    MessageBar& messages_;
    const QString draftFile_;
    QString traceMessage_;  ///< about the table that was read last
    bool asks_ = true;
    DebounceTimer keepSoon_{std::chrono::milliseconds(400), [this] { writeDraft(); }};
    SideJob reader_, draftWriter_;
};

}  // namespace rondo::ui
