#pragma once

#include <QWidget>
#include <optional>

#include "engine/results/metrics.h"
#include "ui/kit/plot_frame.h"
#include "ui/kit/themed.h"
#include "ui/run/store/run_store.h"
#include "ui/views/curves/kept_runs.h"

namespace rondo::ui {

bool feedsErrorBack(const RunSpec& spec);

/// What compression has done to a run so far.
struct CompressionFigures {
    qint64 denseBytes = 0, encodedBytes = 0;
    bool everyone = false;  ///< figures of all ranks, from the report; until then those of rank 0
    std::optional<double> ratio, predictedRatio;
    std::optional<double> error;  ///< relative length of what the codec left out: mean of the run, until its
                                  ///< end of the latest step

    /// Empty when nothing is compressed, or nothing has been sent yet.
    static std::optional<CompressionFigures> of(const RunStore& store);
};

/// The loss of a run beside that of the same run without compression, at the last step that both have.
struct LossEffect {
    static constexpr int kSteps =
        10;  ///< losses are means over so many steps, so that one batch doesn't decide
    int step = 0;
    double with = 0, without = 0;
    std::optional<double> accuracyWith, accuracyWithout;  ///< at the latest evaluation of both
    Metric score = Metric::TestAccuracy;                  ///< what these two are
    QString other;                                        ///< name of the kept run
};
/// Compares with the previous run or the latest kept one whose settings differ only in compression, name,
/// evaluations or length; empty when none is kept or they have no step in common.
std::optional<LossEffect> lossEffect(const RunStore& store, const KeptRuns& kept);

/// The relative L2 norm of the compression error at each step: a line, with a band where a pixel covers
/// several steps. Thread: GUI only.
class ErrorCurve final : public Themed<QWidget> {
    Q_OBJECT
  public:
    explicit ErrorCurve(const RunStore& store, QWidget* parent = nullptr);
    QSize sizeHint() const override { return {700, 190}; }
    QSize minimumSizeHint() const override { return {20 * theme().fontPixels, 8 * theme().fontPixels}; }

  protected:
    void paintEvent(QPaintEvent* event) override;

  private:
    PlotFrame frame() const;

    const RunStore& store_;
};

}  // namespace rondo::ui
