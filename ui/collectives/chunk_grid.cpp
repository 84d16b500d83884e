#include "ui/collectives/chunk_grid.h"

#include <QFontMetricsF>
#include <QHelpEvent>
#include <QPainter>
#include <QPainterPath>
#include <QToolTip>
#include <algorithm>
#include <bit>
#include <cmath>

#include "ui/collectives/chunk_words.h"
#include "ui/draw/chart_text.h"
#include "ui/draw/number_text.h"
#include "ui/draw/rank_words.h"
#include "ui/draw/strokes.h"

namespace rondo::ui {

namespace {

constexpr double kMargin = 10;
constexpr double kMinChunkFont = 8;
constexpr double kMinFieldWidth = 2;  // pixels for one rank in a cell; narrower fields can't be told apart

}  // namespace

ChunkGrid::ChunkGrid(QWidget* parent) : QWidget(parent) {
    setFocusPolicy(Qt::StrongFocus);
    setAttribute(Qt::WA_OpaquePaintEvent);
    setMouseTracking(true);
    setAccessibleName(tr("Chunks of each worker"));
}

void ChunkGrid::setTheme(const Theme& theme) {
    theme_ = theme;
    updateGeometry();
    update();
}

void ChunkGrid::setHistory(ChunkHistory history, int groupSize) {
    history_ = std::move(history);
    groupSize_ = groupSize;
    why_.clear();
    done_ = 0;
    update();
}

void ChunkGrid::setNothing(const QString& why) {
    history_.reset();
    why_ = why;
    done_ = 0;
    update();
}

void ChunkGrid::setDone(std::size_t done) {
    done_ = history_ ? std::min(done, history_->rounds.size()) : 0;
    update();
}

QSize ChunkGrid::minimumSizeHint() const {
    return {24 * theme_.fontPixels, 5 * theme_.fontPixels};
}

double ChunkGrid::headHeight() const {
    return theme_.fontPixels + 5;
}

double ChunkGrid::rowPitch() const {
    return std::max(1.0, (height() - headHeight() - 8) / (history_ ? history_->ranks : 1));
}

QFont ChunkGrid::cellFont() const {
    QFont font = captionFont(theme_);
    font.setPixelSize(
        static_cast<int>(std::clamp(rowPitch() - 5, 1.0, static_cast<double>(font.pixelSize()))));
    return font;
}

/// When names would be too small to read, numbers still fit, because digits have no descenders.
bool ChunkGrid::shortNames() const {
    return cellFont().pixelSize() < std::max(kMinChunkFont, 0.65 * captionFont(theme_).pixelSize());
}

QFont ChunkGrid::nameFont() const {
    if (!shortNames()) return cellFont();
    QFont font = captionFont(theme_);
    font.setPixelSize(std::max(1, std::min(font.pixelSize(), static_cast<int>(rowPitch() * 1.15))));
    return font;
}

QString ChunkGrid::nameOf(int rank) const {
    return shortNames() ? QString::number(rank) : rankName(rank, 0);
}

QString ChunkGrid::endOf(int rank) const {
    return shortNames() ? QString() : doneWords(*history_, rank, done_);
}

double ChunkGrid::nameWidth() const {
    return QFontMetricsF(nameFont()).horizontalAdvance(nameOf(history_->ranks - 1)) + 10;
}

double ChunkGrid::endWidth() const {
    if (shortNames()) return 0;
    const auto words = history_->chunks() == 1 ? tr("not done") : tr("%1 of %1 done").arg(history_->chunks());
    return QFontMetricsF(nameFont()).horizontalAdvance(words) + 4;
}

ChunkLayout ChunkGrid::layout() const {
    const QRectF area =
        QRectF(rect()).adjusted(kMargin + nameWidth(), headHeight(), -endWidth() - kMargin, -4);
    const double channel =
        std::min(10 + theme_.fontPixels * 0.6, 4 + 0.25 * area.width() / std::max(1, history_->chunks()));
    return {area, history_->ranks, history_->chunks(), groupSize_, channel, theme_.fontPixels * 2.4};
}

void ChunkGrid::paintEvent(QPaintEvent*) {
    QPainter painter(this);
    painter.fillRect(rect(), theme_.panel);
    if (!history_) {
        painter.setFont(bodyFont(theme_));
        painter.setPen(theme_.mutedText);
        const int side = std::max(10, (width() - 46 * theme_.fontPixels) / 2);
        painter.drawText(rect().adjusted(side, 4, -side, -4), Qt::AlignCenter | Qt::TextWordWrap, why_);
    } else {
        const ChunkLayout layout = this->layout();
        const QFont font = cellFont();
        paintNames(painter, layout);
        const auto& rows = history_->rowsAfter(done_);
        for (int rank = 0; rank < history_->ranks; ++rank)
            for (int chunk = 0; chunk < history_->chunks(); ++chunk)
                paintCell(painter, layout.cell(rank, chunk),
                          rows[static_cast<std::size_t>(rank)][static_cast<std::size_t>(chunk)], font);
        if (done_ > 0) paintMessages(painter, layout);
    }
    if (hasFocus()) paintFocusFrame(painter, rect(), theme_);
}

void ChunkGrid::paintNames(QPainter& painter, const ChunkLayout& layout) const {
    painter.setFont(captionFont(theme_));
    painter.setPen(theme_.mutedText);
    for (int chunk = 0; chunk < history_->chunks(); ++chunk) {
        const QRectF cell = layout.cell(0, chunk);
        const QString full = history_->chunks() == 1 ? tr("Whole gradient") : tr("Chunk %1").arg(chunk);
        const QString text = firstFitting({full, QString::number(chunk)}, painter.font(), cell.width());
        painter.drawText(QRectF(cell.left(), 1, cell.width(), headHeight() - 2), Qt::AlignCenter, text);
    }
    painter.setFont(nameFont());
    for (int rank = 0; rank < history_->ranks; ++rank) {
        const QRectF cell = layout.cell(rank, 0).adjusted(0, -4, 0, 4);
        painter.setPen(theme_.text);
        painter.drawText(QRectF(kMargin, cell.top(), nameWidth() - 8, cell.height()),
                         Qt::AlignLeft | Qt::AlignVCenter, nameOf(rank));
        painter.setPen(theme_.mutedText);
        painter.drawText(QRectF(width() - endWidth() - kMargin + 2, cell.top(), endWidth(), cell.height()),
                         Qt::AlignRight | Qt::AlignVCenter, endOf(rank));
    }
}

void ChunkGrid::paintDone(QPainter& painter, const QRectF& cell, const QFont& font) const {
    painter.fillRect(cell, theme_.good);
    const QColor ink = Theme::inkOn(theme_.good);
    const double size = std::min(cell.height() - 4, theme_.fontPixels * 0.9);
    const QString count = QString::number(history_->ranks);
    const double text =
        font.pixelSize() >= kMinChunkFont ? QFontMetricsF(font).horizontalAdvance(count) + 4 : 0;
    const bool both = cell.width() >= size + text + 6;
    const double left = cell.center().x() - (size + (both ? text : 0)) / 2;
    painter.setRenderHint(QPainter::Antialiasing);
    painter.setPen(QPen(ink, std::max(1.5, size / 6), Qt::SolidLine, Qt::RoundCap, Qt::RoundJoin));
    QPainterPath tick;
    tick.moveTo(left + size * 0.12, cell.center().y() + size * 0.02);
    tick.lineTo(left + size * 0.4, cell.center().y() + size * 0.3);
    tick.lineTo(left + size * 0.88, cell.center().y() - size * 0.32);
    painter.drawPath(tick);
    painter.setRenderHint(QPainter::Antialiasing, false);
    if (!both || text == 0) return;
    painter.setFont(font);
    painter.drawText(QRectF(left + size, cell.top() - 4, text, cell.height() + 8), Qt::AlignCenter, count);
}

void ChunkGrid::paintCell(QPainter& painter, const QRectF& exact, Contributions has,
                          const QFont& font) const {
    const QRectF cell = exact.toAlignedRect();
    if (has == history_->complete()) return paintDone(painter, cell, font);
    painter.fillRect(cell, theme_.grid);
    const QFontMetricsF metrics(font);
    const bool readable = font.pixelSize() >= kMinChunkFont;
    const QString count = QString::number(std::popcount(has));
    double text = metrics.horizontalAdvance(QStringLiteral("%1/%1").arg(history_->ranks)) + 6;
    QString words = QStringLiteral("%1/%2").arg(count).arg(history_->ranks);
    if (text > cell.width() / 2.5) {
        words = count;
        text = metrics.horizontalAdvance(QString::number(history_->ranks)) + 4;
    }
    if (!readable || text > cell.width() / 2) text = 0;
    if (text > 0) {
        painter.setFont(font);
        painter.setPen(theme_.text);
        painter.drawText(QRectF(cell.left(), cell.top() - 4, text, cell.height() + 8), Qt::AlignCenter,
                         words);
    }
    // A field for each rank, filled if its values are in the sum.
    const QRectF bar = cell.adjusted(text, 1, -1, -1);
    const double place = bar.width() / history_->ranks;
    if (place < kMinFieldWidth) {
        const double share = static_cast<double>(std::popcount(has)) / history_->ranks;
        painter.fillRect(QRectF(bar.left(), bar.top(), std::round(bar.width() * share), bar.height()),
                         theme_.forward);
        return;
    }
    const bool named = readable && place >= metrics.horizontalAdvance(QString::number(history_->ranks)) + 1;
    for (int rank = 0; rank < history_->ranks; ++rank) {
        const double left = std::round(bar.left() + rank * place);
        const double right = std::round(bar.left() + (rank + 1) * place);
        const bool in = has >> rank & 1u;
        const QRectF box(left, bar.top(), right - left - (place > 4 ? 1 : 0), bar.height());
        if (in) painter.fillRect(box, theme_.forward);
        if (!named || !in) continue;
        painter.setFont(font);
        painter.setPen(Theme::inkOn(theme_.forward));
        painter.drawText(box.adjusted(-2, -4, 2, 4), Qt::AlignCenter, QString::number(rank));
    }
}

void ChunkGrid::paintMessages(QPainter& painter, const ChunkLayout& layout) const {
    const auto& messages = history_->rounds[done_ - 1].messages;
    painter.setRenderHint(QPainter::Antialiasing);
    const double line = std::clamp(layout.rowHeight() / 6, 1.0, theme_.lineWidth);
    for (const ChunkMessage& message : messages) {
        painter.setBrush(Qt::NoBrush);
        painter.setPen(QPen(theme_.communication, line + 0.5));
        const QRectF brought = layout.cells(message.to.value, message.first, message.count).toAlignedRect();
        painter.drawRect(brought.adjusted(-0.5, -0.5, -0.5, -0.5));
    }
    const double head = 3 + line * 1.5;
    for (const ChunkArrow& arrow : layout.arrows(messages)) {
        painter.setPen(QPen(theme_.communication, line, Qt::SolidLine, Qt::FlatCap, Qt::RoundJoin));
        painter.setBrush(Qt::NoBrush);
        painter.drawPolyline(QPolygonF{QPointF(arrow.fromX, arrow.fromY), QPointF(arrow.x, arrow.fromY),
                                       QPointF(arrow.x, arrow.toY), QPointF(arrow.fromX + head, arrow.toY)});
        painter.setPen(Qt::NoPen);
        painter.setBrush(theme_.communication);
        painter.drawPolygon(QPolygonF{QPointF(arrow.fromX, arrow.toY),
                                      QPointF(arrow.fromX + head + 1, arrow.toY - head * 0.75),
                                      QPointF(arrow.fromX + head + 1, arrow.toY + head * 0.75)});
        painter.drawEllipse(QPointF(arrow.fromX + 1, arrow.fromY), line + 0.5, line + 0.5);
    }
    painter.setRenderHint(QPainter::Antialiasing, false);
}

QString ChunkGrid::tipAt(QPointF point) const {
    if (!history_) return {};
    const ChunkLayout layout = this->layout();
    for (int rank = 0; rank < history_->ranks; ++rank)
        for (int chunk = 0; chunk < history_->chunks(); ++chunk) {
            if (!layout.cell(rank, chunk).contains(point)) continue;
            const auto has =
                history_->rowsAfter(done_)[static_cast<std::size_t>(rank)][static_cast<std::size_t>(chunk)];
            QStringList whose;
            for (int other = 0; other < history_->ranks; ++other)
                if (has >> other & 1u) whose << QString::number(other);
            const QString bytes =
                bytesText(static_cast<double>(history_->chunkBytes[static_cast<std::size_t>(chunk)]));
            const QString head = history_->chunks() == 1
                                     ? tr("%1, whole gradient (%2)").arg(rankName(rank, 0), bytes)
                                     : tr("%1, chunk %2 (%3)").arg(rankName(rank, 0)).arg(chunk).arg(bytes);
            return head + QLatin1Char('\n') +
                   (has == history_->complete()
                        ? tr("Fully reduced: the sum over all %1 workers").arg(history_->ranks)
                    : whose.size() == 1
                        ? tr("Only worker %1's values").arg(whose.first())
                        : tr("Partial sum over workers %1").arg(whose.join(QStringLiteral(", "))));
        }
    return {};
}

bool ChunkGrid::event(QEvent* event) {
    if (event->type() != QEvent::ToolTip) return QWidget::event(event);
    const auto* help = static_cast<QHelpEvent*>(event);
    QToolTip::showText(help->globalPos(), tipAt(help->pos()), this);
    return true;
}

}  // namespace rondo::ui
