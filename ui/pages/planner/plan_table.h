#pragma once

#include <QTableView>
#include <memory>

#include "ui/kit/themed.h"
#include "ui/pages/planner/planner_document.h"

namespace rondo::ui {

/// A row for each plan: its choices, step time and MFU, and bars of its time and memory. Only visible rows
/// cost anything. One plan is always selected.
class PlanTable final : public Themed<QTableView> {
    Q_OBJECT
  public:
    PlanTable();
    /// Selects the first recommended plan, or else the first of the list.
    void present(std::shared_ptr<const PlannedRequest> planned);
    std::size_t selected() const;
    /// Selects a plan and scrolls it to the top.
    void jumpTo(std::size_t plan);

  Q_SIGNALS:
    void planSelected();
    /// By a double click or Enter.
    void planOpened();

  protected:
    void themeChanged() override;
    void resizeEvent(QResizeEvent* event) override;
    void keyPressEvent(QKeyEvent* event) override;

  private:
    class Model;
    class Bars;
    void sizeColumns();

    Model* model_;
};

}  // namespace rondo::ui
