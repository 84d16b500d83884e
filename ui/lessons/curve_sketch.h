#pragma once

#include <QString>
#include <QWidget>
#include <optional>
#include <vector>

#include "engine/lessons/question.h"
#include "ui/draw/plot_frame.h"
#include "ui/draw/theme.h"

namespace rondo::ui {

/// Axes over which people draw the curve that they expect, with the mouse or with the arrow keys: left and
/// right choose a place, up and down the height there. Later the real curve is drawn beside it. Thread: GUI
/// only.
class CurveSketch final : public QWidget {
    Q_OBJECT
  public:
    static constexpr int kPlaces = Question::kCurvePlaces;
    CurveSketch(double low, double high, QString unit, QWidget* parent = nullptr);
    void setTheme(const Theme& theme);
    /// Whether it can be drawn on.
    void setOpen(bool on);
    /// kPlaces values; empty as long as nothing is drawn.
    const std::vector<double>& drawn() const { return drawn_; }
    void setDrawn(std::vector<double> values);
    void setMeasured(std::vector<double> values);
    /// The curves of a class, drawn thinly below the other two.
    void setClass(std::vector<AnswerValues> curves);
    QSize sizeHint() const override { return {22 * theme_.fontPixels, 12 * theme_.fontPixels}; }
    QSize minimumSizeHint() const override { return {10 * theme_.fontPixels, 11 * theme_.fontPixels}; }

  Q_SIGNALS:
    void changed();

  protected:
    void paintEvent(QPaintEvent* event) override;
    void mousePressEvent(QMouseEvent* event) override;
    void mouseMoveEvent(QMouseEvent* event) override;
    void keyPressEvent(QKeyEvent* event) override;

  private:
    PlotFrame frame() const;
    QString legend() const;
    int placeAt(double x) const;
    void begin(double height);
    void drawTo(QPointF point);
    void paintCurve(QPainter& painter, const PlotFrame& frame, const std::vector<double>& values) const;

    const double low_, high_;
    const QString unit_;
    Theme theme_ = Theme::light();
    bool open_ = true;
    std::vector<double> drawn_, measured_;
    std::vector<AnswerValues> class_;
    int place_ = 0;                 ///< of the keyboard
    std::optional<int> lastDrawn_;  ///< by the mouse, while it is pressed
};

}  // namespace rondo::ui
