#include "ui/pages/course/views/client/sent_values_view.h"

#include <algorithm>
#include <cmath>

#include "ui/kit/chart_text.h"
#include "ui/kit/number_text.h"
#include "ui/tr.h"
#include "ui/views/charts/compression.h"

namespace rondo::ui {

namespace {

constexpr int kGradientColumns = 25, kGradientRows = 40, kGradientValues = kGradientColumns * kGradientRows;

/// Of the methods that select values; the others encode all of them.
std::optional<double> densityOf(const CompressionSpec& compression) {
    return std::visit(
        [](const auto& method) -> std::optional<double> {
            if constexpr (requires { method.density; })
                return method.density;
            else
                return std::nullopt;
        },
        compression);
}

QString sentValuesText(const RunSpec& spec, double sent) {
    if (std::holds_alternative<NoCompression>(spec.compression)) return tr("All values are sent.");
    const QString count = significantText(sent < 10 ? sent : std::round(sent));
    if (!densityOf(spec.compression)) return tr("The message is as large as %1 of 1,000 values.").arg(count);
    return sent == 1 ? tr("1 of 1,000 values is sent.") : tr("%1 of 1,000 values are sent.").arg(count);
}

QString droppedValuesText(const RunSpec& spec) {
    if (std::holds_alternative<NoCompression>(spec.compression)) return {};
    if (std::holds_alternative<DgcCompression>(spec.compression))
        return tr("The rest is kept for later steps, with its momentum.");
    const QString rest = densityOf(spec.compression) ? tr("The rest") : tr("What it misses");
    return (feedsErrorBack(spec) ? tr("%1 is added to the next gradient.") : tr("%1 is discarded."))
        .arg(rest);
}

}  // namespace

void SentValuesView::paintCell(const Cell& cell) const {
    const RunSpec& spec = cell.run.settings.spec();
    const auto density = densityOf(spec.compression);
    const auto figures = CompressionFigures::of(*cell.run.store);
    const bool isDense = std::holds_alternative<NoCompression>(spec.compression);
    if (!cell.run.hasMetrics() || !(isDense || density || figures)) return cell.paintUnknown(cell.box);
    const double sent = kGradientValues * density.value_or(figures ? 1 / figures->ratio.value_or(1) : 1);
    const bool keepsRest = feedsErrorBack(spec) || std::holds_alternative<DgcCompression>(spec.compression);

    QRectF text = cell.box;
    text.setTop(text.bottom() - 4 * stageLineHeight(cell.theme, StageText::Strong) - cell.theme.space(2));
    const double side =
        std::min(cell.box.width() / kGradientColumns, (text.top() - cell.box.top()) / kGradientRows);
    const QPointF corner(cell.box.center().x() - side * kGradientColumns / 2, cell.box.top());
    constexpr int kScatter = 387, kFirst = 512;  // the stride has no factor in common with the count
    const QColor rest = keepsRest ? mixed(cell.theme.panel, cell.theme.backwardInput, 0.45) : cell.theme.wait;
    for (int i = 0; i < kGradientValues; ++i) {
        const int place = density ? (kFirst + i * kScatter) % kGradientValues : i,
                  row = place / kGradientColumns;
        const QRectF square(corner + QPointF(place % kGradientColumns, row) * side,
                            QSizeF(side, side) * 0.85);
        cell.painter.fillRect(
            square, cell.tint(i < std::max(1.0, std::round(sent)) ? cell.theme.communication : rest));
    }
    text.setTop(corner.y() + side * kGradientRows + cell.theme.space(2));
    const QRectF first =
        paintStageText(cell.painter, text, Qt::AlignHCenter | Qt::AlignTop, sentValuesText(spec, sent),
                       cell.theme, StageText::Strong, cell.theme.communication);
    text.setTop(first.bottom());
    paintStageText(cell.painter, text, Qt::AlignHCenter | Qt::AlignTop, droppedValuesText(spec), cell.theme,
                   StageText::Label, cell.theme.text);
}

QString SentValuesView::footnote() const {
    return tr("Each square is a thousandth of the gradient. Their positions are arbitrary.");
}

}  // namespace rondo::ui
