#pragma once

#include <QWidget>
#include <optional>
#include <vector>

#include "engine/algorithms/pipeline/stage_plan.h"
#include "engine/model/resolved_run.h"
#include "ui/kit/themed.h"

class QLabel;
class QPushButton;

namespace rondo::ui {

/// A row of the table: one stage.
struct StageRow {
    QString layers;
    std::int64_t parameters = 0;
    double seconds = 0;  ///< forward and backward of one micro-batch
    double bytes = 0;    ///< weights, what the optimizer and schedule keep of them, and the most activations
};

/// The stages of validated settings; empty for an algorithm without any.
std::vector<StageRow> stageRows(const ResolvedRun& run);

/// The settings with stage `stage` beginning a layer earlier (−1) or later (+1), cut by hand. Empty where a
/// stage would have no layer left, for the first stage, and where stages have several chunks.
std::optional<RunSpec> withCutMoved(const ResolvedRun& run, int stage, int by);

/// The stages of a pipeline in the form: layers, parameters, time, memory, the slowest marked. Up and Down
/// choose a stage, Left and Right (and two buttons) move where it begins.
class StageTable final : public Themed<QWidget> {
    Q_OBJECT
  public:
    explicit StageTable(QWidget* parent = nullptr);
    /// `valid`: these settings can run. Else the table keeps the ones before, and says so.
    void present(const ResolvedRun& run, bool valid);
    void setMeasuring(bool on);
    const std::vector<StageRow>& rows() const { return rows_; }
    QString words() const;
    int chosen() const { return chosen_; }
    QPushButton* earlier() const { return earlier_; }
    QPushButton* later() const { return later_; }
    QPushButton* measure() const { return measure_; }
    std::vector<QWidget*> tabOrder() const;

  Q_SIGNALS:
    void cutWanted(const RunSpec& spec);
    void measureWanted();  ///< or to cancel the measurement under way

  private:
    void themeChanged() override;

    class Figures;
    void choose(int stage);
    void move(int by);
    void refresh();

    ResolvedRun run_;
    bool valid_ = false;
    std::vector<StageRow> rows_;
    int slowest_ = 0;
    int chosen_ = 1;  ///< not 0: where the first stage begins can't be moved
    Figures* figures_;
    QLabel *words_, *begins_;
    QPushButton *earlier_, *later_, *measure_;
};

}  // namespace rondo::ui
