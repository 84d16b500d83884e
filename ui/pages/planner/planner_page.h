#pragma once

#include <QTimer>
#include <QWidget>

#include "ui/kit/themed.h"
#include "ui/pages/planner/planner_document.h"

class QFrame;
class QLabel;

class QPushButton;

namespace rondo::ui {

class PlanDetails;
class PlannerForm;
class PlanResults;

/// The Planner: the request on the left; on the right the answer, all plans, and pictures of the selected
/// one. While the request has a problem, the last result is faded and cannot be used. Thread: GUI only.
class PlannerPage final : public Themed<QWidget> {
    Q_OBJECT
  public:
    explicit PlannerPage(PlannerDocument& document);
    /// Opens a config.json, or explains in the form why it cannot.
    void openConfig(const QString& file);
    /// A plan of the document's result().
    const RankedPlan& selected() const;

  Q_SIGNALS:
    void configWanted();
    void labWanted();

  protected:
    void themeChanged() override;
    void resizeEvent(QResizeEvent* event) override;
    void dragEnterEvent(QDragEnterEvent* event) override;
    void dropEvent(QDropEvent* event) override;

  private:
    void present();
    void showAssumptions();
    void showStatus(const QString& text, bool warning, bool outdated);

    PlannerDocument& document_;
    PlannerForm* form_;
    QFrame* banner_;
    QLabel* answer_;
    QPushButton* leaner_;
    QLabel* assumptions_;
    PlanResults* results_;
    PlanDetails* details_;
    QWidget *formCard_, *upper_;
    QTimer slowSearch_;
};

}  // namespace rondo::ui
