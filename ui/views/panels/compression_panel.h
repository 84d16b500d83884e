#pragma once

#include "ui/views/curves/kept_runs.h"
#include "ui/views/panels/run_panel.h"

namespace rondo::ui {

class ErrorCurve;

/// What compression saves and costs: ratio measured beside predicted, bytes, error over steps, and what
/// became of the loss against the same run without it, where that is kept. Thread: GUI only.
class CompressionPanel final : public RunPanel {
    Q_OBJECT
  public:
    CompressionPanel(const RunStore& store, const KeptRuns& kept, QWidget* parent = nullptr);
    static bool concerns(const RunSpec& spec) {
        return traitsOf(spec).trains && !std::holds_alternative<NoCompression>(spec.compression);
    }

  protected:
    bool shows(const RunStore::Changes& changes) const override {
        return changes.state || changes.has<CompressionMeasured, Evaluated>();
    }
    void refresh() override;
    void resizeEvent(QResizeEvent* event) override;

  private:
    const KeptRuns& kept_;
    ErrorCurve* curve_;
    QLabel *ratio_, *predicted_, *saved_, *error_, *effect_;
};

}  // namespace rondo::ui
