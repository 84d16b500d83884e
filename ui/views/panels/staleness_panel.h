#pragma once

#include "ui/views/panels/run_panel.h"

namespace rondo::ui {

class StalenessBars;

/// The staleness of a parameter server's gradients, beside the value that theory predicts. Thread: GUI only.
class StalenessPanel final : public RunPanel {
    Q_OBJECT
  public:
    explicit StalenessPanel(const RunStore& store, QWidget* parent = nullptr);
    static bool concerns(const RunSpec& spec) { return traitsOf(spec).synchrony != Synchrony::Synchronous; }

  protected:
    bool shows(const RunStore::Changes& changes) const override {
        return changes.state || changes.has<GradientApplied>();
    }
    void refresh() override;

  private:
    StalenessBars* bars_;
    QLabel *mean_, *theory_, *clocks_, *meaning_;
};

}  // namespace rondo::ui
