#pragma once

#include <QTableView>
#include <array>

#include "ui/kit/themed.h"
#include "ui/views/classroom/class_model.h"

namespace rondo::ui {

/// Shows a ClassModel without scrolling sideways: states wrap, and minor columns give way. Thread: GUI only.
class MachineTable final : public Themed<QTableView> {
    Q_OBJECT
  public:
    explicit MachineTable(ClassModel& model);
    /// After the model has changed.
    void fit();

  Q_SIGNALS:
    void retryWanted(const rondo::ListedHost& host);

  private:
    void themeChanged() override;
    void resizeEvent(QResizeEvent* event) override;
    void fitColumns();
    void fitRows();
    void retry(int row);

    ClassModel& model_;
    std::array<int, ClassModel::kColumns> widths_{};  ///< the largest that a column's texts have needed
};

}  // namespace rondo::ui
