#pragma once

#include "ui/kit/sheet.h"
#include "ui/views/panels/run_panel.h"

namespace rondo::ui {

/// A regression's predicted values against the true ones, from the latest evaluation that recorded them.
/// Thread: GUI only.
class ValuesPanel final : public RunPanel {
    Q_OBJECT
  public:
    explicit ValuesPanel(const RunStore& store, QWidget* parent = nullptr);
    void mirror(const ValuesPanel& shown);
    Sheet sheet() const;

  private:
    bool shows(const RunStore::Changes& changes) const override {
        return changes.state || changes.has<ValuesPredicted>();
    }
    void refresh() override;

    QLabel *error_, *step_, *explained_, *hint_;
    QWidget* plot_;
};

}  // namespace rondo::ui
