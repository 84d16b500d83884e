#pragma once

#include <QWidget>
#include <array>
#include <vector>

#include "engine/settings/form.h"
#include "engine/studies/study_plan.h"

class QComboBox;
class QLineEdit;
class QSpinBox;

namespace rondo::ui {

/// The settings of a study's columns and rows with their values, and its seeds. Thread: GUI only.
class StudyEditor final : public QWidget {
    Q_OBJECT
  public:
    StudyEditor();
    /// Offers the settings that have an effect on this run. With `proposes`, it also chooses the columns.
    void offerSettingsOf(const RunSpec& spec, bool proposes);
    /// False if the plan has more than this can show.
    bool showPlan(const StudyPlan& plan);
    /// The columns, the rows if there are any, and then the seeds. Further seeds follow those of the plan
    /// that is shown.
    Result<Sweep> sweep() const;

  Q_SIGNALS:
    void edited();

  private:
    struct Side {
        QComboBox* setting;
        QLineEdit* values;
    };
    void choose(const Side& side, const QString& path);
    void proposeValues(const Side& side);

    std::array<Side, 2> sides_{};
    QSpinBox* seeds_;
    RunSpec spec_;
    std::vector<FormRow> rows_;
    std::vector<std::int64_t> plannedSeeds_;
};

}  // namespace rondo::ui
