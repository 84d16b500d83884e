#pragma once

#include <QWidget>

#include "ui/kit/themed.h"

class QToolButton;

namespace rondo::ui {

class PanelTabs;
class SegmentedControl;

/// Chooses what the Lab's centre card shows: one click for the network, the Map or the view that was featured
/// last, and a menu of all other views.
class ViewSwitch final : public Themed<QWidget> {
    Q_OBJECT
  public:
    explicit ViewSwitch(PanelTabs& panels, QWidget* parent = nullptr);
    /// Leaves only the menu, unless another view than the topology or the curves has been chosen.
    void setCompact(bool on);

  private:
    void themeChanged() override;
    void refresh();
    void fillMenu();

    PanelTabs& panels_;
    SegmentedControl* choice_;
    QToolButton* others_;
    bool compact_ = false;
};

}  // namespace rondo::ui
