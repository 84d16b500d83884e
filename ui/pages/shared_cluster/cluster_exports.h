#pragma once

#include <QObject>
#include <functional>
#include <vector>

#include "ui/kit/save_file.h"
#include "ui/pages/lab/panel_table.h"
#include "ui/pages/session.h"
#include "ui/pages/shared_cluster/cluster_page.h"

class QMenu;

namespace rondo::ui {

class MessageBar;

/// Saves the results of the Cluster place: as a recording, for other programs, and as images like the Lab's.
/// All of it is disabled while the results don't belong to the settings. Thread: GUI only.
class ClusterExports final : public QObject {
    Q_OBJECT
  public:
    ClusterExports(ClusterPage& page, const ClusterSimulator& simulator, const ClusterFocus& focus,
                   Session& session, MessageBar& messages);
    void fillMenu(QMenu& menu);

  protected:
    bool eventFilter(QObject* watched, QEvent* event) override;

  private:
    /// Empty if the file was written. Thread: any.
    using Writer = std::function<Problems(const std::string& file, const SimulatedJobs& jobs)>;
    QAction* enabledWithResults(QAction* action);
    void addFileEntry(QMenu& menu, const QString& text, const QString& what, const FileKind& kind,
                      const Writer& write);
    QString askForFile(const QString& what, const std::vector<FileKind>& kinds);
    void report(const QString& file, const QString& problem);
    const Panel& currentPanel() const;
    void saveImage(const Panel& panel);
    void copyImage(const Panel& panel);
    QString clusterName() const;

    ClusterPage& page_;
    const ClusterSimulator& simulator_;
    const ClusterFocus& focus_;
    Session& session_;
    MessageBar& messages_;
    std::vector<Panel> panels_;
};

}  // namespace rondo::ui
