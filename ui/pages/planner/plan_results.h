#pragma once

#include <QWidget>
#include <memory>

#include "ui/kit/themed.h"
#include "ui/pages/planner/planner_document.h"

class QLabel;
class QPushButton;
class QScrollArea;
class QStackedWidget;

namespace rondo::ui {

class CalibrationView;
class PlanTable;
class RecommendedPlans;
class SegmentedControl;

/// The recommended plans, with a switch that leads to the table of those that fit, those that do not, and the
/// reasons why other choices are invalid. A link shows the accuracy of the estimates in its place.
class PlanResults final : public Themed<QWidget> {
    Q_OBJECT
  public:
    PlanResults();
    void present(std::shared_ptr<const PlannedRequest> planned);
    PlanTable& table() const { return *table_; }

  private:
    void themeChanged() override;

    enum Section { Recommended, Fitting, NotFitting, Invalid };
    void showSection(int section);
    void showPlans();
    void showPage(QWidget* page);
    void presentInvalidChoices();

    std::shared_ptr<const PlannedRequest> planned_;
    SegmentedControl* sections_;
    QPushButton* accuracy_;
    QStackedWidget* pages_;
    RecommendedPlans* recommended_;
    PlanTable* table_;
    QScrollArea* invalid_;
    QLabel* reasons_;
    CalibrationView* calibration_;
    bool tableWanted_ = false;
};

}  // namespace rondo::ui
