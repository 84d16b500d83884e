#pragma once

#include <memory>

#include "ui/pages/page.h"
#include "ui/pages/planner/planner_page.h"

class QPushButton;

namespace rondo::ui {

class FittingLabel;

/// Everything that belongs to the Planner place. Thread: GUI only.
class PlannerPlace final : public Page {
    Q_OBJECT
  public:
    explicit PlannerPlace(Context context);
    ~PlannerPlace() override;

    Parts parts() override;
    QString title() const override { return tr("Planner"); }

    PlannerPage& page() const { return *page_; }
    PlannerDocument& document() { return document_; }

  Q_SIGNALS:
    void labWanted(const rondo::RunSpec& settings);

  private:
    QWidget* makeControls();
    QMenu* makeFileMenu();
    QMenu* makeRunMenu();
    void askForConfig();
    void openInLab();
    void copyCommand();
    void refresh();

    const Context context_;
    PlannerDocument document_;
    bool opensAfterSearch_ = false;
    std::unique_ptr<PlannerPage> page_;
    QAction *open_, *copy_;
    FittingLabel* subject_ = nullptr;
    QPushButton* openButton_ = nullptr;
    std::unique_ptr<QWidget> controls_;
};

}  // namespace rondo::ui
