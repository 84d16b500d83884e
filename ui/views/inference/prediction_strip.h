#pragma once

#include "ui/kit/themed.h"
#include "ui/run/settings/class_names.h"
#include "ui/run/store/focus.h"

namespace rondo::ui {

/// A few images of the run's data, each with the class that the model predicts for it. It shows the latest
/// evaluation, or the one at the time cursor. Thread: GUI only.
class PredictionStrip final : public Themed<QWidget> {
    Q_OBJECT
  public:
    PredictionStrip(const RunStore& store, const Focus& focus, ClassNames& names);
    QSize sizeHint() const override;

  protected:
    void paintEvent(QPaintEvent* event) override;

  private:
    /// Empty before the first evaluation.
    std::span<const std::uint8_t> predictions() const;
    int imageSide() const { return 2 * theme().fontPixels + theme().space(1); }

    const RunStore& store_;
    const Focus& focus_;
    const ClassNames& names_;
};

}  // namespace rondo::ui
