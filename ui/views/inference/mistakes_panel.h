#pragma once

#include <optional>
#include <tuple>

#include "engine/results/class_scores.h"
#include "ui/kit/sheet.h"
#include "ui/run/settings/class_names.h"
#include "ui/run/store/run_store.h"
#include "ui/views/panels/run_panel.h"

class QToolButton;

namespace rondo::ui {

class Confusion;
class SampleList;

/// What the model gets wrong on its test set: a confusion matrix, and the samples of the chosen cell or all
/// wrong ones, the surest first. In sight it looks again after each evaluation. Without a model, as in a
/// replay, it shows the recorded counts. Thread: GUI only.
class MistakesPanel final : public RunPanel {
    Q_OBJECT
  public:
    MistakesPanel(const RunStore& store, ClassNames& names, QWidget* parent = nullptr);
    /// Why no model can be asked; empty: one can.
    void setAbsence(const QString& why);
    void mirror(const MistakesPanel& shown);
    Sheet sheet() const;

  Q_SIGNALS:
    /// The model should look at its test set.
    void lookWanted();
    /// A sample was chosen, by its place in the lists of ModelExamined.
    void sampleChosen(int place);

  protected:
    bool shows(const RunStore::Changes& changes) const override {
        return changes.state || changes.has<Evaluated, ModelExamined, PredictionsCounted>();
    }
    void refresh() override;

  private:
    /// The run, its evaluations, and whether it is over, when the model was last asked to look.
    using Moment = std::tuple<std::int64_t, quint64, bool>;
    void lookIfNew();
    /// The model's latest look at its test set, unless the model is gone and the recorded counts are newer.
    const ModelExamined* liveLook() const;
    ConfusionMatrix latestMatrix() const;
    void describe(std::int32_t step);
    void showSamples();

    ClassNames& names_;
    QString absence_;
    std::optional<Moment> looked_;
    QLabel *right_, *step_, *scores_, *worst_, *hint_, *caption_;
    QWidget* sampleColumn_;
    Confusion* matrix_;
    SampleList* samples_;
    QToolButton* again_;
};

}  // namespace rondo::ui
