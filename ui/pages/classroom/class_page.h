#pragma once

#include <QWidget>

namespace rondo::ui {

class HostedClass;
class JoinedClass;

/// The Class place. It offers to host a class or to join one. For a student it shows this machine's role
/// above the class's run.
class ClassPage final : public QWidget {
    Q_OBJECT
  public:
    ClassPage(QWidget& hostPanel, const HostedClass& hosted, const JoinedClass& joined, QWidget* parent);
};

}  // namespace rondo::ui
