// The plots of an answer's large chart: lines over a setting, or else groups of bars.
#include <algorithm>
#include <cmath>

#include "ui/kit/chart_text.h"
#include "ui/kit/plot_frame.h"
#include "ui/kit/run_legend.h"
#include "ui/run/form/answer_marks.h"
#include "ui/tr.h"
#include "ui/views/comparison/answer_view.h"

namespace rondo::ui {

namespace {

class AnswerPlots {
  public:
    AnswerPlots(QPainter& painter, const AnswerFigure& figure, const Theme& theme)
        : painter_(painter), figure_(figure), theme_(theme), first_(figure.series.front()) {}

    void paint(QRectF box) const {
        painter_.setRenderHint(QPainter::Antialiasing);
        const RunLegend legend(legendEntries(), box.width(), 3, theme_);
        legend.paint(painter_, box.topLeft(), theme_);
        box.setTop(box.top() + legend.height() + theme_.space(1));
        if (!figure_.hasLines) box = paintBarNames(box);
        const double gap = theme_.space(6),
                     width = (box.width() + gap) / static_cast<double>(first_.measure.size()) - gap;
        box.setWidth(width);
        for (qsizetype i = 0; const Metric metric : first_.measure) {
            const QString title = first_.titles.value(i++);
            figure_.hasLines ? paintLines(box, metric, title) : paintBars(box, metric, title);
            box.translate(width + gap, 0);
        }
    }

  private:
    double lineHeight() const { return QFontMetricsF(captionFont(theme_)).height(); }
    QString nameOfSeries(std::size_t series) const {
        return figure_.seriesNames.value(static_cast<qsizetype>(series));
    }

    RunStyle styleOf(std::size_t series) const {
        RunStyle style =
            series == 0 ? RunStyle::current(theme_) : RunStyle::of(static_cast<int>(series), theme_);
        if (series <= RunStyle::kColours)
            style.dashes.clear();  // dashes stand for theory, until the colours run out
        return style;
    }
    RunStyle theoryStyle() const { return {theme_.text, {4, 3}, theme_.lineWidth}; }

    bool anyEntry(const std::function<bool(const AnswerChart&, std::size_t, Metric)>& holds) const {
        for (const AnswerChart& chart : figure_.series)
            for (std::size_t entry = 0; entry < chart.entries.size(); ++entry)
                for (const Metric metric : chart.measure)
                    if (holds(chart, entry, metric)) return true;
        return false;
    }

    QString origin() const {
        const auto anyRun = [this](bool isSimulated) {
            return anyEntry([isSimulated](const AnswerChart& chart, std::size_t entry, Metric) {
                const auto& outcome = chart.entries[entry].outcome;
                return outcome && (outcome->spec.runOn == RunOn::Virtual) == isSimulated;
            });
        };
        if (!anyRun(true)) return tr("measured");
        return anyRun(false) ? tr("simulated or measured") : tr("simulated");
    }

    std::vector<RunLegend::Entry> legendEntries() const {
        std::vector<RunLegend::Entry> entries;
        if (figure_.hasLines && figure_.series.size() > 1) {
            entries.push_back({{figure_.seriesTitle + u':'}, {}});
            for (std::size_t series = 0; series < figure_.series.size(); ++series)
                entries.push_back({{nameOfSeries(series)}, styleOf(series)});
        }
        if (anyEntry([](const AnswerChart& chart, std::size_t entry, Metric metric) {
                return chart.theory(entry, metric).has_value();
            })) {
            entries.push_back({{tr("Theory")}, theoryStyle()});
            entries.push_back(
                {{(figure_.hasLines ? tr("Points are %1") : tr("Bars are %1")).arg(origin())}, {}});
        }
        if (anyEntry([](const AnswerChart& chart, std::size_t entry, Metric metric) {
                return chart.range(entry, metric).has_value();
            }))
            entries.push_back({{tr("Whiskers show the range over the seeds")}, {}});
        QStringList flaws;
        for (const AnswerChart& chart : figure_.series)
            for (std::size_t entry = 0; entry < chart.entries.size(); ++entry)
                if (figure_.hasLines && chart.hasFlaw(entry) && !flaws.contains(chart.note(entry)))
                    flaws << chart.note(entry);
        if (!flaws.isEmpty()) entries.push_back({{tr("Cross: %1").arg(flaws.join(tr(" or ")))}, {}});
        return entries;
    }

