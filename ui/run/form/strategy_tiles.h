#pragma once

#include <QWidget>
#include <vector>

#include "ui/kit/themed.h"
#include "ui/run/settings/strategies.h"

class QMenu;
class QToolButton;

namespace rondo::ui {

/// Five strategies as tiles. The sixth tile opens a menu of the others, and names the one that is chosen.
class StrategyTiles final : public Themed<QWidget> {
    Q_OBJECT
  public:
    explicit StrategyTiles(QWidget* parent);
    void present(Strategy current);
    std::vector<QWidget*> tabOrder() const;

  Q_SIGNALS:
    void chosen(rondo::ui::Strategy strategy);

  private:
    void themeChanged() override;
    QToolButton* addTile();
    void refresh();

    std::vector<QToolButton*> tiles_;
    QMenu* more_;
    Strategy current_ = Strategy::AllReduce;
};

}  // namespace rondo::ui
