#pragma once

#include <array>

#include "ui/kit/line_chart.h"
#include "ui/views/comparison/answer_figure.h"

class QGridLayout;
class QLabel;

namespace rondo::ui {

class SegmentedControl;

/// The learning curves of some runs over samples and over time, with bands for their seeds. A legend above
/// them or a table below them has the runs' results. Thread: GUI only.
class LearningPlots final : public Themed<QWidget> {
    Q_OBJECT
  public:
    explicit LearningPlots(QWidget* parent);
    void present(LearningFigure figure);
    /// Federated runs can have rounds instead of samples. Without `isOffered`, no control changes that.
    void setCountsRounds(bool on, bool isOffered);
    bool countsRounds() const;
    const LineChart& overSamples() const { return *charts_[0]; }
    const LineChart& overTime() const { return *charts_[1]; }

  Q_SIGNALS:
    /// The button of this row was pressed.
    void rowUsed(std::size_t row);

  private:
    void themeChanged() override;
    void resizeEvent(QResizeEvent* event) override;
    void paintEvent(QPaintEvent* event) override;
    void showCharts();
    void fillTable();
    void fitLegend();

    LearningFigure figure_;
    std::array<QLabel*, 2> titles_{};
    std::array<LineChart*, 2> charts_{};
    QGridLayout* grid_;
    SegmentedControl* axis_;  ///< samples or rounds
    bool offersAxis_ = true;
    QWidget* table_ = nullptr;
    RunLegend legend_;
};

}  // namespace rondo::ui
