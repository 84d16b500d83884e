#pragma once

#include <QActionGroup>
#include <QMainWindow>
#include <QMenu>

#include "engine/lessons/glossary.h"
#include "ui/kit/themed.h"
#include "ui/pages/session.h"
#include "ui/run/settings/presets.h"
#include "ui/run/settings/settings_document.h"
#include "ui/run/settings/topologies.h"
#include "ui/run/sources/run_controller.h"
#include "ui/run/store/focus.h"

// The menus that need no more than a few lines. The others are filled by the part that carries them out.

namespace rondo::ui {

class RunStarter;

/// Undo and redo of the settings.
class EditMenu final : public Themed<QMenu> {
    Q_OBJECT
  public:
    /// `edits` is a QUndoStack or a QUndoGroup.
    EditMenu(auto& edits, QWidget* parent)
        : EditMenu(edits.createUndoAction(nullptr, tr("Undo")), edits.createRedoAction(nullptr, tr("Redo")),
                   parent) {}

  private:
    EditMenu(QAction* undo, QAction* redo, QWidget* parent);
    void themeChanged() override;

    QAction *undo_, *redo_;
};

/// The topologies. Choosing one changes the settings, with all that it needs. Tool tips say what each is; one
/// that is not possible is disabled, with the reason as its tool tip.
class TopologyMenu final : public QMenu {
    Q_OBJECT
  public:
    TopologyMenu(SettingsDocument& document, const Glossary& glossary, QWidget* parent);

  Q_SIGNALS:
    /// `path`: the setting that has changed.
    void chosen(const QString& path);

  private:
    void fill();
    void fillServing(const RunSpec& now);
    void choose(const Topology& topology);

    SettingsDocument& document_;
    const Glossary& glossary_;
    std::vector<Topology> topologies_;  ///< as the menu lists them
};

/// The presets of a folder (findPresets), in a menu for each group.
class PresetsMenu final : public QMenu {
    Q_OBJECT
  public:
    PresetsMenu(const QString& folder, QWidget* parent);

  Q_SIGNALS:
    void chosen(const rondo::ui::Preset& preset);

  private:
    void add(const Preset& preset, QMenu& menu);
};

/// Save and resume checkpoints, in the menu Run. Thread: GUI only.
class CheckpointActions final : public QObject {
    Q_OBJECT
  public:
    CheckpointActions(QWidget& window, RunController& controller, RunStarter& starter, Session& session);
    void fillMenu(QMenu& menu);

  private:
    void save();
    void saveModel();
    void awaitFile(const QString& file);
    void resume();
    void refresh();
    QString proposed(const QString& what) const;

    QWidget& window_;
    RunController& controller_;
    RunStarter& starter_;
    Session& session_;
    QAction *save_, *resume_, *model_;
};

/// The themes, the full screen, whether it is a secret who lies, and whether the window tells how it keeps
/// up, in the menu View. The session has all but the full screen.
class ViewMenu final : public QObject {
    Q_OBJECT
  public:
    ViewMenu(QMainWindow& window, Session& session, Focus& focus);
    void fill(QMenu& menu);

    bool showsHealth() const { return health_.isChecked(); }

  Q_SIGNALS:
    void themeChosen(const rondo::ui::Theme& theme);
    void healthWanted(bool on);

  private:
    QActionGroup themes_;
    QAction liars_, health_, fullScreen_;
};

/// Ends a File menu with a separator and Quit.
void addQuitEntry(QMenu& menu, QWidget& window);

/// The menu Help.
void fillHelpMenu(QMenu& menu, QWidget& window);

}  // namespace rondo::ui
