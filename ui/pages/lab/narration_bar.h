#pragma once

#include <QWidget>

#include "ui/kit/themed.h"
#include "ui/run/store/focus.h"
#include "ui/views/narration/narration.h"

class QLabel;

namespace rondo::ui {

class PanelTabs;

/// The line of narration below a picture that fills the Lab, with the playhead's stepper. While it is
/// visible, Page Down and Page Up go from stop to stop. Thread: GUI only.
class NarrationBar final : public Themed<QWidget> {
    Q_OBJECT
  public:
    NarrationBar(const RunStore& store, Focus& focus, PanelTabs& panels);
    /// It stays at the result. Going back from the first stop restores the picture from before it.
    void step(bool forwards);

  private:
    void themeChanged() override;
    void showEvent(QShowEvent* /*event*/) override { refresh(); }
    std::optional<double> heldSeconds() const;
    void restorePicture();
    void refresh();

    const RunStore& store_;
    Focus& focus_;
    PanelTabs& panels_;
    QLabel *sentence_, *place_;
    std::vector<NarratedStop> stops_;
    QString stepName_;
    QString picture_;  ///< the panel that the network has replaced for the narration
};

}  // namespace rondo::ui