    double axisEnd(Metric metric) const {
        double largest = 0;
        for (const AnswerChart& chart : figure_.series) {
            largest = std::max(largest, chart.largest(metric));
            for (std::size_t entry = 0; entry < chart.entries.size(); ++entry)
                largest = std::max(largest, chart.theory(entry, metric).value_or(0));
        }
        return largest > 0 ? largest : 1;
    }

    static PlotFrame::Words tickWords(Metric metric) {
        return [metric](double value, double /*step*/) {
            if (value == 0) return QStringLiteral("0");
            const bool isImpossible =
                (infoOf(metric).unit == MetricUnit::Count && value != std::floor(value)) ||
                (infoOf(metric).unit == MetricUnit::Fraction && value > 1.001);
            return isImpossible ? QString() : QString::fromStdString(measureText(metric, value));
        };
    }

    void writeTitle(const QRectF& box, Qt::Alignment alignment, const QString& title) const {
        painter_.setFont(titleFont(theme_));
        painter_.setPen(theme_.text);
        painter_.drawText(box, alignment, firstFitting({title}, painter_.font(), box.width()));
    }

    /// Lines that coincide remain visible, because each is thinner than the one before it.
    void paintLines(const QRectF& box, Metric metric, const QString& title) const {
        writeTitle(box, Qt::AlignLeft | Qt::AlignTop, title);
        const double line = lineHeight(), end = axisEnd(metric), radius = 0.32 * theme_.fontPixels;
        const double gutter =
            QFontMetricsF(captionFont(theme_)).horizontalAdvance(tickWords(metric)(end * 0.777, 0)) +
            theme_.space(4);
        PlotFrame plot{box.adjusted(gutter, 1.9 * line, 0, -2.9 * line), -0.4,
                       static_cast<double>(first_.entries.size()) - 0.6, 0, end};
        plot.yHigh *= 1 + 2.2 * line / std::max(line, plot.area.height());
        painter_.setFont(captionFont(theme_));
        const int mostTicks = std::clamp(static_cast<int>(plot.area.height() / (2 * line)), 1, 6);
        for (const double tick : ticksBetween(0, plot.yHigh, tickStep(plot.yHigh, mostTicks))) {
            const QString text = tickWords(metric)(tick, 0);
            if (text.isEmpty()) continue;
            painter_.fillRect(QRectF(plot.area.left(), plot.yOf(tick), plot.area.width(), 1),
                              tick == 0 ? theme_.line : theme_.grid);
            painter_.setPen(theme_.mutedText);
            painter_.drawText(QRectF(box.left(), plot.yOf(tick) - line / 2, gutter - theme_.space(1), line),
                              Qt::AlignRight | Qt::AlignVCenter | Qt::TextDontClip, text);
        }
        writeTitle(QRectF(plot.area.bottomLeft(), box.bottomRight()), Qt::AlignHCenter | Qt::AlignBottom,
                   figure_.entriesTitle);
        const auto pointOf = [&](std::size_t entry, double value) {
            return QPointF(plot.xOf(static_cast<double>(entry)),
                           plot.yOf(end * fractionOfLargest(value, end)));
        };
        painter_.setFont(captionFont(theme_));
        AnswerMarks marks(painter_, theme_, metric, plot.area);
        for (std::size_t entry = 0; entry < first_.entries.size(); ++entry)
            marks.label(first_.names.value(static_cast<qsizetype>(entry)),
                        pointOf(entry, 0) + QPointF(0, theme_.space(2)), theme_.text);
        const auto scaleOf = [this](std::size_t series) {
            return 1 + 0.6 * static_cast<double>(figure_.series.size() - 1 - series) /
                           static_cast<double>(std::max<std::size_t>(1, figure_.series.size() - 1));
        };
        for (std::size_t series = 0; series < figure_.series.size(); ++series) {
            // Where there is theory, the line is the theory and the points are the measurements.
            const AnswerChart& chart = figure_.series[series];
            bool hasTheory = false;
            for (std::size_t entry = 0; entry < chart.entries.size(); ++entry)
                hasTheory |= chart.theory(entry, metric).has_value();
            QPen pen = hasTheory ? theoryStyle().pen() : styleOf(series).pen();
            pen.setColor(styleOf(series).colour);
            pen.setWidthF(theme_.lineWidth * (hasTheory ? 1.2 : scaleOf(series)));
            if (hasTheory && series % 2 == 1) pen.setDashOffset(3.5);
            marks.line(chart, hasTheory ? &AnswerChart::theory : &AnswerChart::value, pointOf, pen, 0);
        }
        for (std::size_t series = 0; series < figure_.series.size(); ++series)
            paintPoints(marks, series, metric, pointOf, radius * scaleOf(series));
        for (const bool isChosen : {true, false})
            for (std::size_t series = 0; series < figure_.series.size(); ++series) {
                const AnswerChart& chart = figure_.series[series];
                for (std::size_t entry = 0; entry < chart.entries.size(); ++entry)
                    if (isChosen ? chart.chosen == entry
                                 : figure_.series.size() <= 2 && chart.chosen != entry)
                        marks.valueLabel(chart, entry, pointOf,
                                         radius * scaleOf(series) + theme_.space(isChosen ? 2 : 1),
                                         styleOf(series).colour);
            }
    }

