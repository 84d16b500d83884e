#pragma once

#include <QFrame>

#include "ui/kit/themed.h"

class QPushButton;

namespace rondo::ui {

struct FormOffer;
class SettingNote;

/// The foot of the form, which shows a FormOffer on every page. It is hidden while there is none.
class OfferBar final : public Themed<QFrame> {
  public:
    explicit OfferBar(QWidget* parent);
    void present(const FormOffer& offer);
    QPushButton& button() const { return *button_; }

  protected:
    void themeChanged() override;
    void paintEvent(QPaintEvent* event) override;

  private:
    SettingNote* note_;
    QPushButton* button_;
};

}  // namespace rondo::ui
