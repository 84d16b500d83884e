#include "ui/views/inference/confusion.h"

#include <QFontMetricsF>
#include <QHelpEvent>
#include <QKeyEvent>
#include <QToolTip>
#include <algorithm>
#include <cmath>
#include <utility>

#include "ui/kit/controls.h"
#include "ui/kit/number_text.h"
#include "ui/kit/strokes.h"

namespace rondo::ui {

namespace {

QString cornerWords() {
    return Confusion::tr("true ↓ predicted →");
}

QRectF boxWithin(const QRectF& cells, int classes, Confusion::Cell cell) {
    const double wide = cells.width() / classes, high = cells.height() / classes;
    // On whole pixels, so that all gaps are alike.
    const QPointF from(std::round(cells.left() + cell.answer * wide),
                       std::round(cells.top() + cell.label * high));
    const QPointF to(std::round(cells.left() + (cell.answer + 1) * wide),
                     std::round(cells.top() + (cell.label + 1) * high));
    return {from, to};
}

}  // namespace

Confusion::Confusion(const ClassNames& names, QWidget* parent) : Themed(parent), names_(names) {
    setFocusPolicy(Qt::StrongFocus);
    setAccessibleName(tr("Confusion matrix"));
}

void Confusion::present(ConfusionMatrix matrix) {
    matrix_ = std::move(matrix);
    classes_ = matrix_.byClass();
    update();
}

std::optional<Confusion::Cell> Confusion::cell() const {
    const bool there = cell_ && std::max(cell_->label, cell_->answer) < matrix_.classes();
    return there ? cell_ : std::nullopt;
}

void Confusion::choose(std::optional<Cell> cell) {
    if (cell == cell_) return;
    cell_ = cell;
    update();
    Q_EMIT chosen();
}

QRectF Confusion::cells() const {
    const QFontMetricsF metrics(captionFont(theme()));
    double names = metrics.horizontalAdvance(cornerWords());
    for (int label = 0; label < matrix_.classes(); ++label)
        names = std::max(names, metrics.horizontalAdvance(names_.of(label)));
    names = std::min(names, width() / 4.0);
    const double scores = metrics.horizontalAdvance(QStringLiteral("100%"));
    return QRectF(rect()).adjusted(names + 14, metrics.height() + 4, -scores - 12, -4);
}

QRectF Confusion::boxOf(Cell cell) const {
    return boxWithin(cells(), std::max(1, matrix_.classes()), cell);
}

std::optional<Confusion::Cell> Confusion::at(QPointF place) const {
    const QRectF all = cells();
    if (matrix_.classes() < 1 || !all.contains(place)) return {};
    const auto part = [&](double share) {
        return std::clamp(static_cast<int>(share * matrix_.classes()), 0, matrix_.classes() - 1);
    };
    return Cell{part((place.y() - all.top()) / all.height()), part((place.x() - all.left()) / all.width())};
}

void Confusion::mousePressEvent(QMouseEvent* event) {
    if (event->button() != Qt::LeftButton) return QWidget::mousePressEvent(event);
    const auto hit = at(event->position());
    choose(hit == cell_ ? std::nullopt : hit);
}

void Confusion::keyPressEvent(QKeyEvent* event) {
    const auto move = [&](int down, int right) {
        if (matrix_.classes() < 1) return;
        const Cell from = cell().value_or(Cell{-down, -right});
        choose(Cell{std::clamp(from.label + down, 0, matrix_.classes() - 1),
                    std::clamp(from.answer + right, 0, matrix_.classes() - 1)});
    };
    switch (event->key()) {
        case Qt::Key_Left:
            return move(0, -1);
        case Qt::Key_Right:
            return move(0, 1);
        case Qt::Key_Up:
            return move(-1, 0);
        case Qt::Key_Down:
            return move(1, 0);
        case Qt::Key_Escape:
            if (cell()) return choose({});
            break;
        default:
            break;
    }
    QWidget::keyPressEvent(event);
}

bool Confusion::event(QEvent* event) {
    if (event->type() != QEvent::ToolTip) return QWidget::event(event);
    const auto* help = static_cast<QHelpEvent*>(event);
    const auto hit = at(help->pos());
    if (!hit) return QToolTip::hideText(), true;
    const ClassCounts& counts = classes_[static_cast<std::size_t>(hit->label)];
    QString words = tr("Of %1 test samples of %2, %3 are predicted as %4.")
                        .arg(countText(counts.testSamples), names_.of(hit->label),
                             countText(matrix_.at(hit->label, hit->answer)), names_.of(hit->answer));
    if (const auto scores = scoresOf(counts))
        words += u'\n' + tr("%1: %2 precision, %3 recall, %4 F1")
                             .arg(names_.of(hit->label), percentText(scores->precision),
                                  percentText(scores->recall), percentText(scores->f1));
    QToolTip::showText(help->globalPos(), plainTip(words), this);
    return true;
}

void Confusion::paintEvent(QPaintEvent*) {
    QPainter painter(this);
    if (matrix_.classes() < 1) return;
    const int classes = matrix_.classes();
    painter.setFont(captionFont(theme()));
    const QRectF area = cells();  // measures all names, so only once
    paintHeads(painter, area, classes);
    paintScores(painter, area);
    const QFontMetricsF metrics(painter.font());
    for (int label = 0; label < classes; ++label)
        for (int answer = 0; answer < classes; ++answer) {
            const Cell cell{label, answer};
            const QRectF all = boxWithin(area, classes, cell),
                         box = classes > 40 ? all : all.adjusted(0, 0, -1, -1);
            const std::int64_t count = matrix_.at(label, answer);
            const std::int64_t ofLabel = classes_[static_cast<std::size_t>(label)].testSamples;
            const double share = ofLabel > 0 ? static_cast<double>(count) / static_cast<double>(ofLabel) : 0;
            // Most mistakes are rare: their colour rises with the root.
            const QColor full = label == answer ? theme().accent : theme().fault;
            const QColor ground =
                count == 0 ? theme().raised : mixed(theme().panel, full, 0.12 + 0.88 * std::sqrt(share));
            painter.fillRect(box, ground);
            const QString number = countText(count);
            if (count > 0 && metrics.horizontalAdvance(number) < box.width() &&
                metrics.ascent() < box.height()) {
                painter.setPen(Theme::inkOn(ground));
                painter.drawText(box, Qt::AlignCenter | Qt::TextDontClip, number);
            }
        }
    if (const auto chosen = cell())
        for (const double inset : {0.0, 1.0})
            paintOutline(painter,
                         boxWithin(area, classes, *chosen).adjusted(inset - 1, inset - 1, -inset, -inset),
                         theme().text);
    if (hasFocus()) paintFocusFrame(painter, rect(), theme());
}

void Confusion::paintScores(QPainter& painter, const QRectF& area) const {
    const double rowHeight = area.height() / matrix_.classes();
    if (rowHeight < QFontMetricsF(painter.font()).ascent()) return;
    const auto write = [&](double top, double height, const QString& text) {
        painter.drawText(QRectF(area.right(), top, width() - area.right() - 4, height),
                         Qt::AlignVCenter | Qt::AlignRight | Qt::TextDontClip, text);
    };
    painter.setPen(theme().mutedText);
    write(0, area.top(), tr("F1"));
    painter.setPen(theme().text);
    for (std::size_t label = 0; label < classes_.size(); ++label)
        if (const auto scores = scoresOf(classes_[label]))
            write(area.top() + static_cast<double>(label) * rowHeight, rowHeight,
                  wholeText(100 * scores->f1) + u'%');
}

void Confusion::paintHeads(QPainter& painter, const QRectF& area, int classes) const {
    const QFontMetricsF metrics(painter.font());
    painter.setPen(theme().mutedText);
    const QRectF corner(6, 0, area.left() - 12, area.top());
    const bool fits = metrics.horizontalAdvance(cornerWords()) <= corner.width();
    painter.drawText(corner, Qt::AlignVCenter | Qt::AlignRight, fits ? cornerWords() : tr("true ↓"));
    painter.setPen(theme().text);
    double nextTop = 0, nextLeft = 0;  // names that would overlap are left out
    for (int label = 0; label < classes; ++label) {
        const QRectF box = boxWithin(area, classes, {label, label});
        const QString name = names_.of(label);
        if (const double middle = box.center().y(); middle - metrics.ascent() / 2 >= nextTop) {
            painter.drawText(QRectF(6, middle - metrics.height(), area.left() - 12, 2 * metrics.height()),
                             Qt::AlignVCenter | Qt::AlignRight,
                             metrics.elidedText(name, Qt::ElideRight, area.left() - 12));
            nextTop = middle + metrics.ascent() / 2;
        }
        const double room = std::max(box.width() - 4, metrics.horizontalAdvance(QStringLiteral("00")));
        const QString head = metrics.elidedText(name, Qt::ElideRight, room);
        const double wide = metrics.horizontalAdvance(head), left = box.center().x() - wide / 2;
        if (left < nextLeft) continue;
        painter.drawText(QRectF(left - 2, 0, wide + 4, area.top()), Qt::AlignCenter, head);
        nextLeft = left + wide + 3;
    }
}

}  // namespace rondo::ui
