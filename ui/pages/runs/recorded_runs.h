#pragma once

#include <QObject>
#include <utility>

#include "ui/pages/runs/run_copy.h"
#include "ui/pages/session.h"
#include "ui/run/sources/run_controller.h"
#include "ui/views/classroom/room_store.h"
#include "ui/views/curves/kept_runs.h"

class QAction;
class QMenu;

namespace rondo::ui {

class MessageBar;
class RunList;

/// The list of recorded runs, a copy of the one on the screen, and a word when recordings take too much of
/// the disk. Thread: GUI only.
class RecordedRuns final : public QObject {
    Q_OBJECT
  public:
    RecordedRuns(QWidget& window, RunController& controller, const KeptRuns& kept, const RoomStore& room,
                 Session& session, MessageBar& messages);
    ~RecordedRuns() override { completeCopies(); }  // the run ends with the window
    void fillMenu(QMenu& menu);
    QAction& showAction() const { return *show_; }
    /// Created when it is first needed. The caller gives it a place in the window.
    RunList& list();
    /// Says once if the recordings take more than the limit or the disk is nearly full, and offers to make
    /// room. Not while this computer takes part in a class.
    void checkSpace();

  Q_SIGNALS:
    /// The user has named the run that began at this time.
    void renamed(qint64 begun, const QString& name);
    void listWanted();
    void chosen(const QString& file);
    void comparisonWanted(const QStringList& files);  ///< two or more, oldest first

  private:
    void refresh();
    void saveAs();
    void exportModel(const QString& recording);
    void completeCopies();
    int limit() const;

    QWidget& window_;
    RunController& controller_;
    const KeptRuns& kept_;
    const RoomStore& room_;
    Session& session_;
    MessageBar& messages_;
    RunList* list_ = nullptr;  ///< made when it is first shown
    QAction *show_, *save_;
    RunCopy copy_;
    QString live_;              ///< the run under way
    QStringList copiesOfLive_;  ///< which are completed when it has ended
    bool toldSpace_ = false;
};

}  // namespace rondo::ui
