#pragma once

#include <QWidget>

#include "ui/kit/themed.h"

class QLabel;

namespace rondo::ui {

/// The text below a setting, with an icon for a problem or a doubt. Hidden while it is empty.
class SettingNote final : public Themed<QWidget> {
  public:
    enum class Kind { Problem, Doubt, Reason };
    explicit SettingNote(QWidget* parent);
    void present(const QString& text, Kind kind);

  private:
    void themeChanged() override;
    void showIcon();

    QLabel *icon_, *text_;
    Kind kind_ = Kind::Reason;
    QColor problemColour_, doubtColour_;
};

}  // namespace rondo::ui
