#pragma once

#include <QStringList>
#include <QWidget>

#include "engine/spec/run_spec.h"
#include "ui/kit/themed.h"

class QLabel;
class QPushButton;

namespace rondo::ui {

/// The line below the bandwidth: which workers differ from the rest, with a button that resets them.
/// Without overrides it says what else decides the links. Where workers differ in speed, another button
/// switches the batch split. On this PC, a third one switches between slowed and full speed. Its height is
/// constant.
class OverridesLine final : public Themed<QWidget> {
    Q_OBJECT
  public:
    explicit OverridesLine(QWidget* parent);
    void present(const RunSpec& spec);
    QString text() const;
    QPushButton& resetButton() const { return *reset_; }
    QPushButton& splitButton() const { return *split_; }
    QPushButton& speedButton() const { return *speed_; }

  protected:
    void themeChanged() override;
    void resizeEvent(QResizeEvent* event) override;

  private:
    void fitText();

    QLabel* label_;
    QPushButton *speed_, *split_, *reset_;
    QStringList wordings_;
    QFont font_;
};

}  // namespace rondo::ui
