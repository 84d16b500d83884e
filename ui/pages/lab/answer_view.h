#pragma once

#include <functional>

#include "ui/kit/sheet.h"
#include "ui/views/comparison/answer_figure.h"

class QPushButton;

namespace rondo::ui {

class FittingLabel;
class LearningPlots;
class SegmentedControl;
class StageView;

/// The answer as a large chart below its sentence: a plot for each metric, with theory and the range of the
/// seeds beside the measured values. An answer about learning has its curves first. Thread: GUI only.
class AnswerView final : public Themed<QWidget> {
    Q_OBJECT
  public:
    AnswerView();
    /// It is called when the figure is needed, and again after invalidate().
    void setSource(std::function<AnswerFigure()> source);
    void invalidate();
    const AnswerFigure& figure() const;

    /// Leaves out the controls.
    void mirror(const AnswerView& shown);
    QSize pictureSize() const { return {54 * theme().fontPixels, 30 * theme().fontPixels}; }
    Sheet sheet() const;
    bool showsCurves() const;
    /// True if its curves are over rounds instead of samples.
    bool countsRounds() const;

  Q_SIGNALS:
    /// "Use this" was pressed in this row of the figure's curves.
    void rowUsed(std::size_t row);

  private:
    void themeChanged() override;
    void showEvent(QShowEvent* /*event*/) override { present(); }
    void resizeEvent(QResizeEvent* /*event*/) override { showSentence(); }
    void paintEvent(QPaintEvent* event) override;
    void present();
    void showResults();
    void showSentence();

    std::function<AnswerFigure()> source_;
    mutable std::optional<AnswerFigure> figure_;
    FittingLabel* sentence_;
    FittingLabel* detail_;
    QPushButton* save_;
    SegmentedControl* choice_;  ///< of curves or final values
    LearningPlots* curves_;
    QWidget* results_;
    FittingLabel* key_;
    std::vector<StageView*> charts_;  ///< one for each measure
    bool isCopy_ = false;  ///< for a picture, so it has no controls
};

}  // namespace rondo::ui
