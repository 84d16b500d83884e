#include "ui/views/inference/pad.h"

#include <QClipboard>
#include <QDir>
#include <QDropEvent>
#include <QGuiApplication>
#include <QKeyEvent>
#include <QMimeData>
#include <QPainterPath>
#include <QTemporaryFile>
#include <QUrl>
#include <algorithm>
#include <utility>

#include "engine/base/result.h"
#include "engine/data/images/picture.h"
#include "ui/kit/strokes.h"

namespace rondo::ui {

namespace {

constexpr std::size_t kMostUndone = 100;
constexpr double kPenWidth = 0.085;  ///< in widths of the pad
constexpr double kKeyStep = 1.0 / 28;
/// Shorter moves of the pen vanish in its width, and following every pixel makes a long stroke slow to paint.
constexpr double kFinest = 0.02;

bool isPadKey(const QKeyEvent& key) {
    return key.matches(QKeySequence::Undo) || key.matches(QKeySequence::Redo) ||
           key.matches(QKeySequence::Paste) || key.key() == Qt::Key_Delete || key.key() == Qt::Key_Backspace;
}

}  // namespace

Pad::Pad(QWidget* parent) : Themed(parent) {
    setFocusPolicy(Qt::StrongFocus);
    setAcceptDrops(true);
    setCursor(Qt::CrossCursor);
    setAccessibleName(tr("Drawing pad"));
    setAccessibleDescription(
        tr("Arrow keys move the pen, Return lowers and lifts it, Delete clears the pad"));
    setToolTip(
        tr("Draw here, or drop an image.\nThe arrow keys move the pen, and Return lowers and lifts "
           "it.\nBackspace removes the last stroke, Delete clears the pad, and Ctrl+V pastes an image."));
    refresh();
}

void Pad::themeChanged() {
    refresh();
}

void Pad::setFormat(const PixelLayout& layout, const Placing& placing) {
    if (layout == layout_ && placing == placing_) return;
    layout_ = layout;
    placing_ = placing;
    before_.clear();
    replace({});
}

void Pad::remember() {
    reader_.cancel();
    if (before_.size() >= kMostUndone) before_.erase(before_.begin());
    before_.push_back({lines_, under_});
}

void Pad::replace(Before drawn) {
    reader_.cancel();
    lines_ = std::move(drawn.lines);
    under_ = std::move(drawn.under);
    drawing_ = false;
    refresh();
    Q_EMIT changed();
}

void Pad::put(const Pixels& sample) {
    if (sample.size() != layout_.bytes()) return;
    if (sample != under_ || !lines_.empty()) remember();
    replace({{}, sample});
}

void Pad::put(const QString& file) {
    read([file, layout = layout_, placing = placing_] { return sampleOf(file, layout, placing); });
}

void Pad::read(std::function<Pixels()> picture) {
    auto sample = std::make_shared<Pixels>();
    reader_.start(
        [sample, picture = std::move(picture)]() -> Problems {
            try {
                *sample = picture();
            } catch (const BadInput& bad) {
                return bad.problems();
            }
            return {};
        },
        [this, sample](const QString& problem) {
            update();
            if (problem.isEmpty())
                put(*sample);
            else
                Q_EMIT refused(problem);
        });
    update();
}

void Pad::undo() {
    if (before_.empty()) return;
    Before last = std::move(before_.back());
    before_.pop_back();
    replace(std::move(last));
}

void Pad::clear() {
    reader_.cancel();
    if (isBlank()) return update();
    remember();
    replace({});
}

void Pad::mirror(const Pad& shown) {
    layout_ = shown.layout_;
    placing_ = shown.placing_;
    lines_ = shown.lines_;
    under_ = shown.under_;
    refresh();
}

void Pad::refresh() {
    sample_ = sampleOf(lines_, layout_, placing_, under_);
    underImage_ = under_.empty() ? QImage() : samplePicture(under_, layout_, theme());
    update();
}

QRectF Pad::sheet() const {
    const QSizeF size =
        QSizeF(layout_.width, layout_.height).scaled(width() - 2, height() - 2, Qt::KeepAspectRatio);
    return {QPointF((width() - size.width()) / 2, (height() - size.height()) / 2), size};
}

QPointF Pad::onSheet(QPointF place) const {
    const QRectF area = sheet();
    const double high = area.height() / area.width();
    return {std::clamp((place.x() - area.left()) / area.width(), 0.0, 1.0),
            std::clamp((place.y() - area.top()) / area.width(), 0.0, high)};
}

void Pad::draw(QPointF to) {
    PenLine& line = lines_.back();
    if (!line.empty() && (to - line.back()).manhattanLength() < kFinest) return;
    line.push_back(to);
    refresh();
    Q_EMIT changed();
}

void Pad::mousePressEvent(QMouseEvent* event) {
    if (event->button() != Qt::LeftButton) return QWidget::mousePressEvent(event);
    remember();
    pen_.reset();
    drawing_ = true;
    lines_.emplace_back();
    draw(onSheet(event->position()));
}

void Pad::mouseMoveEvent(QMouseEvent* event) {
    if (drawing_ && !pen_) draw(onSheet(event->position()));
}

void Pad::mouseReleaseEvent(QMouseEvent* event) {
    if (event->button() == Qt::LeftButton && !pen_) drawing_ = false;
}

void Pad::movePen(QPointF by) {
    const double high = sheet().height() / sheet().width();
    const QPointF from = pen_.value_or(QPointF(0.5, high / 2));
    pen_ = QPointF(std::clamp(from.x() + by.x(), 0.0, 1.0), std::clamp(from.y() + by.y(), 0.0, high));
    if (drawing_) draw(*pen_);
    update();
}

void Pad::keyPressEvent(QKeyEvent* event) {
    const double step = event->modifiers() & Qt::ShiftModifier ? 4 * kKeyStep : kKeyStep;
    if (event->matches(QKeySequence::Undo)) return undo();
    if (event->matches(QKeySequence::Paste)) {
        take(*QGuiApplication::clipboard()->mimeData());
        return;
    }
    switch (event->key()) {
        case Qt::Key_Left:
            return movePen({-step, 0});
        case Qt::Key_Right:
            return movePen({step, 0});
        case Qt::Key_Up:
            return movePen({0, -step});
        case Qt::Key_Down:
            return movePen({0, step});
        case Qt::Key_Return:
        case Qt::Key_Enter:
            movePen({});
            drawing_ = !drawing_;
            if (!drawing_) return update();
            remember();
            lines_.emplace_back();
            return draw(*pen_);
        case Qt::Key_Backspace:
            return undo();
        case Qt::Key_Delete:
            return clear();
        default:
            QWidget::keyPressEvent(event);
    }
}

bool Pad::event(QEvent* event) {
    // Undo and redo would change the settings.
    if (event->type() == QEvent::ShortcutOverride && isPadKey(*static_cast<QKeyEvent*>(event))) {
        event->accept();
        return true;
    }
    if (event->type() == QEvent::FocusOut || event->type() == QEvent::FocusIn) {
        if (pen_) drawing_ = false;
        pen_.reset();
        update();
    }
    return QWidget::event(event);
}

bool Pad::take(const QMimeData& data) {
    for (const QUrl& url : data.urls())
        if (url.isLocalFile() && hasPictureName(url.toLocalFile().toStdString()))
            return put(url.toLocalFile()), true;
    const QImage image = qvariant_cast<QImage>(data.imageData());
    if (image.isNull()) return false;
    read([image, layout = layout_, placing = placing_] {
        // Uncompressed, which is much faster.
        QTemporaryFile file(QDir::tempPath() + QStringLiteral("/rondo-XXXXXX.png"));
        if (!file.open() || !image.save(&file, "PNG", 100) || !file.flush())
            throw BadInput(Problem{"", "The image cannot be read: there is no space for temporary files."});
        return sampleOf(file.fileName(), layout, placing);
    });
    return true;
}

void Pad::dragEnterEvent(QDragEnterEvent* event) {
    const QList<QUrl> urls = event->mimeData()->urls();
    const bool picture = std::ranges::any_of(urls, [](const QUrl& url) {
        return url.isLocalFile() && hasPictureName(url.toLocalFile().toStdString());
    });
    // Other files go to the window, which opens them.
    if (picture || event->mimeData()->hasImage())
        event->acceptProposedAction();
    else
        event->ignore();
}

void Pad::dropEvent(QDropEvent* event) {
    if (take(*event->mimeData())) event->acceptProposedAction();
}

void Pad::paintEvent(QPaintEvent*) {
    QPainter painter(this);
    const QRectF area = sheet();
    const bool dark = theme().isDark && isHandwriting(layout_);
    const QColor paper = dark ? theme().raised : QColor(Qt::white), ink = Theme::inkOn(paper);
    painter.fillRect(area, paper);
    if (!underImage_.isNull()) painter.drawImage(area, underImage_);
    painter.setRenderHint(QPainter::Antialiasing);
    painter.save();
    painter.setClipRect(area);
    painter.translate(area.topLeft());
    painter.scale(area.width(), area.width());
    QPainterPath path;
    for (const PenLine& line : lines_) {
        path.moveTo(line.front());
        path.lineTo(line.front() + QPointF(1e-4, 0));  // a dot
        for (const QPointF& at : line) path.lineTo(at);
    }
    // A soft pen: its edge is fainter than its core.
    for (const auto& [width, alpha] :
         {std::pair(1.3, 25), std::pair(1.15, 50), std::pair(1.0, 80), std::pair(0.85, 255)})
        painter.strokePath(
            path, QPen(faded(ink, alpha), kPenWidth * width, Qt::SolidLine, Qt::RoundCap, Qt::RoundJoin));
    if (pen_) {
        painter.setPen(QPen(theme().accent, drawing_ ? 0.02 : 0.01));
        painter.drawEllipse(*pen_, kPenWidth * 0.7, kPenWidth * 0.7);
    }
    painter.restore();
    if (isBlank()) {
        painter.setFont(captionFont(theme()));
        painter.setPen(dark ? theme().mutedText : Theme::light().mutedText);
        painter.drawText(area.adjusted(8, 8, -8, -8), Qt::AlignCenter | Qt::TextWordWrap,
                         reader_.pending() ? tr("Reading the image…") : tr("Draw here, or drop an image"));
    }
    paintOutline(painter, area, theme().border);
    if (hasFocus()) paintFocusFrame(painter, area.toAlignedRect(), theme());
}

}  // namespace rondo::ui
