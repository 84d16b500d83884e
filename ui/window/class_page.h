#pragma once

#include "ui/window/card_page.h"

namespace rondo::ui {

class JoinedClass;

/// The Class place: hosting a class on the left, joining or watching another computer's class on the right.
class ClassPage final : public CardPage {
    Q_OBJECT
  public:
    ClassPage(QWidget& hostPanel, const JoinedClass& joined, QWidget* parent);
};

}  // namespace rondo::ui
