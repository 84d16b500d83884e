#pragma once

#include <functional>

#include "ui/kit/sheet.h"
#include "ui/views/comparison/answer_figure.h"

class QPushButton;

namespace rondo::ui {

class FittingLabel;

/// The answer as a large chart below its sentence: a plot for each metric, with theory and the range of the
/// seeds beside the measured values. Thread: GUI only.
class AnswerView final : public Themed<QWidget> {
    Q_OBJECT
  public:
    AnswerView();
    /// It is called when the figure is needed, and again after invalidate().
    void setSource(std::function<AnswerFigure()> source);
    void invalidate();
    const AnswerFigure& figure() const;

    void mirror(const AnswerView& shown);
    QSize pictureSize() const { return {54 * theme().fontPixels, 30 * theme().fontPixels}; }
    Sheet sheet() const;

  private:
    void themeChanged() override;
    void showEvent(QShowEvent* /*event*/) override { showSentence(); }
    void resizeEvent(QResizeEvent* /*event*/) override { showSentence(); }
    void paintEvent(QPaintEvent* event) override;
    void showSentence();

    std::function<AnswerFigure()> source_;
    mutable std::optional<AnswerFigure> figure_;
    FittingLabel* sentence_;
    QPushButton* save_;
};

/// The plots of a figure with their legend, without its sentence.
void paintAnswerPlots(QPainter& painter, QRectF box, const AnswerFigure& figure, const Theme& theme);

}  // namespace rondo::ui
