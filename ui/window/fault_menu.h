#pragma once

#include <QMenu>
#include <QObject>
#include <QString>
#include <vector>

#include "engine/config/run_spec.h"
#include "ui/bridge/run_controller.h"
#include "ui/draw/rank_words.h"
#include "ui/inspector/fault_choices.h"
#include "ui/setup/settings_document.h"
#include "ui/store/focus.h"
#include "ui/store/links.h"

namespace rondo::ui {

/// Offers faults for the selected worker or link: they happen in the run under way, or are added to the
/// settings of the next. Thread: GUI only.
class FaultMenu final : public QObject {
    Q_OBJECT
  public:
    struct Parts {
        const RunStore& store;
        const Focus& focus;
        RunController& controller;
        SettingsDocument& document;
    };
    FaultMenu(const Parts& parts, QWidget* parent);
    /// Adds the choices for the selected worker or link to a menu; without a selection, none.
    void fill(QMenu& menu);

  Q_SIGNALS:
    void statusMessage(const QString& text);
    /// A fault has been added to the settings, at this path.
    void added(const QString& path);

  private:
    void onStore(const RunStore::Changes& changes);
    bool underWay() const;
    QString whyNothing() const;
    RankNames namesNow() const;  ///< of the ranks that the run has at this moment
    double stepSeconds() const;
    std::int64_t nextStep() const;
    void choose(const FaultChoice& choice);

    Parts parts_;
    std::size_t announced_ = 0;  ///< how many of the run's faults statusMessage() has named
};

}  // namespace rondo::ui
