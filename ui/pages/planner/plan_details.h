#pragma once

#include <QWidget>
#include <array>

#include "engine/planner/planner.h"
#include "ui/kit/themed.h"

class QBoxLayout;

namespace rondo::ui {

class FittingLabel;
class PlanPicture;
class SegmentedControl;

/// Explains the selected plan with three pictures. If they do not fit side by side, a switch chooses one.
class PlanDetails final : public Themed<QWidget> {
    Q_OBJECT
  public:
    PlanDetails();
    void present(const PlanRequest& request, const RankedPlan& plan);

  protected:
    void themeChanged() override;
    void resizeEvent(QResizeEvent* event) override;

  private:
    void showPictures();

    FittingLabel* title_;
    SegmentedControl* switch_;
    std::array<PlanPicture*, 3> pictures_;
    QBoxLayout* row_;
};

}  // namespace rondo::ui
