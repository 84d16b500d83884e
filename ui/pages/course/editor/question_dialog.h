#pragma once

#include <QDialog>
#include <functional>
#include <vector>

#include "engine/lessons/lecture/lecture.h"

class QButtonGroup;
class QComboBox;
class QDoubleSpinBox;
class QFormLayout;
class QGridLayout;
class QLabel;
class QLineEdit;

namespace rondo::ui {

class SegmentedControl;

/// Asks for a question of a lecture, and for the page that reveals it. Thread: GUI only.
class QuestionDialog final : public QDialog {
    Q_OBJECT
  public:
    /// Returns why the question was refused. The dialog then stays open.
    using Save = std::function<QString(const QuestionDraft&)>;
    /// The pages from `firstLaterPage` on can reveal the question. `lecture` must outlive the dialog.
    QuestionDialog(const Lecture& lecture, int firstLaterPage, const std::optional<QuestionDraft>& existing,
                   Save save, QWidget* parent);
    void accept() override;

  private:
    void addOption(const QString& text);
    void showKind();
    void listMeasures();
    void showRange();
    QuestionDraft draft() const;

    const Lecture& lecture_;
    const Save save_;
    QFormLayout* form_;
    QLineEdit* ask_;
    SegmentedControl* kind_;
    QWidget* optionRows_;
    QButtonGroup* right_;
    std::vector<QLineEdit*> options_;
    QComboBox *page_, *measure_;
    QDoubleSpinBox* high_;
    QLabel* problem_;
    std::vector<Lecture::AskableMeasure> measures_;
    std::optional<QuestionDraft> existing_;
};

}  // namespace rondo::ui