    void paintPoints(AnswerMarks& marks, std::size_t series, Metric metric,
                     const AnswerMarks::PointOf& pointOf, double radius) const {
        const AnswerChart& chart = figure_.series[series];
        for (std::size_t entry = 0; entry < chart.entries.size(); ++entry) {
            const auto value = chart.value(entry, metric);
            if (value) marks.point(chart, entry, pointOf, radius, styleOf(series).colour);
            // A run without a value is marked at the top.
            if (chart.hasFlaw(entry))
                paintCross(pointOf(entry, value.value_or(HUGE_VAL)), 1.6 * radius,
                           value ? theme_.fault : styleOf(series).colour);
            if (!value) continue;
            if (chart.chosen != entry) continue;
            painter_.setPen(QPen(theme_.text, 1.5));
            painter_.setBrush(Qt::NoBrush);
            painter_.drawEllipse(pointOf(entry, *value), radius + theme_.space(1), radius + theme_.space(1));
        }
    }

    void paintCross(QPointF centre, double reach, const QColor& colour) const {
        painter_.setPen(QPen(colour, theme_.lineWidth + 0.5));
        for (const QPointF arm : {QPointF(reach, reach), QPointF(reach, -reach)})
            painter_.drawLine(centre - arm, centre + arm);
    }

    QRectF barsAreaIn(const QRectF& box) const {
        return box.adjusted(0, 1.5 * lineHeight(), 0, -1.4 * lineHeight());
    }

    /// A group has a row for its heading, if there are several. `entry` −1 is that row.
    QRectF rowOf(const QRectF& area, std::size_t series, std::ptrdiff_t entry) const {
        const double heading = figure_.series.size() > 1 ? 1 : 0,
                     perGroup = static_cast<double>(first_.entries.size()) + heading;
        const double rows = perGroup * static_cast<double>(figure_.series.size());
        const double pitch = std::min(area.height() / rows, 7 * lineHeight());
        const double row = static_cast<double>(series) * perGroup + heading + static_cast<double>(entry);
        return {area.left(), area.center().y() + (row - rows / 2) * pitch, area.width(), pitch};
    }

    /// Returns the room beside the names.
    QRectF paintBarNames(const QRectF& box) const {
        const QRectF area = barsAreaIn(box);
        const double pitch = rowOf(area, 0, 0).height();
        const auto headingOf = [this](std::size_t series) {
            return figure_.series.size() > 1 ? tr("%1: %2").arg(figure_.seriesTitle, nameOfSeries(series))
                                             : QString();
        };
        QFont bold = pitch < 1.3 * lineHeight() ? captionFont(theme_) : titleFont(theme_);
        bold.setWeight(QFont::DemiBold);
        const QFontMetricsF metrics(bold);
        double width = metrics.horizontalAdvance(figure_.entriesTitle);
        for (const QString& name : first_.names) width = std::max(width, metrics.horizontalAdvance(name));
        for (std::size_t series = 0; series < figure_.series.size(); ++series)
            width = std::max(width, metrics.horizontalAdvance(headingOf(series)));
        width = std::min(width + 2, 0.36 * box.width());
        writeTitle(QRectF(box.topLeft(), QSizeF(width, box.height())), Qt::AlignLeft | Qt::AlignTop,
                   figure_.entriesTitle);
        const auto write = [&](QRectF row, const QString& text, bool isBold, Qt::Alignment alignment) {
            if (pitch < 0.85 * lineHeight()) return;
            row.setWidth(width);
            QFont font = pitch < 1.3 * lineHeight() ? captionFont(theme_) : bodyFont(theme_);
            font.setWeight(isBold ? QFont::DemiBold : QFont::Normal);
            painter_.setFont(font);
            // A user's own name may have any length.
            const bool fits =
                wrappedHeight(text, font, width) <= std::max(pitch, QFontMetricsF(font).lineSpacing() + 1);
            painter_.drawText(
                row, static_cast<int>(alignment | Qt::AlignVCenter) | Qt::TextWordWrap | Qt::TextDontClip,
                fits ? text : QFontMetricsF(font).elidedText(text, Qt::ElideMiddle, width));
        };
        for (std::size_t series = 0; series < figure_.series.size(); ++series) {
            const AnswerChart& chart = figure_.series[series];
            painter_.setPen(theme_.mutedText);
            write(rowOf(area, series, -1), headingOf(series), true, Qt::AlignLeft);
            painter_.setPen(theme_.text);
            for (std::ptrdiff_t entry = 0; entry < chart.names.size(); ++entry)
                write(rowOf(area, series, entry), chart.names[entry],
                      chart.chosen == static_cast<std::size_t>(entry), Qt::AlignRight);
        }
        return box.adjusted(width + theme_.space(3), 0, 0, 0);
    }

