#pragma once

#include "ui/pages/course/views/client/run_grid_view.h"

namespace rondo::ui {

/// A thousand values of a gradient as squares: how many of them compression sends, and what becomes of the
/// rest.
class SentValuesView final : public RunGridView {
  protected:
    void readScene() override {}
    void paintCell(const Cell& cell) const override;
    int columns() const override { return static_cast<int>(scene().runs.size()); }
    QString footnote() const override;
};

}  // namespace rondo::ui
