#pragma once

#include <QFrame>

class QLabel;

namespace rondo {
struct Exercise;
}

namespace rondo::ui {

/// What an exercise asks for. It stands beside a starter file that has not been changed yet.
class StatementView final : public QFrame {
  public:
    explicit StatementView(QWidget* parent);
    void present(const Exercise& exercise);

  private:
    QLabel *title_, *statement_;
};

}  // namespace rondo::ui
