#pragma once

#include <QObject>
#include <QString>
#include <vector>

#include "ui/kit/rank_words.h"
#include "ui/views/inspector/edit_context.h"
#include "ui/views/inspector/fault_choices.h"

class QMenu;

namespace rondo::ui {

/// Offers faults for the selected worker or link. They are injected into the run in progress, or else added
/// to the settings of the next run. It also starts workers for the run in progress. Thread: GUI only.
class FaultActions final : public QObject {
    Q_OBJECT
  public:
    FaultActions(const EditContext& context, QObject* parent);
    /// Adds the choices to a menu. Without a selection it adds nothing.
    void fill(QMenu& menu);
    /// The choices for the selection.
    std::vector<FaultChoice> choices() const;
    void apply(const FaultChoice& choice);
    /// Why the selection of the run in progress cannot be changed now; empty if it can.
    QString whyNothing() const;

    /// True if the run in progress can take another worker.
    bool canAddWorker() const;
    /// True if the selected worker has left such a run.
    bool canStartAgain() const;
    void addWorker();
    void startAgain();

  Q_SIGNALS:
    /// The menu has added a fault to the settings, at this path.
    void added(const QString& path);

  private:
    void onStore(const RunStore::Changes& changes);
    QString heading() const;
    RankNames liveNames() const;
    double stepSeconds() const;
    std::int64_t nextStep() const;

    const EditContext context_;
    std::size_t announced_ = 0;  ///< how many of the run's faults a toast has named
};

}  // namespace rondo::ui
