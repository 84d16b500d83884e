#include "ui/pages/course/views/chart/bars_view.h"

#include <QLinearGradient>
#include <QPainterPath>
#include <algorithm>
#include <cmath>

#include "ui/kit/chart_text.h"
#include "ui/kit/phases.h"

namespace rondo::ui {

namespace {

double barEdgeAt(const ChartAxis& axis, const QRectF& lane, double value) {
    return lane.left() + axis.fractionOf(value) * lane.width();
}

QRectF barBetween(const ChartAxis& axis, const QRectF& lane, double from, double to) {
    constexpr double kMinWidth = 2;  // so that a small value differs from none
    const double left = barEdgeAt(axis, lane, std::min(from, to));
    const double width = barEdgeAt(axis, lane, std::max(from, to)) - left;
    return {left, lane.top(), from == to ? 0 : std::max(kMinWidth, width), lane.height()};
}

QString barAxisTitle(const StageScene& scene, const BarTable& table, const BarTable::Column& column) {
    QString name = table.columns.size() == 1 ? scene.text(scene.view.option("axis")) : QString();
    if (name.isEmpty() && table.columns.size() == 1 && column.series.size() == 1)
        name = column.series.front().look.text;
    return column.axis.titled(name);
}

/// A logarithmic axis has no zero, so a bar's length would mean nothing. A square marks the value instead.
QRectF markOnLogAxis(const ChartAxis& axis, const QRectF& lane, double value, double maxSide) {
    const double side = std::min(lane.height(), maxSide);
    return {barEdgeAt(axis, lane, value) - side / 2, lane.center().y() - side / 2, side, side};
}

/// Its right end fades out, so that it doesn't look like an upper bound.
void paintUnknownBar(QPainter& painter, const QRectF& box, const Theme& theme, const QString& text) {
    paintStagePlaceholder(painter, box, theme, text);
    QLinearGradient fade(box.center(), QPointF(box.right() - 0.03 * box.width(), box.center().y()));
    fade.setStops({{0.3, faded(theme.panel, 0)}, {1, theme.panel}});
    painter.fillRect(box.adjusted(box.width() / 2, -1, 1, 1), fade);
}

}  // namespace

QRectF BarsView::anchorOf(const LessonNote& note) const {
    const auto found = anchors_.find({note.run, chartLabelOf(note)});
    return found == anchors_.end() ? QRectF() : found->second;
}

QStringList BarsView::valuesInWords() const {
    QStringList phrases;
    for (std::size_t run = 0; run < scene().runs.size(); ++run)
        for (const BarTable::Column& column : table_.columns) {
            const auto add = [&](const QString& what, std::optional<double> value) {
                const QString name =
                    scene().runs[run].label + (what.isEmpty() ? what : QStringLiteral(", ") + what);
                if (value) phrases << tr("%1: %2").arg(name, column.axis.valueText(*value));
            };
            for (const BarTable::Series& series : column.series) {
                add(series.look.text, series.values[run]);
                add(tr("theory"), series.theories[run]);
            }
            if (table_.stacked) add(tr("total"), column.total(run));
        }
    return phrases;
}

NoteMark BarsView::markOf(const LessonNote& note) const {
    // An outline around a bar and its value would look like a longer bar.
    return std::ranges::count(shortBars_, anchorOf(note)) > 0 ? NoteMark::Pointer : NoteMark::Outline;
}

void BarsView::layOut() {
    const Theme& look = stageTheme();
    table_ = BarTable::of(scene(), look);
    anchors_.clear();
    shortBars_.clear();
    blank_ = true;
    const auto runs = static_cast<double>(scene().runs.size()),
               columns = static_cast<double>(table_.columns.size());
    const double neededLines = runs * (3.2 + 1.7 * static_cast<double>(table_.barsPerRun())) + 9;
    const bool headings = columns == 1 && runs <= 4 && neededLines * look.fontPixels < height();
    QRectF area = addHeader(table_.legend(look), !headings);
    layOutRows(area, headings);
    area.setLeft(addRunLabels(area));
    const double gap = look.space(5), width = (area.width() + gap) / columns - gap;
    for (const BarTable::Column& column : table_.columns) {
        addColumn(column, {area.topLeft(), QSizeF(width, area.height())});
        area.translate(width + gap, 0);
    }
}

void BarsView::layOutRows(const QRectF& area, bool headings) {
    const Theme& look = stageTheme();
    const double line = stageLineHeight(look, StageText::Label);
    const auto runs = static_cast<double>(scene().runs.size()),
               bars = static_cast<double>(table_.barsPerRun());
    double above = 0, below = table_.columns.size() == 1 ? line + look.space(1) : 0;
    bool named = table_.columns.size() == 1 && !scene().view.option("axis").empty();
    for (const BarTable::Column& column : table_.columns) {
        const double width = 0.62 * area.width() / static_cast<double>(table_.columns.size()) - look.space(3);
        if (!column.heading.isEmpty())
            above =
                std::max(above, wrappedHeight(column.heading, stageFont(look, StageText::Strong), width) + 4);
        named |= column.axis.log || (table_.columns.size() == 1 && column.series.size() == 1 &&
                                     !column.series.front().label.empty());
    }
    above += line * static_cast<double>(table_.columns.front().references.size());
    const QString title = barAxisTitle(scene(), table_, table_.columns.front());
    if (named)
        below +=
            (stageTextWidth(look, StageText::Label, title) > area.width() ? 2 : 1) * line + look.space(1);
    rows_ = {.top = area.top() + above, .pitch = (area.height() - above - below) / runs};
    if (headings)
        for (const StageRun& run : scene().runs)
            rows_.heading =
                std::max(rows_.heading, runHeadingHeight(look, run, area.width()) + look.space(2));
    const double room = rows_.pitch - rows_.heading;
    const double wanted =
        std::min(room * (bars > 1 ? 0.76 : 0.64) / bars, look.fontPixels * (headings ? 6.4 : 4.2));
    rows_.bar = std::max(wanted, std::min(line, room / bars));
}

QRectF BarsView::laneOf(const QRectF& plot, std::size_t run, std::size_t bar) const {
    const double spare = rows_.pitch - rows_.heading - rows_.bar * static_cast<double>(table_.barsPerRun());
    const double top = rows_.top + static_cast<double>(run) * rows_.pitch + spare / 2 + rows_.heading;
    return {plot.left(), std::round(top + static_cast<double>(bar) * rows_.bar) + 1, plot.width(),
            std::round(rows_.bar) - 2};
}

double BarsView::addRunLabels(const QRectF& area) {
    const Theme& look = stageTheme();
    const std::vector<StageRun>& runs = scene().runs;
    // Long labels wrap if the rows have room for two lines, and otherwise use smaller type.
    const bool wraps = rows_.pitch >= 2 * stageLineHeight(look, StageText::Label);
    const StageText style = wraps ? StageText::Label : StageText::Small;
    double width = 0;
    for (const StageRun& run : runs) {
        double needed = stageTextWidth(look, style, run.label);
        if (wraps) needed = std::min(needed, std::max(0.28 * area.width(), 0.68 * needed));
        width = std::max(width, std::min(needed, area.width() / 2));
    }
    for (std::size_t i = 0; i < runs.size(); ++i) {
        const bool muted = table_.muted[i];
        if (rows_.heading == 0) {
            addText({area.left(), rows_.top + static_cast<double>(i) * rows_.pitch, width, rows_.pitch},
                    Qt::AlignRight | Qt::AlignVCenter, runs[i].label, style,
                    muted ? look.mutedText : look.text);
            continue;
        }
        const QRectF box(area.left(), laneOf(area, i, 0).top() - rows_.heading, area.width(),
                         rows_.heading - look.space(2));
        addHeading(box, runs[i], muted);
    }
    return rows_.heading == 0 ? area.left() + width + look.space(3) : area.left();
}

void BarsView::addHeading(const QRectF& box, const StageRun& run, bool muted) {
    const Theme& look = stageTheme();
    const bool labelOnly = run.headline.isEmpty() && runTagText(run).isEmpty();
    const double width = labelOnly ? stageTextWidth(look, StageText::Heading, run.label) : box.width();
    addShapeOnTop([=, this](QPainter& painter) { paintRunHeading(painter, box, run, muted, stageTheme()); },
                  {box.topLeft(), QSizeF(width, box.height())});
}

QString BarsView::headlineAfter(const BarTable::Column& column, std::size_t run) const {
    return rows_.heading == 0 && &column == &table_.columns.back() ? scene().runs[run].headline : QString();
}

QRectF BarsView::plotOf(const BarTable::Column& column, const QRectF& area) const {
    const Theme& look = stageTheme();
    double width = area.width() - look.space(4);
    for (const BarTable::Series& series : column.series)
        for (std::size_t run = 0; run < series.values.size(); ++run) {
            const auto value = table_.stacked ? column.total(run) : series.values[run];
            if (!value) continue;
            const QString headline = headlineAfter(column, run);
            const double text =
                stageTextWidth(look, StageText::Strong, column.axis.valueText(*value, series.bands[run])) +
                stageTextWidth(look, StageText::Small, headline) + look.space(headline.isEmpty() ? 4 : 6) +
                (column.axis.log ? look.space(2) : 0);
            const double end =
                column.axis.fractionOf(std::max({0.0, *value, series.theories[run].value_or(0),
                                                 series.bands[run].value_or(MetricRange{}).max}));
            if (end > 0) width = std::min(width, (area.width() - text) / end);
        }
    return {area.left(), rows_.top, std::max(width, area.width() / 4),
            rows_.pitch * static_cast<double>(scene().runs.size())};
}

void BarsView::addColumn(const BarTable::Column& column, const QRectF& area) {
    const Theme& look = stageTheme();
    QRectF plot = plotOf(column, area);
    for (const BarTable::Column& other : table_.columns)
        if (column.sharesScaleWith(other)) plot.setWidth(std::min(plot.width(), plotOf(other, area).width()));
    addText(area, Qt::AlignLeft | Qt::AlignTop, column.heading, StageText::Strong, look.text);
    // Narrow columns have no room for ticks, and every bar has its value.
    if (table_.columns.size() == 1 && column.axis.known) addScale(column.axis, plot);
    if (rows_.heading == 0) addRule(barEdgeAt(column.axis, plot, 0), plot, QPen(look.line, 1));
    const QString title = barAxisTitle(scene(), table_, column);
    const bool overhangs =
        table_.columns.size() == 1 && stageTextWidth(look, StageText::Label, title) > plot.width();
    addText(overhangs ? stageArea() : QRectF(plot.topLeft(), QPointF(plot.right(), area.bottom())),
            Qt::AlignHCenter | Qt::AlignBottom, title, StageText::Label, look.mutedText);
    for (std::size_t run = 0; run < scene().runs.size(); ++run) addRun(column, plot, run);
    addReferences(column, plot);
}

void BarsView::addScale(const ChartAxis& axis, const QRectF& plot) {
    const Theme& look = stageTheme();
    for (const double tick : addTicksBelow(plot, axis)) {
        const double x = barEdgeAt(axis, plot, tick);
        if (rows_.heading == 0) addRule(x, plot, QPen(look.grid, 1));
        addLine({x, plot.bottom(), x, plot.bottom() + 4}, QPen(look.line, 1));
    }
    addLine({plot.bottomLeft(), plot.bottomRight()}, QPen(look.line, 1));
}

void BarsView::addRule(double x, const QRectF& plot, const QPen& pen) {
    double top = plot.top();
    if (rows_.heading > 0)  // leaves gaps for the headings
        for (std::size_t run = 0; run < scene().runs.size(); ++run) {
            const double bars = laneOf(plot, run, 0).top();
            if (run > 0) addLine({x, top, x, bars - rows_.heading - stageTheme().space(1)}, pen);
            top = bars - stageTheme().space(1);
        }
    addLine({x, top, x, plot.bottom()}, pen);
}

void BarsView::addReferences(const BarTable::Column& column, const QRectF& plot) {
    double bottom = plot.top();
    for (const ChartLevel& reference : column.references) {
        const double x = barEdgeAt(column.axis, plot, reference.value);
        const QRectF box = boxAt({x, bottom}, Qt::AlignBottom, reference.text, StageText::Label);
        addText(box, Qt::AlignCenter, reference.text, StageText::Label, stageTheme().mutedText);
        bottom = box.top();
        if (rows_.heading > 0)
            addLine({x, plot.top(), x, laneOf(plot, 0, 0).top() - rows_.heading}, levelPen());
        addRule(x, plot, levelPen());
    }
}

void BarsView::addRun(const BarTable::Column& column, const QRectF& plot, std::size_t run) {
    const StageRun& shown = scene().runs[run];
    if (!shown.hasMetrics()) {
        const QRectF box = laneOf(plot, run, 0) | laneOf(plot, run, table_.barsPerRun() - 1);
        const QString text = shown.state == StageRun::State::Running ? tr("Running") : QStringLiteral("?");
        addShape([=, this](QPainter& painter) { paintUnknownBar(painter, box, stageTheme(), text); },
                 boxAt(box.center(), Qt::AlignCenter, text, StageText::Heading));
        anchors_[{shown.name, {}}] |= box;
        for (const BarTable::Series& series : column.series) anchors_[{shown.name, series.label}] |= box;
        return;
    }
    if (table_.stacked) return addStack(column, laneOf(plot, run, 0), run);
    for (std::size_t i = 0; i < column.series.size(); ++i) {
        const BarTable::Series& series = column.series[i];
        const QRectF lane = laneOf(plot, run, i);
        if (!series.values[run]) {
            addText(lane.adjusted(stageTheme().space(2), 0, 0, 0), Qt::AlignLeft | Qt::AlignVCenter,
                    QStringLiteral("–"), StageText::Strong, stageTheme().mutedText);
            continue;
        }
        const QRectF bar = column.axis.log
                               ? markOnLogAxis(column.axis, lane, *series.values[run], stageTheme().space(4))
                               : barBetween(column.axis, lane, 0, *series.values[run]);
        if (column.axis.log)
            addLine({lane.left(), lane.center().y(), bar.left(), lane.center().y()},
                    QPen(stageTheme().line, 1, Qt::DotLine));
        addBar(bar, series.look, run, column.series.size() > 1);
        const QRectF anchor = addBarEnd(column, lane, bar, *series.values[run], series.theories[run],
                                        i == 0 ? headlineAfter(column, run) : QString(), series.bands[run]);
        anchors_[{shown.name, series.label}] = anchor;
        if (&column == &table_.columns.front()) anchors_[{shown.name, {}}] |= anchor;
    }
}

void BarsView::addStack(const BarTable::Column& column, const QRectF& lane, std::size_t run) {
    const Theme& look = stageTheme();
    const std::string& name = scene().runs[run].name;
    if (!column.total(run)) return;
    double sum = 0;
    for (const BarTable::Series& series : column.series) {
        const double value = *series.values[run];
        const QRectF part = barBetween(column.axis, lane, sum, sum + value);
        sum += value;
        if (part.isEmpty()) continue;
        const QColor fill =
            addBar(part.adjusted(0, 0, part.width() > 4 ? -1.5 : 0, 0), series.look, run, true);
        anchors_[{name, series.label}] = part;
        const QString text = column.axis.valueText(value);
        const double spare = part.width() - stageTextWidth(look, StageText::Small, text);
        if (value < *column.total(run) && spare > 2)
            addText(part.adjusted(std::min<double>(look.space(2), spare / 2), 0, 0, 0),
                    Qt::AlignLeft | Qt::AlignVCenter, text, StageText::Small, Theme::inkOn(fill));
    }
    anchors_[{name, {}}] = addBarEnd(column, lane, barBetween(column.axis, lane, 0, sum), sum,
                                     column.series.front().theories[run], headlineAfter(column, run));
}

QColor BarsView::addBar(const QRectF& bar, const StageLegendEntry& look, std::size_t run, bool keepsColour) {
    const Theme& tokens = stageTheme();
    const bool waiting = look.mark == StageLegendEntry::Mark::Waiting;
    const bool predicted = scene().runs[run].state == StageRun::State::Predicted;
    QColor fill = look.colour;
    if (table_.muted[run]) fill = keepsColour ? mixed(tokens.panel, fill, kBeforeOpacity) : chartGrey(tokens);
    const QPen edge = predicted ? QPen(fill, 2) : waiting ? QPen(tokens.waitHatch, 1) : QPen(Qt::NoPen);
    if (predicted) fill = mixed(tokens.panel, fill, 0.7);
    QPainterPath outline;
    const double radius = std::min(stageRadius(tokens), bar.width() / 2);
    outline.addRoundedRect(bar, radius, radius);
    addShape(
        [=, this](QPainter& painter) {
            painter.fillPath(outline, waiting ? stageTheme().wait : fill);
            if (waiting) paintPhaseGround(painter, bar.adjusted(1, 1, -1, -1), Phase::Wait, stageTheme());
            painter.strokePath(outline, edge);
        },
        bar);
    blank_ = blank_ && bar.isEmpty();
    return waiting ? tokens.wait : fill;
}

void BarsView::addValueText(const QRectF& box, const QString& text, StageText style, const QColor& colour) {
    const QRectF ground = box.adjusted(0, 2, 0, -2);
    addShapeOnTop([=, this](QPainter& painter) { painter.fillRect(ground, stageTheme().panel); }, ground);
    addText(box, Qt::AlignCenter, text, style, colour);
}

QRectF BarsView::addBarEnd(const BarTable::Column& column, const QRectF& lane, const QRectF& bar,
                           double value, std::optional<double> theory, const QString& headline,
                           std::optional<MetricRange> band) {
    const Theme& look = stageTheme();
    const QString text = column.axis.valueText(value, band);
    const double y = lane.center().y();
    double end = bar.right();
    if (band) {
        end = std::max(end, barEdgeAt(column.axis, lane, band->max));
        addBand({barEdgeAt(column.axis, lane, band->min), y, barEdgeAt(column.axis, lane, band->max), y});
    }
    QRectF label = boxAt({end + look.space(2), y}, Qt::AlignLeft, text, StageText::Strong);
    if (theory) {
        const double half = look.fontPixels * 0.55;
        const QRectF mark(barEdgeAt(column.axis, lane, *theory) - half, y - half, 2 * half, 2 * half);
        const StageLegendEntry diamond{{}, look.text, StageLegendEntry::Mark::Diamond};
        addShapeOnTop([=, this](QPainter& painter) { paintStageMark(painter, mark, diamond, stageTheme()); },
                      mark);
        if (mark.intersects(label)) label.moveLeft(mark.right() + 2);
    }
    addValueText(label, text, StageText::Strong, look.text);
    const QRectF after = boxAt({label.right() + look.space(2), y}, Qt::AlignLeft, headline, StageText::Small);
    if (!headline.isEmpty() && isFree(after.adjusted(0, 3, 0, -3))) {
        addValueText(after, headline, StageText::Small, look.mutedText);
        label |= after;
    }
    // A note fits into a long bar. Beside a short one, its leader should not cross the value.
    if (bar.width() > 0.6 * lane.width()) return bar;
    return shortBars_.emplace_back(bar.topLeft(), QPointF(label.right() + 3, bar.bottom()));
}

}  // namespace rondo::ui
