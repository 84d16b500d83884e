#include "ui/lessons/curve_sketch.h"

#include <QKeyEvent>
#include <QMouseEvent>
#include <QPainter>
#include <algorithm>
#include <cmath>

#include "ui/draw/number_text.h"

namespace rondo::ui {

CurveSketch::CurveSketch(double low, double high, QString unit, QWidget* parent)
    : QWidget(parent), low_(low), high_(high), unit_(std::move(unit)) {
    setFocusPolicy(Qt::StrongFocus);
    setAccessibleName(tr("Your predicted curve"));
    setAccessibleDescription(tr("Left and Right choose a point; Up and Down change its height"));
}

void CurveSketch::setTheme(const Theme& theme) {
    theme_ = theme;
    updateGeometry();
    update();
}

void CurveSketch::setOpen(bool on) {
    open_ = on;
    setFocusPolicy(on ? Qt::StrongFocus : Qt::NoFocus);
    update();
}

void CurveSketch::setDrawn(std::vector<double> values) {
    drawn_ = std::move(values);
    update();
}

void CurveSketch::setMeasured(std::vector<double> values) {
    measured_ = std::move(values);
    update();
}

void CurveSketch::setClass(std::vector<AnswerValues> curves) {
    class_ = std::move(curves);
    update();
}

QString CurveSketch::legend() const {
    QStringList parts;
    if (!class_.empty()) parts << tr("thin: the class");
    if (!open_ && !drawn_.empty()) parts << tr("dashed: you");
    if (!measured_.empty()) parts << tr("thick: the run");
    return parts.isEmpty() ? unit_ : QStringLiteral("%1 (%2)").arg(unit_, parts.join(QStringLiteral(", ")));
}

PlotFrame CurveSketch::frame() const {
    const QFontMetricsF metrics(captionFont(theme_));
    const double above = metrics.boundingRect(rect(), Qt::TextWordWrap, legend()).height();
    PlotFrame frame;
    frame.area = PlotFrame::areaWithin(QRectF(rect()).adjusted(0, above + 2, -8, 0), theme_,
                                       metrics.horizontalAdvance(QStringLiteral("0.00")) + 12);
    frame.yLow = low_;
    frame.yHigh = high_;
    return frame;
}

int CurveSketch::placeAt(double x) const {
    return std::clamp(static_cast<int>(std::lround(frame().xAt(x) * (kPlaces - 1))), 0, kPlaces - 1);
}

void CurveSketch::begin(double height) {
    if (drawn_.empty()) drawn_.assign(kPlaces, height);
}

void CurveSketch::drawTo(QPointF point) {
    const PlotFrame plot = frame();
    const int place = placeAt(point.x());
    const double share = (plot.area.bottom() - point.y()) / plot.area.height();
    const double height = std::clamp(low_ + share * (high_ - low_), low_, high_);
    begin(height);
    const int from = lastDrawn_.value_or(place);
    const double before = drawn_[static_cast<std::size_t>(from)];
    // The mouse may skip places.
    const int way = std::abs(place - from), turn = place < from ? -1 : 1;
    for (int i = 0, at = from; i <= way; ++i, at += turn)
        drawn_[static_cast<std::size_t>(at)] = way == 0 ? height : before + (height - before) * i / way;
    // What isn't drawn yet goes on as it is.
    if (!lastDrawn_ || place > from) std::fill(drawn_.begin() + place, drawn_.end(), height);
    lastDrawn_ = place_ = place;
    update();
    Q_EMIT changed();
}

void CurveSketch::mousePressEvent(QMouseEvent* event) {
    lastDrawn_.reset();
    if (open_ && event->button() == Qt::LeftButton) drawTo(event->position());
}

void CurveSketch::mouseMoveEvent(QMouseEvent* event) {
    if (open_ && event->buttons() & Qt::LeftButton) drawTo(event->position());
}

void CurveSketch::keyPressEvent(QKeyEvent* event) {
    const int key = event->key();
    if (!open_ || (key != Qt::Key_Left && key != Qt::Key_Right && key != Qt::Key_Up && key != Qt::Key_Down))
        return QWidget::keyPressEvent(event);
    if (key == Qt::Key_Left || key == Qt::Key_Right) {
        place_ = std::clamp(place_ + (key == Qt::Key_Left ? -1 : 1), 0, kPlaces - 1);
        return update();
    }
    begin((low_ + high_) / 2);
    const double change = (high_ - low_) / 20 * (key == Qt::Key_Up ? 1 : -1);
    const double height = std::clamp(drawn_[static_cast<std::size_t>(place_)] + change, low_, high_);
    std::fill(drawn_.begin() + place_, drawn_.end(), height);
    update();
    Q_EMIT changed();
}

void CurveSketch::paintCurve(QPainter& painter, const PlotFrame& frame,
                             const std::vector<double>& values) const {
    QPolygonF line;
    for (std::size_t i = 0; i < values.size(); ++i)
        if (std::isfinite(values[i]))
            line << QPointF(frame.xOf(static_cast<double>(i) / static_cast<double>(values.size() - 1)),
                            frame.yOf(std::clamp(values[i], low_, high_)));
    painter.drawPolyline(line);
}

void CurveSketch::paintEvent(QPaintEvent*) {
    QPainter painter(this);
    painter.setRenderHint(QPainter::Antialiasing);
    painter.setFont(captionFont(theme_));
    const PlotFrame plot = frame();
    plot.paintAxes(
        painter, theme_,
        [](double share, double) { return share <= 0   ? tr("start")
                                          : share >= 1 ? tr("end")
                                                       : QString(); },
        [](double value, double step) { return numberText(value, step); });
    painter.setPen(theme_.mutedText);
    painter.drawText(QRectF(0, 0, width(), plot.area.top()), Qt::AlignTop | Qt::TextWordWrap, legend());
    if (drawn_.empty() && open_)
        painter.drawText(plot.area, Qt::AlignCenter | Qt::TextWordWrap, tr("Draw your predicted curve"));
    painter.setPen(QPen(faded(theme_.mutedText, 150), 1));
    for (const AnswerValues& curve : class_) paintCurve(painter, plot, curve);
    painter.setPen(QPen(open_ ? theme_.accent : theme_.text, theme_.lineWidth + 0.5,
                        open_ ? Qt::SolidLine : Qt::DashLine));
    paintCurve(painter, plot, drawn_);
    painter.setPen(QPen(theme_.accent, theme_.lineWidth + 2));
    paintCurve(painter, plot, measured_);
    if (!hasFocus()) return;
    painter.setPen(QPen(theme_.accent, 1, Qt::DotLine));
    const double x = plot.xOf(static_cast<double>(place_) / (kPlaces - 1));
    painter.drawLine(QPointF(x, plot.area.top()), QPointF(x, plot.area.bottom()));
}

}  // namespace rondo::ui
