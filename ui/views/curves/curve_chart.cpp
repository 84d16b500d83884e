#include "ui/views/curves/curve_chart.h"

#include <QFontMetricsF>
#include <algorithm>
#include <cmath>
#include <utility>

#include "ui/kit/chart_text.h"
#include "ui/kit/number_text.h"
#include "ui/kit/outcome_words.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

constexpr double kAxisHeadroom = 1.03;  ///< so that a line at the top is not cut in half

bool isFraction(CurveQuantity quantity) {
    return quantity == CurveQuantity::Accuracy || quantity == CurveQuantity::Backdoor;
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

}  // namespace

void CurveChart::fitY(Runs runs, bool logarithmic) {
    frame.yHigh = kAxisHeadroom;
    if (isFraction(quantity)) return;
    if (quantity != CurveQuantity::Loss) {
        double low = HUGE_VAL, high = 0;
        for (const PlottedRun* run : runs)
            for (const CurveXY& point : (*run)[quantity].line) {
                if (std::isfinite(point.y)) high = std::max(high, point.y);
                if (point.y > 0) low = std::min(low, point.y);
            }
        // A pause would flatten all other steps.
        frame.yIsPower = quantity == CurveQuantity::StepTime && high > 20 * low;
        frame.yHigh = frame.yIsPower ? std::log10(high) + 0.1 : roundedUp(high);
        if (frame.yIsPower) frame.yLow = std::floor(std::log10(low));
        return;
    }
    const auto [low, high] = lossRange(runs);
    frame.yHigh = roundedUp(high);
    if (!logarithmic) return;
    frame.yIsPower = true;
    frame.yHigh = std::log10(frame.yHigh) + 0.05;
    frame.yLow = std::min(frame.yHigh - 1, low > 0 ? std::floor(std::log10(low) * 4) / 4 : -2.0);
}

QString CurveChart::yTickText(double value, double step) const {
    if (quantity == CurveQuantity::StepTime && value > 0)
        return timeText(value, frame.yIsPower ? value : step);
    if (frame.yIsPower) return significantText(value);
    if (isFraction(quantity)) return wholeText(value * 100) + u'%';
    if (value == 0) return QStringLiteral("0");
    return quantity == CurveQuantity::Progress && value != std::floor(value) ? QString()
                                                                             : numberText(value, step);
}

double CurveChart::gutter(const Theme& theme) const {
    const QFontMetricsF metrics(captionFont(theme));
    const QString longest = quantity == CurveQuantity::StepTime ? QStringLiteral("100 ms")
                            : frame.yIsPower                    ? QStringLiteral("0.0005")
                                             : yTickText(frame.yHigh, tickStep(frame.yHigh, 6));
    return std::ceil(std::max(metrics.horizontalAdvance(longest),
                              metrics.horizontalAdvance(QStringLiteral("100%")))) +
           7;
}

QStringList CurveChart::titles() const {
    switch (quantity) {
        case CurveQuantity::Loss:
            return {tr("Training loss"), tr("Loss")};
        case CurveQuantity::Accuracy:
            return {tr("Test accuracy"), tr("Accuracy")};
        case CurveQuantity::Backdoor:
            return {tr("Backdoor success rate (lower is safer)"), tr("Backdoor success rate"),
                    tr("Backdoor")};
        case CurveQuantity::Epsilon:
            return {tr("Privacy loss ε"), tr("ε")};
        case CurveQuantity::Progress:
            return {tr("Steps completed"), tr("Steps")};
        case CurveQuantity::Rate:
            return {tr("Learning rate")};
        case CurveQuantity::StepTime:
            return {tr("Step time")};
    }
    return {};
}

QString CurveChart::valueText(double value) const {
    if (isFraction(quantity)) return percentText(value);
    if (quantity == CurveQuantity::Epsilon) return epsilonText(value);
    if (quantity == CurveQuantity::Progress) return wholeText(value);
    if (quantity == CurveQuantity::Rate) return significantText(value);
    if (quantity == CurveQuantity::StepTime) return durationText(value);
    if (!std::isfinite(value)) return std::isnan(value) ? tr("NaN") : QStringLiteral("∞");
    return value >= 1000 || value < 1e-3 ? significantText(value) : lossText(value);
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
        if (run->flag) marks.emplace_back(std::min(frame.xOf(run->flag->x), frame.area.right()), run);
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
