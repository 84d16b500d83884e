#pragma once

#include <QWidget>
#include <optional>

#include "engine/results/class_scores.h"
#include "ui/kit/themed.h"
#include "ui/run/settings/class_names.h"

namespace rondo::ui {

/// Draws a confusion matrix, with a row for each label and that class's F1 score at its end. A click or the
/// arrow keys choose a cell, Escape none. Thread: GUI only.
class Confusion final : public Themed<QWidget> {
    Q_OBJECT
  public:
    struct Cell {
        int label = 0, answer = 0;
        bool operator==(const Cell&) const = default;
    };
    explicit Confusion(const ClassNames& names, QWidget* parent = nullptr);
    void present(ConfusionMatrix matrix);
    const ConfusionMatrix& matrix() const { return matrix_; }
    const std::vector<ClassCounts>& classes() const { return classes_; }
    /// The chosen one; none if the matrix has fewer classes now.
    std::optional<Cell> cell() const;
    void choose(std::optional<Cell> cell);
    QRectF boxOf(Cell cell) const;
    QSize sizeHint() const override { return {40 * theme().fontPixels, 14 * theme().fontPixels}; }
    QSize minimumSizeHint() const override { return {20 * theme().fontPixels, 9 * theme().fontPixels}; }

  Q_SIGNALS:
    void chosen();

  protected:
    void paintEvent(QPaintEvent* event) override;
    void mousePressEvent(QMouseEvent* event) override;
    void keyPressEvent(QKeyEvent* event) override;
    bool event(QEvent* event) override;

  private:
    QRectF cells() const;
    std::optional<Cell> at(QPointF place) const;
    void paintHeads(QPainter& painter, const QRectF& area, int classes) const;
    void paintScores(QPainter& painter, const QRectF& area) const;

    ConfusionMatrix matrix_;
    std::vector<ClassCounts> classes_;
    const ClassNames& names_;
    std::optional<Cell> cell_;
};

}  // namespace rondo::ui
