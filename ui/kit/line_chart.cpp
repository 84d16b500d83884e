#include "ui/kit/line_chart.h"

#include <QHelpEvent>
#include <QPainterPath>
#include <QToolTip>
#include <algorithm>
#include <cmath>

#include "ui/kit/chart_text.h"
#include "ui/kit/controls.h"

namespace rondo::ui {

namespace {

double positionOn(const AxisSpec& axis, double value) {
    return axis.logarithmic ? std::log10(value) : value;
}

}  // namespace

void LineChart::present(ChartSpec spec) {
    spec_ = std::move(spec);
    setAccessibleName(tr("%1 against %2").arg(spec_.y.title, spec_.x.title));
    setAccessibleDescription(isDense() ? QString() : sheet().tabbed());
    update();
}

bool LineChart::isDense() const {
    constexpr std::size_t kMaxMarkedPoints = 24;
    return spec_.xs.size() > kMaxMarkedPoints && !spec_.x.logarithmic;
}

std::optional<double> LineChart::valueAt(const ChartSeries& series, std::size_t index) const {
    const bool known =
        index < series.values.size() && std::isfinite(positionOn(spec_.y, series.values[index]));
    return known ? std::optional(series.values[index]) : std::nullopt;
}

RunStyle LineChart::styleOf(const ChartSeries& series) const {
    if (series.slot) return RunStyle::of(*series.slot, theme());
    const auto index = static_cast<int>(&series - spec_.series.data());
    if (index == 0 && !series.theory) return RunStyle::current(theme());
    RunStyle style = RunStyle::of(std::max(1, index), theme());
    style.colour = theme().mutedText;  // colours stand for runs
    return style;
}

RunLegend LineChart::legend() const {
    std::vector<RunLegend::Entry> entries;
    entries.reserve(spec_.series.size());
    if (!spec_.hasLegend) return {};
    for (const ChartSeries& series : spec_.series) entries.push_back({{series.name}, styleOf(series)});
    return {entries, static_cast<double>(width()), 2, theme()};
}

std::optional<PlotFrame> LineChart::frame() const {
    const QFontMetricsF metrics(captionFont(theme()));
    std::vector<double> ys;
    double gutter = 0;
    for (const ChartSeries& series : spec_.series)
        for (std::size_t i = 0; i < spec_.xs.size(); ++i)
            if (const auto value = valueAt(series, i)) {
                ys.push_back(positionOn(spec_.y, *value));
                gutter = std::max(gutter, metrics.horizontalAdvance(spec_.y.format(*value)));
            }
    if (ys.empty()) return std::nullopt;
    const auto [low, high] = std::ranges::minmax(ys);
    const double first = positionOn(spec_.x, spec_.xs.front()), last = positionOn(spec_.x, spec_.xs.back());
    const double margin = last > first ? (last - first) / (isDense() ? 200 : 25) : 1;
    gutter = std::max(gutter, metrics.horizontalAdvance(
                                  spec_.y.format(spec_.y.logarithmic ? std::pow(10, low) : high / 7)));
    const QRectF outer = QRectF(rect()).adjusted(0, legend().height(), 0, -metrics.height());
    const QRectF area = PlotFrame::areaWithin(outer, theme(), gutter + theme().space(5));
    if (spec_.y.logarithmic)
        return PlotFrame{area, first - margin, last + margin, low - 0.2, high + 0.2, true};
    return PlotFrame{area, first - margin, last + margin, std::min(0.0, low),
                     spec_.y.end.value_or(high > 0 ? 1.25 * high : 1)};
}

void LineChart::paintEvent(QPaintEvent*) {
    QPainter painter(this);
    painter.fillRect(rect(), theme().panel);
    const auto plot = frame();
    if (!plot) return paintPlaceholder(painter, rect(), {spec_.placeholder}, theme());
    plot->paintAxes(
        painter, theme(), [](double, double) { return QString(); },
        [this](double y, double) {
            if (spec_.y.logarithmic) return spec_.y.format(std::pow(10, y));
            return y == 0 ? QStringLiteral("0") : spec_.y.format(y);
        });
    paintXAxis(painter, *plot);
    painter.setRenderHint(QPainter::Antialiasing);
    legend().paint(painter, {}, theme());
    for (const ChartSeries& series : spec_.series) paintBand(painter, *plot, series);
    for (const ChartSeries& series : spec_.series) paintSeries(painter, *plot, series);
}

void LineChart::paintXAxis(QPainter& painter, const PlotFrame& plot) const {
    painter.setFont(captionFont(theme()));
    painter.setPen(theme().mutedText);
    const QFontMetricsF metrics(painter.font());
    double free = 0;
    const double step = tickStep(plot.xHigh - plot.xLow, 10);
    for (const double x : isDense() ? ticksBetween(plot.xLow, plot.xHigh, step) : spec_.xs) {
        const QString text = spec_.x.format(x);
        const double length = metrics.horizontalAdvance(text);
        const double left = std::min(plot.xOf(positionOn(spec_.x, x)) - length / 2, width() - length - 1);
        if (left < free) continue;
        painter.drawText(QPointF(left, plot.area.bottom() + 4 + metrics.ascent()), text);
        free = left + length + theme().space(3);
    }
    painter.drawText(QRectF(plot.area.left(), 0, plot.area.width(), height()),
                     Qt::AlignHCenter | Qt::AlignBottom, spec_.x.title);
}

void LineChart::paintBand(QPainter& painter, const PlotFrame& plot, const ChartSeries& series) const {
    QPolygonF band;
    for (std::size_t i = 0; i < std::min(series.low.size(), series.high.size()); ++i) {
        if (!valueAt(series, i)) continue;
        const double x = plot.xOf(positionOn(spec_.x, spec_.xs[i]));
        band.prepend({x, plot.yOf(positionOn(spec_.y, series.low[i]))});
        band.append({x, std::max(plot.area.top(), plot.yOf(positionOn(spec_.y, series.high[i])))});
    }
    painter.setPen(Qt::NoPen);
    painter.setBrush(faded(styleOf(series).colour, 45));
    painter.drawPolygon(band);
}

void LineChart::paintSeries(QPainter& painter, const PlotFrame& plot, const ChartSeries& series) const {
    const RunStyle style = styleOf(series);
    QPainterPath line, markers;
    for (std::size_t i = 0; i < spec_.xs.size(); ++i) {
        const auto value = valueAt(series, i);
        if (!value) continue;
        const QPointF point(plot.xOf(positionOn(spec_.x, spec_.xs[i])),
                            plot.yOf(positionOn(spec_.y, *value)));
        i > 0 && valueAt(series, i - 1) ? line.lineTo(point) : line.moveTo(point);
        markers.addEllipse(point, theme().space(1), theme().space(1));
    }
    painter.strokePath(line, style.pen());
    if (!series.theory && !isDense()) painter.fillPath(markers, style.colour);
}

std::size_t LineChart::nearestIndex(const PlotFrame& plot, double pixel) const {
    const auto nearest = std::ranges::min_element(
        spec_.xs, {}, [&](double x) { return std::abs(plot.xOf(positionOn(spec_.x, x)) - pixel); });
    return static_cast<std::size_t>(nearest - spec_.xs.begin());
}

QString LineChart::tipAt(QPointF point) const {
    const auto plot = frame();
    if (!plot) return {};
    const std::size_t index = nearestIndex(*plot, point.x());
    QStringList lines{tr("%1: %2").arg(spec_.x.title, spec_.x.format(spec_.xs[index]))};
    for (const ChartSeries& series : spec_.series)
        if (const auto value = valueAt(series, index))
            lines << tr("%1: %2").arg(series.name, spec_.y.format(*value));
    return lines.join(u'\n');
}

Sheet LineChart::sheet() const {
    Sheet sheet{{spec_.x.title}, {}};
    for (const ChartSeries& series : spec_.series)
        sheet.header << tr("%1: %2").arg(spec_.y.title, series.name);
    for (std::size_t i = 0; i < spec_.xs.size(); ++i) {
        QStringList& row = sheet.rows.emplace_back(cellOf(spec_.xs[i]));
        for (const ChartSeries& series : spec_.series) row << cellOf(valueAt(series, i));
    }
    return sheet;
}

bool LineChart::event(QEvent* event) {
    if (event->type() != QEvent::ToolTip) return QWidget::event(event);
    const auto* help = static_cast<QHelpEvent*>(event);
    QToolTip::showText(help->globalPos(), plainTip(tipAt(help->pos())), this);
    return true;
}

}  // namespace rondo::ui
