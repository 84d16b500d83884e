#pragma once

#include <QObject>

#include "ui/kit/child_process.h"
#include "ui/pages/runs/run_reader.h"

namespace rondo::ui {

/// Asks for the file and the format of a model; empty if the user cancels.
QString askWhereToSaveModel(QWidget* parent, const QString& folder, const QString& runName);

/// Converts the weights that are kept beside a recording, with `rondo-cli export`. Thread: GUI only.
class ModelExport final : public QObject {
    Q_OBJECT
  public:
    ModelExport(QString program, QObject* parent);
    /// The suffix of `file` chooses the format.
    void start(const RecordedRun& run, const QString& file);

  Q_SIGNALS:
    /// `problem` is empty if it worked.
    void done(const QString& file, const QString& problem);

  private:
    const QString program_;
    QString file_;
    ChildProcess process_;
};

}  // namespace rondo::ui
