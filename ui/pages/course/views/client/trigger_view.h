#pragma once

#include "ui/pages/course/views/client/run_grid_view.h"

namespace rondo::ui {

/// An image without and with a backdoor's trigger, and how the model classifies such images.
class TriggerView final : public RunGridView {
  protected:
    void readScene() override {}
    void paintCell(const Cell& cell) const override;
    int columns() const override { return static_cast<int>(scene().runs.size()); }
};

}  // namespace rondo::ui
