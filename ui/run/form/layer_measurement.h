#pragma once

#include <QObject>
#include <QTemporaryDir>
#include <memory>

#include "engine/spec/run_spec.h"
#include "ui/kit/child_process.h"
#include "ui/run/form/stage_table.h"
#include "ui/run/settings/settings_document.h"

namespace rondo::ui {

/// Runs `rondo-cli measure` to time the layers of the valid settings on this computer, and enters the times
/// as one change. Settings that were changed meanwhile are not touched. Returns at once, signals the end.
/// Thread: GUI only.
class LayerMeasurement final : public QObject {
    Q_OBJECT
  public:
    /// `program`: rondo-cli.
    LayerMeasurement(QString program, SettingsDocument& document, QObject* parent = nullptr);
    bool busy() const { return folder_ != nullptr; }
    /// Starts a measurement, or cancels the one under way.
    void toggle();
    /// Connects the button of the table to toggle().
    void serve(StageTable& table);

  Q_SIGNALS:
    void busyChanged(bool on);
    /// `why`: what went wrong, in words.
    void failed(const QString& why);

  private:
    void start();
    void onExit();
    void end();
    QString file(const char* name) const { return folder_->filePath(QLatin1String(name)); }

    const QString program_;
    SettingsDocument& document_;
    RunSpec of_;  ///< the settings whose layers are measured
    std::unique_ptr<QTemporaryDir> folder_;
    ChildProcess process_{this};
};

}  // namespace rondo::ui
