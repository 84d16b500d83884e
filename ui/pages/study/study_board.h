#pragma once

#include <memory>
#include <optional>

#include "engine/studies/study_grid.h"
#include "ui/kit/line_chart.h"

class QComboBox;
class QLabel;
class QTableWidget;

namespace rondo::ui {

/// A study's table, and below it the curves of the chosen row or cell. Thread: GUI only.
class StudyBoard final : public Themed<QWidget> {
    Q_OBJECT
  public:
    StudyBoard();
    /// The chosen metric and cell stay if the new table has them. `usual` is its grid for the default metric.
    void present(std::shared_ptr<const Study> study, StudyGrid usual);
    /// Empty until a study has been presented.
    const std::optional<StudyGrid>& grid() const { return grid_; }

  private:
    void themeChanged() override;
    void resizeEvent(QResizeEvent* event) override;
    void fillTable();
    void showCurves();
    ChartSpec chartOf(Metric metric,
                      const std::vector<std::pair<QString, std::vector<std::size_t>>>& groups) const;

    std::shared_ptr<const Study> study_;
    std::optional<StudyGrid> grid_;
    std::optional<Metric> chosen_;
    Metric score_ = Metric::TestAccuracy;  ///< of the curves, if the chosen metric has none
    QComboBox* metrics_;
    QLabel *legend_, *title_, *hint_;
    QTableWidget* table_;
    LineChart* chart_;
};

}  // namespace rondo::ui
