#pragma once

#include <array>

#include "ui/kit/line_chart.h"
#include "ui/views/comparison/run_column.h"

namespace rondo::ui {

class ReplayBar;

/// Two recordings on one clock and one time scale, headed by what differs in their settings and results,
/// beside a shared chart of their accuracy. Replay plays the interval that the timelines show. Thread: GUI
/// only.
class SideBySide final : public Themed<QWidget> {
    Q_OBJECT
  public:
    /// `shared` says whether attackers are hidden.
    explicit SideBySide(const Focus& shared);
    /// `question` is that of the example that both runs belong to, if any.
    void compare(const ComparedRecording& a, const ComparedRecording& b,
                 const ExampleQuestion& question = {});
    void clear();
    RunColumn& column(std::size_t index) const { return *columns_.at(index); }

  Q_SIGNALS:
    void closeWanted();
    void failed(const QString& why);

  private:
    void themeChanged() override;
    void makeCards();
    void onLoaded();
    void showAccuracy(ChartSpec chart);
    void showReplay(double position);

    std::array<RunColumn*, 2> columns_;
    ExampleQuestion question_;
    QWidget* header_;
    FittingLabel *headline_, *results_;
    FittingLabel* resultLines_;  ///< below the chart, instead of `results_`
    LineChart* accuracy_;
    QWidget* accuracyCard_ = nullptr;
    QLabel* scoreTitle_ = nullptr;
    ReplayBar* replay_;
    QLabel* clock_;
};

}  // namespace rondo::ui
