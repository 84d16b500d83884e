#pragma once

#include <QWidget>
#include <array>

#include "ui/kit/themed.h"
#include "ui/pages/planner/planner_document.h"

namespace rondo::ui {

/// The fastest plan, the simplest and the one with the most headroom, as three rows of text that can be
/// selected.
class RecommendedPlans final : public Themed<QWidget> {
    Q_OBJECT
  public:
    RecommendedPlans();
    void present(const PlannedRequest& planned);
    /// Marks the row of this plan of the list. Returns false if the plan is not recommended.
    bool select(std::size_t plan);

  Q_SIGNALS:
    void chosen(std::size_t plan);

  private:
    void themeChanged() override;

    class Row;
    std::array<Row*, 3> rows_{};
    Row* clicked_ = nullptr;  ///< several rows may have the same plan
};

}  // namespace rondo::ui
