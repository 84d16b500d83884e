#include "ui/pages/course/views/model/weights_view.h"

#include <algorithm>
#include <boost/json/value.hpp>
#include <cmath>

#include "engine/lessons/views/model_kinds.h"
#include "ui/kit/number_text.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

/// The sampled weights of one number format, in steps of its grid.
struct WeightGrid {
    std::string format;
    int maxInteger = 127;
    double scale = 0;
    std::vector<double> exact = {}, rounded = {};
    double reach = maxInteger;  ///< of the plot; larger if the quantiser clips a weight

    double yOf(const QRectF& plot, double steps) const {
        return plot.center().y() - steps / reach * plot.height() / 2;
    }
};

QString weightNumberText(double value) {
    return quantityLabel(value, Quantity::Number).replace(u'-', u'−');
}

void drawWeightLevels(ProbeCanvas& canvas, const QRectF& plot, const WeightGrid& grid) {
    const Theme& theme = canvas.theme;
    const double spacing = plot.height() / (2 * grid.reach);
    for (int level = -grid.maxInteger; level <= grid.maxInteger; ++level) {
        const bool marked = level % grid.maxInteger == 0;
        const double y = grid.yOf(plot, level);
        canvas.painter.setPen(
            QPen(marked ? theme.mutedText : faded(theme.line, 150), marked ? 1 : std::min(1.0, spacing / 4)));
        canvas.painter.drawLine(QLineF(plot.left(), y, plot.right(), y));
    }
}

void drawWeightAxis(ProbeCanvas& canvas, const QRectF& plot, double left, const WeightGrid& grid) {
    for (const int level : {-grid.maxInteger, 0, grid.maxInteger})
        canvas.write({left, grid.yOf(plot, level) - 20, plot.left() - left - canvas.theme.space(2), 40},
                     Qt::AlignRight | Qt::AlignVCenter, weightNumberText(level * grid.scale),
                     StageText::Small, canvas.theme.mutedText);
}

/// True if neighbouring integers would touch, so that they alternate between two lines.
bool needsTwoIntegerLines(const Theme& theme, const WeightGrid& grid, double plotWidth) {
    const double widest = stageTextWidth(theme, StageText::Strong, weightNumberText(-grid.maxInteger));
    return widest * static_cast<double>(grid.exact.size()) > plotWidth;
}

/// A bar for each rounded weight, with a marker at its float32 value and its integer below the plot.
void drawWeightBars(ProbeCanvas& canvas, const QRectF& plot, const WeightGrid& grid, const StageRun& run) {
    const Theme& theme = canvas.theme;
    const double pitch = plot.width() / static_cast<double>(grid.exact.size()), mark = theme.fontPixels;
    double maxError = -1, maxSize = -1;
    for (std::size_t i = 0; i < grid.exact.size(); ++i) {
        const double x = plot.left() + (static_cast<double>(i) + 0.5) * pitch;
        const QRectF bar = QRectF(QPointF(x - 0.3 * pitch, plot.center().y()),
                                  QPointF(x + 0.3 * pitch, grid.yOf(plot, grid.rounded[i])))
                               .normalized();
        canvas.fill(bar, theme.accent, 2);
        const QRectF marker(x - mark / 2, grid.yOf(plot, grid.exact[i]) - mark / 2, mark, mark);
        paintStageMark(canvas.painter, marker, {{}, theme.text, StageLegendEntry::Mark::Diamond}, theme);
        canvas.layout.clear.push_back(bar | marker);
        const double lower = i % 2 == 1 && needsTwoIntegerLines(theme, grid, plot.width()) ? mark : 0;
        canvas.write({x - pitch, plot.bottom() + mark + lower, 2 * pitch, 2 * mark},
                     Qt::AlignHCenter | Qt::AlignTop, weightNumberText(grid.rounded[i]), StageText::Strong,
                     theme.accent);
        const QRectF ring = marker.adjusted(-mark / 2, -mark / 2, mark / 2, mark / 2);
        const double size = std::abs(grid.exact[i]), error = std::abs(grid.exact[i] - grid.rounded[i]);
        if (size > maxSize) canvas.anchor(run, "largest " + grid.format, ring);
        if (error > maxError) canvas.anchor(run, "error " + grid.format, ring);
        maxSize = std::max(maxSize, size);
        maxError = std::max(maxError, error);
    }
}

void drawWeightGrid(ProbeCanvas& canvas, const QRectF& area, const WeightGrid& grid, StageRun run) {
    const Theme& theme = canvas.theme;
    run.label = tr("%1: %2 levels").arg(QString::fromStdString(grid.format)).arg(2 * grid.maxInteger + 1);
    if (!grid.exact.empty() && run.headline.isEmpty())
        run.headline = tr("scale = %1").arg(weightNumberText(grid.scale));
    const QRectF below = canvas.heading(area, run, false);
    const double gutter =
        stageTextWidth(theme, StageText::Small, QStringLiteral("−0.00000")) + theme.space(2);
    const double foot =
        (needsTwoIntegerLines(theme, grid, below.width() - gutter) ? 2 : 1) * theme.fontPixels +
        canvas.line(StageText::Strong);
    const QRectF plot = below.adjusted(gutter, theme.fontPixels * 0.6, 0, -foot);
    if (grid.exact.empty()) return paintStagePlaceholder(canvas.painter, below, theme);
    drawWeightLevels(canvas, plot, grid);
    drawWeightAxis(canvas, plot, below.left(), grid);
    canvas.write({below.left(), plot.bottom() + theme.fontPixels, gutter - theme.space(2), foot},
                 Qt::AlignRight | Qt::AlignTop, tr("Integer"), StageText::Small, theme.mutedText);
    drawWeightBars(canvas, plot, grid, run);
}

}  // namespace

void WeightsView::draw(ProbeCanvas& canvas, const QRectF& area) const {
    const Theme& theme = canvas.theme;
    const StageRun& run = scene().runs.back();
    const std::vector<StageLegendEntry> legend{
        {tr("Weight in float32"), theme.text, StageLegendEntry::Mark::Diamond},
        {tr("Quantised weight: integer × scale"), theme.accent},
        {tr("Grid level"), theme.line, StageLegendEntry::Mark::Line}};
    const double legendHeight = stageLegendSize(theme, legend, area.width()).height(), gap = theme.space(3);
    paintStageLegend(canvas.painter, area, legend, theme, Qt::AlignLeft);
    canvas.layout.clear.emplace_back(area.topLeft(), QSizeF(area.width(), legendHeight));

    const std::vector<std::string> formats = numberFormatsOf(scene().view);
    QRectF row = area.adjusted(0, legendHeight + gap, 0, 0);
    row.setHeight((row.height() + gap) / static_cast<double>(formats.size()) - gap);
    const boost::json::array& floats = listOf(run, "/int8/weight_sample/float32");
    for (const std::string& format : formats) {
        WeightGrid grid{format, format == "int4" ? 7 : 127,
                        scene().value("int8.weight_sample." + format + ".scale", run).value_or(0)};
        const boost::json::array& integers = listOf(run, "/int8/weight_sample/" + format + "/integers");
        for (std::size_t i = 0; i < std::min(floats.size(), integers.size()) && grid.scale > 0; ++i) {
            grid.exact.push_back(probeNumberOf(floats[i]) / grid.scale);
            grid.reach = std::max(grid.reach, std::abs(grid.exact.back()));
            grid.rounded.push_back(probeNumberOf(integers[i]));
        }
        drawWeightGrid(canvas, row, grid, run);
        row.translate(0, row.height() + gap);
    }
}

}  // namespace rondo::ui
