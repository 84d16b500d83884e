#pragma once

#include <QDialog>

#include "ui/kit/side_job.h"

class QComboBox;
class QLabel;
class QPushButton;

namespace rondo::ui {

class SettingsDocument;

/// Shows a Python file and asks for its model. Only Convert executes the file, and puts the layers and
/// weights into the document. Thread: GUI only.
class ModelFileDialog final : public QDialog {
    Q_OBJECT
  public:
    /// Asks for the file first.
    static void ask(SettingsDocument& document, QWidget& window);

  private:
    ModelFileDialog(const QString& file, SettingsDocument& document, QWidget& window);
    void convert();
    void showStatus(const QString& text, bool isProblem);

    const QString file_;
    SettingsDocument& document_;
    QComboBox* expression_;
    QLabel* status_;
    QPushButton* convert_;
    SideJob job_;
};

}  // namespace rondo::ui