    void paintBars(const QRectF& box, Metric metric, const QString& title) const {
        writeTitle(box, Qt::AlignLeft | Qt::AlignTop, title);
        const auto labelOf = [metric](const AnswerChart& chart, std::size_t entry) {
            QStringList parts{chart.valueText(entry, metric), chart.note(entry)};
            parts.removeAll(QString());
            return parts.isEmpty() ? tr("not measured") : parts.join(QStringLiteral(", "));
        };
        QRectF area = barsAreaIn(box);
        const double pitch = rowOf(area, 0, 0).height(), end = axisEnd(metric);
        const QFont font = pitch < 1.3 * lineHeight() ? captionFont(theme_) : titleFont(theme_);
        double widest = 0;
        for (const AnswerChart& chart : figure_.series)
            for (std::size_t entry = 0; entry < chart.entries.size(); ++entry)
                widest = std::max(widest, QFontMetricsF(font).horizontalAdvance(labelOf(chart, entry)));
        area.setRight(std::max(area.left() + 1, area.right() - widest - theme_.space(2)));
        const PlotFrame plot{area, 0, end, 1, 1 + 1e-3};
        painter_.setFont(captionFont(theme_));
        AnswerMarks marks(painter_, theme_, metric, box);
        for (const auto& [tick, text] : plot.xTexts(QFontMetricsF(painter_.font()), tickWords(metric))) {
            painter_.fillRect(QRectF(plot.xOf(tick), area.top(), 1, area.height()), theme_.grid);
            marks.label(text, {plot.xOf(tick), area.bottom() + theme_.space(1)}, theme_.mutedText);
        }
        painter_.setFont(font);
        for (std::size_t series = 0; series < figure_.series.size(); ++series) {
            const AnswerChart& chart = figure_.series[series];
            for (std::size_t entry = 0; entry < chart.entries.size(); ++entry) {
                const QRectF row = rowOf(area, series, static_cast<std::ptrdiff_t>(entry));
                const QRectF track = row.adjusted(0, 0.18 * pitch, 0, -0.18 * pitch);
                marks.bar(chart, entry, track, end, chart.hasFlaw(entry) ? theme_.fault : theme_.accent);
                double reached = chart.range(entry, metric)
                                     .value_or(MetricRange{0, chart.value(entry, metric).value_or(0)})
                                     .max;
                if (const auto theory = chart.theory(entry, metric)) {
                    painter_.setPen(theoryStyle().pen());
                    painter_.drawLine(
                        QLineF(0, row.top() + 1, 0, row.bottom() - 1).translated(plot.xOf(*theory), 0));
                    reached = std::max(reached, *theory);
                }
                if (pitch < 0.85 * lineHeight()) continue;
                painter_.setPen(chart.hasFlaw(entry) ? theme_.faultText : theme_.text);
                painter_.drawText(
                    row.translated(fractionOfLargest(reached, end) * row.width() + theme_.space(2), 0),
                    Qt::AlignVCenter | Qt::TextDontClip, labelOf(chart, entry));
            }
        }
    }

    QPainter& painter_;
    const AnswerFigure& figure_;
    const Theme& theme_;
    const AnswerChart& first_;
};

}  // namespace

void paintAnswerPlots(QPainter& painter, QRectF box, const AnswerFigure& figure, const Theme& theme) {
    AnswerPlots(painter, figure, theme).paint(box);
}

}  // namespace rondo::ui
