#pragma once

#include <QFrame>

class QLabel;

namespace rondo {
struct Exercise;
}

namespace rondo::ui {

/// Stands beside code that has not run yet: what an exercise asks for, or what running a script means.
class StatementView final : public QFrame {
  public:
    explicit StatementView(QWidget* parent);
    void present(const Exercise& exercise);
    void presentScript(const QString& name);

  private:
    QLabel *title_, *statement_;
};

}  // namespace rondo::ui
