#pragma once

#include <QObject>
#include <functional>
#include <vector>

class QAction;
class QMenu;
class QUndoStack;
class QWidget;

namespace rondo::ui {

class MessageBar;
class PresetHint;
class Session;

/// The controller of a page that edits its own document, such as the Planner. While the page is shown, the
/// window uses its title, its File, Edit and Run menus and its top-bar controls instead of the Lab's.
///
/// A page only describes these parts; PageSwitcher installs and removes them. It is created on first use,
/// possibly while another page is shown, and restores its last session in its constructor. It owns its widget
/// and its controls, and is destroyed before the rest of the window. Thread: GUI only.
class Page : public QObject {
    Q_OBJECT
  public:
    /// What the window offers to every page. All of it outlives the page.
    struct Context {
        QWidget& window;  ///< the parent of menus and dialogs
        Session& session;
        MessageBar& messages;
        QAction& recordedRuns;                       ///< the File menu's entry that leads to the Runs page
        std::function<void(QMenu&)> addOpenEntries;  ///< adds Open and Open recent, which accept any file
    };
    struct Parts {
        QWidget* widget;
        QWidget* controls;               ///< the right side of the top bar
        QWidget* mainButton;             ///< gets the keyboard focus when the page is shown
        std::vector<QWidget*> tabOrder;  ///< Tab visits their controls after the page tabs
        QMenu* fileMenu;                 ///< the window appends Quit
        QMenu* runMenu;
        QUndoStack* undoStack;          ///< for the Edit menu
        QAction* playAction = nullptr;  ///< if set, Space triggers it as it does the Lab's Run
        PresetHint* hint = nullptr;     ///< if set, messages are shown over its text
    };

    /// Called once, after construction.
    virtual Parts parts() = 0;
    /// The document's name for the window's title.
    virtual QString title() const = 0;
    virtual bool isModified() const { return false; }
    /// Starts the page's playback. False if it has none, in which case the Lab runs.
    virtual bool play() { return false; }
    /// Offers a file that was dropped onto the page. False leaves the file to the window.
    virtual bool openDropped(const QString& /*file*/) { return false; }
    /// Called when the user goes to another page.
    virtual void leave() {}
    /// Called when the window closes, to finish writing what the next start restores.
    virtual void saveSession() {}

  Q_SIGNALS:
    /// title() or isModified() may have changed.
    void titleChanged();
};

}  // namespace rondo::ui
