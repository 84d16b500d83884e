#pragma once

#include <vector>

#include "ui/pages/course/views/stage_view.h"
#include "ui/views/panels/derivation_picture.h"

namespace rondo::ui {

/// The view `derivation`: the parts of a step and the arithmetic of the largest one, for one or two runs.
/// Thread: GUI only.
class DerivationStage final : public StageView {
  public:
    QRectF anchorOf(const LessonNote& /*note*/) const override { return {}; }
    bool isBlank() const override;
    QStringList valuesInWords() const override;
    int stackedPanels() const override { return std::max(1, static_cast<int>(pictures_.size())); }

  protected:
    void refresh() override;
    void paintEvent(QPaintEvent* event) override;

  private:
    std::vector<DerivationPicture> pictures_;  ///< one for each of the scene's runs
};

}  // namespace rondo::ui
