#pragma once

#include <QWidget>

#include "ui/kit/themed.h"
#include "ui/run/store/focus.h"
#include "ui/views/narration/narration.h"

class QKeyEvent;
class QLabel;

namespace rondo::ui {

class LabPage;
class PanelTabs;

/// The line of narration below a picture that fills the Lab, with the playhead's stepper. While it is
/// visible, Page Down and Page Up go from stop to stop. In a presentation the arrow keys and Space do too.
/// Thread: GUI only.
class NarrationBar final : public Themed<QWidget> {
    Q_OBJECT
  public:
    NarrationBar(const RunStore& store, Focus& focus, PanelTabs& panels, LabPage& lab);
    /// It stays at the last stop. Going back from the first stop restores the picture from before it.
    void step(bool forwards);

  private:
    void themeChanged() override;
    void showEvent(QShowEvent* /*event*/) override { refresh(); }
    void hideEvent(QHideEvent* event) override;
    bool eventFilter(QObject* watched, QEvent* event) override;
    /// Empty if the key does not step.
    std::optional<bool> stepsForwards(const QKeyEvent& key, const QWidget& receiver) const;

    void onPresenting(bool on);
    std::optional<double> heldSeconds() const;
    void findStops();
    void show(std::optional<std::size_t> stop);
    QString pictureOfStops() const;
    void refresh();

    const RunStore& store_;
    Focus& focus_;
    PanelTabs& panels_;
    LabPage& lab_;
    QLabel *sentence_, *place_;
    std::vector<NarratedStop> stops_;
    std::optional<std::size_t> shown_;
    TimeWindow window_{0, 1};  ///< of the narrated step
    QString stepName_;
    std::optional<QString> picture_;  ///< the panel that was featured before the narration
    bool isTabbing_ = false;          ///< the control that has the keyboard was reached by Tab
};

}  // namespace rondo::ui
