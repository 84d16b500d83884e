#pragma once

#include <QFile>
#include <QFileInfo>
#include <QTemporaryDir>
#include <memory>
#include <string>

#include "engine/settings/run_spec_json.h"
#include "tests/support/places.h"
#include "tests/support/samples/made_events.h"
#include "ui/pages/lab/example_runner.h"
#include "ui/window/main_window.h"

namespace rondo::test {

inline const QString kEngine = buildPath("app/rondo-cli");

/// A window in a folder of its own: its settings, session and recordings. Its presets are those of the folder
/// `resources` where the test made one, else Rondo's.
class WindowFolder {
  public:
    /// `engine`: the training process, kEngine for the real one. By default there is none.
    explicit WindowFolder(QString engine = {}) : engine_(std::move(engine)) {}
    /// A first launch gets the settings of welcome.json, which tests can rely on. An example waits for Run.
    std::unique_ptr<ui::MainWindow> open(bool recording = true) const {
        const bool first = session().firstLaunch();
        auto window = openAsInstalled(recording);
        window->findChild<ui::ExampleRunner*>()->setRunsBaselines(false);
        if (first) window->document().replace(*loadRunSpec(sourcePath("resources/runs/welcome.json")), {});
        return window;
    }
    std::unique_ptr<ui::MainWindow> openAsInstalled(bool recording = true) const {
        const QString own = path("resources");
        auto window = std::make_unique<ui::MainWindow>(
            ui::MainWindow::Places{.engine = {engine_.isEmpty() ? path("no-engine") : engine_},
                                   .resources = QFileInfo::exists(own) ? own : sourcePath("resources"),
                                   .recordings = path("recordings"),
                                   .sessionFile = path("session.ini")});
        window->findChild<ui::ExampleRunner*>()->setPatience(1e9);  // A busy machine makes any run slow.
        window->resize(1366, 768);
        window->restoreSession(recording);
        return window;
    }
    ui::Session session() const { return ui::Session(path("session.ini")); }
    QString path(const QString& name) const { return folder_.filePath(name); }
    QString write(const QString& name, const std::string& bytes) const {
        QFile file(path(name));
        if (file.open(QIODevice::WriteOnly)) file.write(bytes.data(), static_cast<qint64>(bytes.size()));
        return file.fileName();
    }
    QByteArray read(const QString& name) const {
        QFile file(path(name));
        return file.open(QIODevice::ReadOnly) ? file.readAll() : QByteArray();
    }

  private:
    QTemporaryDir folder_;
    QString engine_;
};

}  // namespace rondo::test
