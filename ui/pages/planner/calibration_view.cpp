#include "ui/pages/planner/calibration_view.h"

#include <QHelpEvent>
#include <QToolTip>
#include <algorithm>
#include <cmath>

#include "engine/planner/calibration.h"
#include "ui/kit/chart_text.h"
#include "ui/kit/number_text.h"

namespace rondo::ui {

namespace {

QPointF calibrationSpot(const PlotFrame& frame, double measured, double estimated) {
    return {frame.xOf(std::log10(measured)), frame.yOf(std::log10(estimated))};
}

}  // namespace

CalibrationView::CalibrationView() {
    points_.reserve(measuredRuns().size());
    for (const MeasuredRun& run : measuredRuns())
        points_.push_back({QString::fromStdString(run.title + " (" + run.source + ")"), run.seconds,
                           estimatePlan(largeRunOf(run)).stepSeconds(), run.fitted});
    setAccessibleName(tr("Estimated against measured step time"));
    setAccessibleDescription((errorText(true) + ' ' + errorText(false)).trimmed());
}

QString CalibrationView::errorText(bool fitted) const {
    int count = 0;
    double sum = 0, worst = 0;
    for (const Point& point : points_) {
        if (point.fitted != fitted) continue;
        const double error = 100 * std::abs(point.estimated / point.measured - 1);
        ++count;
        sum += error;
        worst = std::max(worst, error);
    }
    if (count == 0) return {};
    return tr("%1: mean error %2%, worst %3%.")
        .arg(fitted ? countedText(count, tr("1 fitted run"), tr("%1 fitted runs"))
                    : countedText(count, tr("1 run not fitted"), tr("%1 runs not fitted")))
        .arg(sum / count, 0, 'f', 1)
        .arg(worst, 0, 'f', 1);
}

PlotFrame CalibrationView::frame() const {
    const auto [fastest, slowest] = std::ranges::minmax(points_, {}, &Point::measured);
    const double low = std::log10(fastest.measured) - 0.2, high = std::log10(slowest.measured) + 0.2;
    const double line = QFontMetricsF(captionFont(theme())).height();
    const QRectF outer(0, line, width() * 0.48, height() - 2 * line);
    return {PlotFrame::areaWithin(outer, theme(), theme().space(16)), low, high, low, high, true, true};
}

void CalibrationView::paintEvent(QPaintEvent*) {
    QPainter painter(this);
    paintChart(painter);
    paintExplanation(painter);
}

void CalibrationView::paintChart(QPainter& painter) const {
    const PlotFrame plot = frame();
    const auto seconds = [](double power, double) { return durationText(std::pow(10, power)); };
    plot.paintAxes(painter, theme(), seconds, seconds);
    painter.setPen(theme().text);
    const QRectF outer(theme().space(1), 0, plot.area.right() - theme().space(1), height());
    painter.drawText(outer, Qt::AlignLeft | Qt::AlignTop, tr("Estimated step time"));
    painter.drawText(outer, Qt::AlignRight | Qt::AlignBottom, tr("Measured step time"));
    painter.setRenderHint(QPainter::Antialiasing);
    painter.setPen(QPen(theme().line, 1, Qt::DashLine));
    painter.drawLine(plot.area.bottomLeft(), plot.area.topRight());
    for (const Point& point : points_)
        paintMarker(painter, calibrationSpot(plot, point.measured, point.estimated), point.fitted);
}

void CalibrationView::paintMarker(QPainter& painter, QPointF centre, bool fitted) const {
    const double radius = theme().space(1);
    painter.setPen(fitted ? QPen(theme().panel, 1) : QPen(theme().text, theme().lineWidth));
    painter.setBrush(fitted ? theme().accent : theme().panel);
    painter.drawEllipse(centre, radius, radius);
}

/// Paragraphs that do not fit are left out, from the last one.
void CalibrationView::paintExplanation(QPainter& painter) const {
    QRectF rest = QRectF(rect()).adjusted(width() * 0.48 + theme().space(6), 0, -theme().space(2), 0);
    const auto write = [&](const QString& text, TextStyle style, std::optional<bool> marker = {}) {
        const QRectF box = rest.adjusted(marker ? theme().space(4) : 0, 0, 0, 0);
        painter.setFont(fontOf(theme(), style));
        const double height = wrappedHeight(text, painter.font(), box.width());
        if (text.isEmpty() || height > box.height()) return;
        const double middle = box.top() + QFontMetricsF(painter.font()).height() / 2;
        if (marker) paintMarker(painter, {rest.left() + theme().space(1) + 1, middle}, *marker);
        painter.setPen(style == TextStyle::Caption ? theme().mutedText : theme().text);
        painter.drawText(box, Qt::TextWordWrap, text);
        rest.setTop(rest.top() + height + theme().space(2));
    };
    write(tr("Calibrated on published training runs"), TextStyle::Title);
    for (const bool fitted : {true, false}) write(errorText(fitted), TextStyle::Body, fitted);
    write(tr("Small models on large clusters can be several times slower than estimated. The worst runs "
             "shown used outdated software."),
          TextStyle::Body);
    write(tr("A few constants are fitted for the A100 and the H100. They are the same for all models."),
          TextStyle::Caption);
    write(tr("On the dashed line, the estimate equals the measurement. Point at a run to see its source. The "
             "manual's page on the planner's accuracy lists what is not modelled."),
          TextStyle::Caption);
}

bool CalibrationView::event(QEvent* event) {
    if (event->type() != QEvent::ToolTip) return QWidget::event(event);
    const auto* help = static_cast<QHelpEvent*>(event);
    const PlotFrame plot = frame();
    QStringList lines;
    for (const Point& point : points_)
        if (QLineF(help->pos(), calibrationSpot(plot, point.measured, point.estimated)).length() <
            theme().space(2))
            lines << tr("%1: measured %2, estimated %3")
                         .arg(point.name, durationText(point.measured), durationText(point.estimated));
    QToolTip::showText(help->globalPos(), lines.join('\n'), this);
    return true;
}

}  // namespace rondo::ui
