#include "ui/views/charts/data_painting.h"

#include <QFontMetricsF>
#include <algorithm>
#include <cmath>
#include <numeric>
#include <span>

#include "ui/kit/chart_text.h"
#include "ui/kit/number_text.h"
#include "ui/kit/sample_picture.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

/// The user's own text, which may be elided.
void writeDataCell(QPainter& painter, const QRectF& box, const QString& text,
                   Qt::Alignment alignment = Qt::AlignLeft) {
    painter.drawText(box, static_cast<int>(alignment | Qt::AlignVCenter) | Qt::TextSingleLine,
                     QFontMetricsF(painter.font()).elidedText(text, Qt::ElideRight, box.width() + 1));
}

double dataColumnWidth(const DataSample::Column& column, double widest, const Theme& theme) {
    const QFontMetricsF body(bodyFont(theme));
    double width = std::max(QFontMetricsF(titleFont(theme)).horizontalAdvance(column.name),
                            QFontMetricsF(captionFont(theme)).horizontalAdvance(column.role));
    for (const QString& cell : column.cells) width = std::max(width, body.horizontalAdvance(cell));
    return std::min(std::ceil(width) + theme.space(4) + 1, widest);
}

void paintDataColumn(QPainter& painter, const QRectF& box, const DataSample::Column& column,
                     const Theme& theme) {
    const double line = std::ceil(QFontMetricsF(bodyFont(theme)).height()), row = line + theme.space(1);
    const double head = 2 * line + theme.space(1);
    const auto rows =
        std::clamp<qsizetype>(static_cast<qsizetype>((box.height() - head) / row), 0, column.cells.size());
    if (column.isLabel)
        painter.fillRect(QRectF(box.topLeft(), QSizeF(box.width(), head + static_cast<double>(rows) * row)),
                         theme.accentSoft);
    QRectF cell(box.left() + theme.space(2), box.top() + 2, box.width() - theme.space(4), line);
    painter.setFont(titleFont(theme));
    painter.setPen(theme.text);
    writeDataCell(painter, cell, column.name);
    painter.setFont(captionFont(theme));
    painter.setPen(column.isLabel ? theme.accent : theme.mutedText);
    writeDataCell(painter, cell.translated(0, line), column.role);
    painter.setFont(bodyFont(theme));
    painter.setPen(theme.text);
    cell.setHeight(row);
    for (qsizetype i = 0; i < rows; ++i) {
        cell.moveTop(box.top() + head + static_cast<double>(i) * row);
        painter.fillRect(QRectF(box.left(), cell.top(), box.width(), 1), i == 0 ? theme.border : theme.grid);
        writeDataCell(painter, cell, column.cells[i]);
    }
}

}  // namespace

void paintImageGrid(QPainter& painter, const QRectF& area, const DataPreview& preview, const DataSpec& data,
                    const ClassName& nameOf, const Theme& theme) {
    constexpr std::size_t kMaxImages = 60;
    if (preview.labels.empty() || preview.height <= 0) return;
    const PixelLayout layout =
        layoutOf(preview.width, preview.height, preview.pixels.size(), preview.labels.size(), data);
    const auto count = static_cast<int>(
        std::min({preview.labels.size(), preview.pixels.size() / layout.bytes(), kMaxImages}));
    painter.setFont(captionFont(theme));
    const double gap = theme.space(2), caption = QFontMetricsF(painter.font()).height() + 2;
    const double aspect = static_cast<double>(preview.height) / preview.width;
    // The largest tiles with which all images fit, unless they would be too small to recognise.
    int columns = 1, rows = 0;
    double tile = 0;
    for (;; ++columns) {
        tile = (area.width() + gap) / columns - gap;
        rows = static_cast<int>((area.height() + gap) / (tile * aspect + caption + gap));
        const bool tooSmall = (area.width() + gap) / (columns + 1) - gap < theme.space(rows > 0 ? 11 : 3);
        if (tooSmall || (rows > 0 && (rows + 1) * columns > count)) break;
    }
    painter.setRenderHint(QPainter::SmoothPixmapTransform);
    for (int i = 0; i < std::min(count, rows * columns); ++i) {
        const int row = i / columns;
        const auto index = static_cast<std::size_t>(i);
        const QRectF box(area.left() + (i % columns) * (tile + gap),
                         area.top() + row * (tile * aspect + caption + gap), tile, tile * aspect);
        painter.drawImage(
            box, samplePicture(std::span(preview.pixels).subspan(index * layout.bytes(), layout.bytes()),
                               layout, theme));
        painter.setPen(theme.border);
        painter.drawRect(box);
        painter.setPen(theme.text);
        writeDataCell(painter, QRectF(box.left(), box.bottom(), tile, caption), nameOf(preview.labels[index]),
                      Qt::AlignHCenter);
    }
}

