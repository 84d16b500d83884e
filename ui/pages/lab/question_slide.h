#pragma once

#include <QWidget>

#include "ui/kit/themed.h"

class QLabel;

namespace rondo::ui {

class FittingLabel;

/// The first slide of a demo: its question, and the hint that sets the scene.
class QuestionSlide final : public Themed<QWidget> {
    Q_OBJECT
  public:
    QuestionSlide();
    void present(const QString& question, const QString& hint);

  private:
    void themeChanged() override;

    QLabel* question_;
    FittingLabel* hint_;
};

}  // namespace rondo::ui
