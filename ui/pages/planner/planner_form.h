#pragma once

#include <QScrollArea>
#include <vector>

#include "ui/kit/themed.h"
#include "ui/pages/planner/planner_document.h"

class QBoxLayout;
class QComboBox;
class QLabel;
class QPushButton;

namespace rondo::ui {

class PlanEditor;
class SettingNote;

/// The Planner's form: the model, the GPUs, the batch, and the choices that are fixed. Rarely used fields are
/// folded away, and unfold when they have a problem.
class PlannerForm final : public Themed<QScrollArea> {
    Q_OBJECT
  public:
    explicit PlannerForm(PlannerDocument& document);
    /// Explains, below the list of models, why a file could not be opened. The next edit removes it.
    void showFileProblem(const QString& text);

  Q_SIGNALS:
    void configWanted();

  private:
    void themeChanged() override;

    struct Fold {
        QPushButton* button;
        QWidget* body;
    };
    void addModel();
    void addCluster();
    void addMemorySavings();
    void addChoices();
    /// The projector theme has no room for it.
    void addMinorHeading(const QString& title);
    QComboBox* addList(const QString& name);
    QPushButton* addFold(const QString& title, QLabel* summary, const std::vector<PlanEditor*>& editors);
    void add(PlanEditor* editor);
    void showFold(const Fold& fold);
    void present();
    void presentModel();
    void presentGpu();
    void presentFixedChoices();

    PlannerDocument& document_;
    QBoxLayout* column_;
    QComboBox *models_ = nullptr, *gpus_ = nullptr;
    QLabel *parameters_, *machines_;
    SettingNote* modelNote_;
    std::vector<PlanEditor*> editors_;
    std::vector<Fold> folds_;
    std::vector<QLabel*> minorHeadings_;
};

}  // namespace rondo::ui