void paintFirstRows(QPainter& painter, const QRectF& area, const DataSample& sample, const Theme& theme) {
    const auto& columns = sample.columns;
    const double widest =
        columns.size() <= 2 ? area.width() / 2 : std::min<double>(theme.space(45), area.width() / 2);
    const auto label = std::ranges::find_if(columns, &DataSample::Column::isLabel);
    double left = area.left(), reserved = label == columns.end() ? 0 : dataColumnWidth(*label, widest, theme);
    double needed = 0;
    for (auto column = columns.begin(); column != columns.end() && needed <= area.width(); ++column)
        needed += dataColumnWidth(*column, widest, theme);
    const double note = needed > area.width() ? QFontMetricsF(captionFont(theme)).height() + 2 : 0;
    qint64 omitted = 0;
    for (const DataSample::Column& column : columns) {
        const double width = omitted == 0 || column.isLabel ? dataColumnWidth(column, widest, theme) : 0;
        if (!column.isLabel && (omitted > 0 || left + width + reserved > area.right() + 0.5)) {
            ++omitted;
            continue;
        }
        if (column.isLabel) reserved = 0;
        paintDataColumn(painter, QRectF(left, area.top(), width, area.height() - note), column, theme);
        left += width;
    }
    if (omitted == 0) return;
    painter.setFont(captionFont(theme));
    painter.setPen(theme.mutedText);
    painter.drawText(area, Qt::AlignBottom | Qt::AlignLeft,
                     firstFitting({countedText(omitted, tr("1 more column is not shown."),
                                               tr("%1 more columns are not shown."))},
                                  painter.font(), area.width()));
}

double firstRowsHeight(const DataSample& sample, const Theme& theme) {
    const double row = std::ceil(QFontMetricsF(bodyFont(theme)).height()) + theme.space(1);
    return row * static_cast<double>(sample.columns.front().cells.size() + 3);
}

void paintClassBalance(QPainter& painter, const QRectF& area, const DataSample& sample, const Theme& theme) {
    const auto& counts = sample.classCounts;
    std::vector<std::size_t> order(counts.size());
    std::iota(order.begin(), order.end(), std::size_t{0});
    if (!sample.isRegression)
        std::ranges::stable_sort(order, [&](std::size_t a, std::size_t b) { return counts[a] > counts[b]; });
    const QFontMetricsF metrics(captionFont(theme));
    QRectF row(area.topLeft(), QSizeF(area.width(), std::ceil(metrics.height()) + theme.space(1)));
    painter.setFont(titleFont(theme));
    painter.setPen(theme.text);
    painter.drawText(
        row, Qt::AlignVCenter,
        firstFitting(sample.isRegression ? QStringList{tr("Training samples by decile"), tr("Deciles")}
                                         : QStringList{tr("Training samples by class"), tr("Classes")},
                     painter.font(), area.width()));
    painter.setFont(captionFont(theme));
    const auto fit = static_cast<std::size_t>(std::max(1.0, area.height() / row.height() - 1));
    const std::size_t shown = counts.size() <= fit ? counts.size() : fit - 1;
    const auto largest = static_cast<double>(std::max<qint64>(1, std::ranges::max(counts)));
    const double name = area.width() * (sample.isRegression ? 0.6 : 0.38),
                 number = metrics.horizontalAdvance(wholeText(largest)) + theme.space(3);
    for (const std::size_t label : std::span(order).first(shown)) {
        row.translate(0, row.height());
        painter.setPen(theme.text);
        writeDataCell(painter, QRectF(row.topLeft(), QSizeF(name - theme.space(1), row.height())),
                      sample.classes.value(static_cast<qsizetype>(label)));
        const double length = (area.width() - name - number) * static_cast<double>(counts[label]) / largest;
        painter.fillRect(QRectF(row.left() + name, row.top() + theme.space(1), std::max(1.0, length),
                                row.height() - theme.space(2)),
                         classColour(static_cast<int>(label)));
        painter.setPen(theme.mutedText);
        painter.drawText(row, Qt::AlignVCenter | Qt::AlignRight, countText(counts[label]));
    }
    painter.setPen(theme.mutedText);
    if (shown < counts.size())
        painter.drawText(row.translated(0, row.height()), Qt::AlignVCenter,
                         tr("and %1 more").arg(counts.size() - shown));
}

}  // namespace rondo::ui
