#pragma once

#include <QObject>

#include "ui/bridge/run_controller.h"
#include "ui/draw/theme.h"
#include "ui/window/session.h"

class QAction;
class QMenu;
class QPushButton;
class QWidget;

namespace rondo::ui {

class JoinCard;

/// Classes of other computers: this one trains for them, or shows their runs, or both. Thread: GUI only.
class JoinedClass final : public QObject {
    Q_OBJECT
  public:
    /// `worker`: the process that trains for a class.
    JoinedClass(QWidget& window, RunController& controller, JoinProcess& worker, Session& session);
    void join(const JoinPlace& place);
    void watch(const JoinPlace& place);
    void setTheme(const Theme& theme);
    void fillMenu(QMenu& menu);
    QAction* joinAction() const { return join_; }
    QAction* watchAction() const { return watch_; }
    /// The link in the menu bar that says which class this computer is in. It is hidden outside a class.
    QPushButton* link() const { return link_; }
    /// The state of the connection as a viewer, and of the one as a worker.
    JoinCard* watchCard() const { return watchCard_; }
    JoinCard* joinCard() const { return joinCard_; }

  Q_SIGNALS:
    /// From now on the window shows the runs of a class.
    void watching();
    /// The join cards should be shown.
    void cardsWanted();
    /// A connection has failed or was lost. `text` says why.
    void troubled(const QString& text);
    /// The trouble with this text is over.
    void recovered(const QString& text);

  private:
    void ask(JoinProcess::Role role);
    JoinPlace suggested(JoinProcess::Role role) const;
    void remember(const JoinPlace& place);
    void refresh();

    QWidget& window_;
    RunController& controller_;
    JoinProcess& worker_;
    Session& session_;
    Theme theme_ = Theme::light();
    QAction *join_, *watch_;
    JoinCard *watchCard_, *joinCard_;
    QPushButton* link_;
    QString troubleTitle_, trouble_;  ///< as last reported by troubled()
};

}  // namespace rondo::ui
