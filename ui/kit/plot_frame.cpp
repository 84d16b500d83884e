#include "ui/kit/plot_frame.h"

#include <QFontMetricsF>
#include <algorithm>
#include <cmath>

#include "ui/kit/chart_text.h"

namespace rondo::ui {

std::vector<double> logTicks(double low, double high, int most) {
    if (!(low > 0) || !(high > low) || !std::isfinite(high)) return {};
    const int first = static_cast<int>(std::floor(std::log10(low))),
              last = static_cast<int>(std::ceil(std::log10(high)));
    const auto within = [&](std::initializer_list<int> digits, int every) {
        std::vector<double> ticks;
        for (int power = first; power <= last; ++power) {
            if (power % every != 0) continue;
            for (const int digit : digits) {
                const double tick = digit * std::pow(10, power);
                if (tick >= low && tick <= high) ticks.push_back(tick);
            }
        }
        return ticks;
    };
    const auto fits = [&](const std::vector<double>& ticks) {
        return ticks.size() <= static_cast<std::size_t>(std::max(most, 2));
    };
    if (auto ticks = within({1, 2, 5}, 1); fits(ticks)) return ticks;
    if (auto ticks = within({1, 3}, 1); fits(ticks)) return ticks;
    for (int every = 1;; ++every)
        if (auto ticks = within({1}, every); fits(ticks)) return ticks;
}

namespace {

/// logTicks() of an axis that counts in powers.
std::vector<double> powerTicks(double low, double high, int most) {
    std::vector<double> ticks = logTicks(std::pow(10, low), std::pow(10, high), most);
    for (double& tick : ticks) tick = std::log10(tick);
    return ticks;
}

}  // namespace

void paintTitle(QPainter& painter, const QRect& view, const QString& title, const Theme& theme) {
    painter.fillRect(view, theme.panel);
    const double width = view.width() - 10;
    painter.setFont(titleFont(theme));
    if (firstFitting({title}, painter.font(), width).isEmpty()) painter.setFont(captionFont(theme));
    painter.setPen(theme.text);
    painter.drawText(QPointF(8, 2 + QFontMetricsF(painter.font()).ascent()),
                     firstFitting({title, title.section(u':', 0, 0)}, painter.font(), width));
    painter.setFont(captionFont(theme));
    painter.setPen(theme.mutedText);
}

QRectF PlotFrame::areaWithin(QRectF outer, const Theme& theme, double gutter) {
    const QFontMetricsF metrics(captionFont(theme));
    return outer.adjusted(gutter, metrics.height() / 2, -8, -metrics.height() - 5);
}

double PlotFrame::leftOf(double value, double width) const {
    // Moved inside at the ends, so that it is neither cut off nor in the way of the other axis' labels.
    return std::clamp(std::round(xOf(value)) + 0.5 - width / 2, area.left() - 4,
                      std::max(area.left() - 4, area.right() + 5 - width));
}

std::vector<std::pair<double, QString>> PlotFrame::xTexts(const QFontMetricsF& metrics,
                                                          const Words& words) const {
    constexpr double kNarrowest = 40, kApart = 18;
    std::vector<std::pair<double, QString>> texts;
    for (int most = std::max(1, static_cast<int>(area.width() / kNarrowest)); most >= 1; --most) {
        const double step = xIsPower ? 0 : tickStep(xHigh - xLow, most);
        texts.clear();
        double free = -1e9;
        bool apart = true;
        for (const double tick : xIsPower ? powerTicks(xLow, xHigh, most) : ticksBetween(xLow, xHigh, step)) {
            const QString text = words(tick, step);
            if (text.isEmpty()) continue;  // for instance half a step
            const double width = metrics.horizontalAdvance(text), left = leftOf(tick, width);
            apart = apart && left >= free;
            free = left + width + kApart;
            texts.emplace_back(tick, text);
        }
        if (apart) break;
    }
    return texts;
}

void PlotFrame::paintAxes(QPainter& painter, const Theme& theme, const Words& xWords,
                          const Words& yWords) const {
    painter.setFont(captionFont(theme));
    const QFontMetricsF metrics(painter.font());
    const double line = metrics.height();

    const int mostRows = std::max(1, static_cast<int>(area.height() / (line * 1.7)));
    const double yStep = tickStep(yHigh - yLow, mostRows);
    for (const double tick :
         yIsPower ? powerTicks(yLow, yHigh, mostRows) : ticksBetween(yLow, yHigh, yStep)) {
        const double y = std::round(yOf(tick)) + 0.5;
        painter.setPen(QPen(theme.grid, 1));
        painter.drawLine(QPointF(area.left(), y), QPointF(area.right(), y));
        painter.setPen(theme.mutedText);
        painter.drawText(QRectF(area.left() - 120, y - line / 2, 114, line),
                         Qt::AlignRight | Qt::AlignVCenter, yWords(tick, yStep));
    }

    for (const auto& [tick, text] : xTexts(metrics, xWords)) {
        const double x = std::round(xOf(tick)) + 0.5;
        painter.setPen(QPen(theme.border, 1));
        painter.drawLine(QPointF(x, area.bottom()), QPointF(x, area.bottom() + 3));
        painter.setPen(theme.mutedText);
        painter.drawText(
            QPointF(leftOf(tick, metrics.horizontalAdvance(text)), area.bottom() + 4 + metrics.ascent()),
            text);
    }
    painter.setPen(QPen(theme.border, 1));
    painter.drawLine(QPointF(area.left(), area.bottom() + 0.5), QPointF(area.right(), area.bottom() + 0.5));
}

}  // namespace rondo::ui
