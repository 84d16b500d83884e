#pragma once

#include <QObject>

#include "ui/pages/runs/kept_file.h"
#include "ui/pages/session.h"
#include "ui/views/curves/kept_runs.h"

class QAction;
class QMenu;

namespace rondo::ui {

class MessageBar;

/// Saves the kept runs as one file, and adds those of such a file or of a report. Thread: GUI only.
class ComparisonFiles final : public QObject {
    Q_OBJECT
  public:
    /// `stored`: the file that holds them between two starts.
    ComparisonFiles(QWidget& window, KeptRuns& kept, Session& session, MessageBar& messages,
                    const QString& stored);
    void restore() { stored_.restore(); }
    void open(const QString& file);
    void fillMenu(QMenu& menu);

  Q_SIGNALS:
    void opened();

  private:
    void saveAs();

    QWidget& window_;
    KeptRuns& kept_;
    Session& session_;
    MessageBar& messages_;
    KeptFile stored_;
    QAction* save_;
};

}  // namespace rondo::ui
