#pragma once

#include <QWidget>

#include "ui/kit/themed.h"
#include "ui/run/store/run_store.h"

class QLabel;
class QTableWidget;

namespace rondo::ui {

class SegmentedControl;

/// The tables of a script or trace: its totals, each rank's time, the collectives, the most expensive
/// kernels, and the targets of an exercise. Empty ones are not offered.
class BreakdownView final : public Themed<QWidget> {
    Q_OBJECT
  public:
    explicit BreakdownView(const RunStore& store);
    static bool concerns(const RunSpec& spec) { return isOutside(spec); }
    void mirror(const BreakdownView& shown);

  protected:
    void themeChanged() override;

  private:
    void refresh();
    void showTable(int index);

    const RunStore& store_;
    SegmentedControl* choice_;
    QTableWidget* table_;
    QLabel* empty_;
};

}  // namespace rondo::ui
