#include "ui/views/curves/curve_chart.h"

#include <QFontMetricsF>
#include <algorithm>
#include <cmath>
#include <utility>

#include "ui/kit/chart_text.h"
#include "ui/kit/number_text.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

constexpr double kAxisHeadroom = 1.03;  ///< so that a line at the top is not cut in half

/// The smallest positive and the largest finite value within a chart's x axis.
struct VisibleRange {
    double low = HUGE_VAL, high = 0;

    void cover(const CurveChart& chart, const std::vector<CurveXY>& line) {
        for (std::size_t i = 0; i < line.size(); ++i) {
            // A segment may cross the chart although both of its ends lie outside.
            const bool isVisible = line[std::min(i + 1, line.size() - 1)].x >= chart.frame.xLow &&
                                   line[i > 0 ? i - 1 : 0].x <= chart.frame.xHigh;
            if (!isVisible || !std::isfinite(line[i].y)) continue;
            high = std::max(high, line[i].y);
            if (line[i].y > 0) low = std::min(low, line[i].y);
        }
    }
};

/// "250 M", for an axis whose unit is in the header.
QString prefixedTickText(double value, double step) {
    for (const auto& [factor, prefix] : {std::pair(1e12, u'T'), {1e9, u'G'}, {1e6, u'M'}, {1e3, u'k'}})
        if (value >= factor) return numberText(value / factor, step / factor) + u' ' + prefix;
    return numberText(value, step);
}

/// The smallest and largest loss that the axis covers; 0 if there is none.
std::pair<double, double> lossRange(CurveChart::Runs runs) {
    // A run that starts far above the others is on another scale, whether or not it diverges.
    constexpr double kMaxStartRatio = 100;
    double lowestStart = HUGE_VAL, low = 0, high = 0;
    for (const PlottedRun* run : runs)
        if (run->startLoss > 0) lowestStart = std::min(lowestStart, std::max(1.0, run->startLoss));
    for (const PlottedRun* run : runs) {
        if (run->startLoss > kMaxStartRatio * lowestStart && run != runs.front()) continue;
        high = std::max(high, run->maxLoss);
        if (run->minLoss > 0) low = low > 0 ? std::min(low, run->minLoss) : run->minLoss;
    }
    return {low, high};
}

/// Rounded up to a coarse grid, so that a growing curve rarely moves the axis.
double roundedUp(double value) {
    const double step = tickStep(value, 12);
    return step > 0 ? kAxisHeadroom * std::ceil(value / step) * step : 1;
}

/// R² has no lower limit. The axis goes below 0 for a run that ends there, but a diverging run must not
/// flatten others.
double lowestShownR2(CurveChart::Runs runs) {
    double low = 0, best = -HUGE_VAL;
    for (const PlottedRun* run : runs) {
        const std::vector<CurveXY>& line = (*run)[CurveQuantity::R2].line;
        if (!line.empty()) low = std::min(low, line.back().y);
        for (const CurveXY& point : line) best = std::max(best, point.y);
    }
    if (low >= 0 || !std::isfinite(best)) return 0;
    return -roundedUp(std::clamp(-low, 0.2, std::max(1.0, -2 * best)));
}

}  // namespace

void CurveChart::fitY(Runs runs, bool logarithmic) {
    frame.yHigh = kAxisHeadroom;
    frame.yLow = quantity == CurveQuantity::R2 ? lowestShownR2(runs) : 0;
    if (infoOf(quantity).unit == CurveUnit::Fraction || infoOf(quantity).unit == CurveUnit::R2) return;
    VisibleRange own, beside;
    for (const PlottedRun* run : runs) {
        own.cover(*this, (*run)[quantity].line);
        own.cover(*this, (*run)[quantity].high);
        if (const auto companion = infoOf(quantity).companion) beside.cover(*this, (*run)[*companion].line);
    }
    if (!showsLoss()) {
        // A capacity far above the traffic would flatten it, and so would a pause all other steps.
        constexpr double kMaxCompanionRatio = 3, kMaxLinearRatio = 20;
        const double high =
            beside.high <= kMaxCompanionRatio * own.high ? std::max(own.high, beside.high) : own.high;
        frame.yIsPower = quantity == CurveQuantity::StepTime && high > kMaxLinearRatio * own.low;
        frame.yHigh = frame.yIsPower ? std::log10(high) + 0.1 : roundedUp(high);
        if (frame.yIsPower) frame.yLow = std::floor(std::log10(own.low));
        return;
    }
    auto [low, high] = lossRange(runs);
    if (const double visible = std::max(own.high, beside.high); frame.xLow > 0 && visible > 0)
        high = std::min(high, visible);
    frame.yHigh = roundedUp(high);
    if (!logarithmic) return;
    frame.yIsPower = true;
    frame.yHigh = std::log10(frame.yHigh) + 0.05;
    frame.yLow = std::min(frame.yHigh - 1, low > 0 ? std::floor(std::log10(low) * 4) / 4 : -2.0);
}

