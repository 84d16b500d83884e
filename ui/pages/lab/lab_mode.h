#pragma once

#include <QObject>
#include <optional>

#include "ui/pages/lab/lab_page.h"
#include "ui/pages/lab/transport.h"

namespace rondo::ui {

/// Everything in the Lab that depends on its mode. It is made from scratch after every change, so that no
/// mode has to undo another.
struct LabLook {
    QString title;                         ///< of the window; empty for the name of the settings
    QString note;                          ///< in the strip, instead of a hint
    bool stripStandsInForPicture = false;  ///< the strip has the verdict while the topology is hidden
    PanelTabs::Choice tabs;
    LabPage::Arrangement cards;
    std::optional<Transport::Outside> transport;
};

/// One thing that the Lab can show in the place of its form: a script or trace, or a pair of runs.
class LabMode : public QObject {
    Q_OBJECT
  public:
    using QObject::QObject;
    virtual bool isActive() const = 0;
    /// Changes what the active modes beneath this one have put into `look`. Only called while it is active.
    virtual void describe(LabLook& look) const = 0;
    virtual void leave() = 0;

  Q_SIGNALS:
    /// isActive() or describe() may give another result.
    void changed();
};

}  // namespace rondo::ui