QString CurveChart::yTickText(double value, double step) const {
    const CurveUnit unit = infoOf(quantity).unit;
    if (unit == CurveUnit::Fraction) return wholeText(value * 100) + u'%';
    if (value == 0) return QStringLiteral("0");
    if (unit == CurveUnit::Seconds) return timeText(value, frame.yIsPower ? value : step);
    if (unit == CurveUnit::Bytes) return bytesText(value);
    if (unit == CurveUnit::BitsPerSecond) return prefixedTickText(value, step);
    if (frame.yIsPower) return significantText(value);
    return unit == CurveUnit::Count && value != std::floor(value) ? QString() : numberText(value, step);
}

double CurveChart::gutter(const Theme& theme) const {
    const QFontMetricsF metrics(captionFont(theme));
    double widest = metrics.horizontalAdvance(QStringLiteral("100%"));
    if (frame.yIsPower) {
        widest = metrics.horizontalAdvance(showsLoss() ? QStringLiteral("0.0005") : QStringLiteral("500 ms"));
    } else {
        const double step = tickStep(frame.yHigh - frame.yLow, 6);
        for (const double tick : ticksBetween(frame.yLow, frame.yHigh, step))
            widest = std::max(widest, metrics.horizontalAdvance(yTickText(tick, step)));
    }
    return std::ceil(widest) + 7;
}

QString CurveChart::xTickText(double value, double step, Along along) {
    if (value == 0) return QStringLiteral("0");
    if (along == Along::Seconds) return timeText(value, step);
    if (along == Along::Bytes) return bytesText(value);
    if (along == Along::Epochs) return numberText(value, step);
    return value == std::floor(value) ? numberText(value, 1) : QString();
}

void CurveChart::paintEnd(QPainter& painter, const PlottedRun& run) const {
    // The dot marks the true last value, which the header shows.
    const auto& line = run[quantity].raw.empty() ? run[quantity].line : run[quantity].raw;
    if (line.empty()) return;
    const QPointF end(frame.xOf(line.back().x),
                      frame.yOf(frame.yIsPower ? std::log10(line.back().y) : line.back().y));
    if (!std::isfinite(end.y()) || !frame.area.adjusted(-1, -1, 1, 1).contains(end)) return;
    painter.setPen(Qt::NoPen);
    painter.setBrush(run.style.colour);
    painter.drawEllipse(end, 1.6 * run.style.width, 1.6 * run.style.width);
}

void CurveChart::paintFlags(QPainter& painter, Runs runs, const Theme& theme) const {
    std::vector<std::pair<double, const PlottedRun*>> marks;
    for (const PlottedRun* run : runs)
        if (run->flag && run->flag->x >= frame.xLow)
            marks.emplace_back(std::min(frame.xOf(run->flag->x), frame.area.right()), run);
    std::ranges::stable_sort(marks, {}, [](const auto& mark) { return mark.first; });
    painter.save();
    painter.setRenderHint(QPainter::Antialiasing);
    painter.setFont(captionFont(theme));
    const QFontMetricsF metrics(painter.font());
    const double half = metrics.ascent() * 0.42, bottom = frame.area.top() - 3, gap = half + theme.space(1);
    double free = frame.area.left();
    for (std::size_t i = 0; i < marks.size(); ++i) {
        const auto [x, run] = marks[i];
        painter.setPen(Qt::NoPen);
        painter.setBrush(run->style.colour);
        painter.drawPolygon(QPolygonF({{x - half, bottom}, {x + half, bottom}, {x, bottom - 2 * half}}));
        const double after = (i + 1 < marks.size() ? marks[i + 1].first - 2 * gap : header.right()) - x - gap;
        const double before = x - gap - free;
        const QString words = firstFitting(run->flag->words, painter.font(), std::max(after, before));
        const double wide = metrics.horizontalAdvance(words);
        painter.setPen(theme.faultText);
        painter.drawText(QPointF(wide <= after ? x + gap : x - gap - wide, bottom), words);
        free = x + 2 * gap + (wide <= after ? wide : 0);
    }
    painter.restore();
}

}  // namespace rondo::ui
