#include "ui/answers/guess_view.h"

#include <QPainter>
#include <algorithm>

#include "ui/draw/number_text.h"
#include "ui/draw/plot_frame.h"
#include "ui/draw/sample_picture.h"

namespace rondo::ui {

GuessView::GuessView(const RunStore& store, QWidget* parent) : QWidget(parent), store_(store) {
    setAccessibleName(tr("Original and reconstructed image"));
}

void GuessView::setTheme(const Theme& theme) {
    theme_ = theme;
    updateGeometry();
    update();
}

void GuessView::setInstead(const QString& words) {
    instead_ = words;
    update();
}

void GuessView::paintEvent(QPaintEvent*) {
    QPainter painter(this);
    painter.setRenderHint(QPainter::Antialiasing);
    const auto& guesses = store_.all<PictureGuessed>();
    if (!instead_.isEmpty() || guesses.empty() || guesses.back().guessed.empty()) {
        painter.setFont(bodyFont(theme_));
        painter.setPen(theme_.mutedText);
        painter.drawText(rect().adjusted(16, 4, -16, -4), Qt::AlignCenter | Qt::TextWordWrap, instead_);
        return;
    }
    const double gap = theme_.fontPixels, caption = theme_.fontPixels + 8.0;
    // The curve is beside the images or below them, whichever leaves them larger.
    const double beside = std::min(height() - caption - 6, (width() - 3 * gap) / 3);
    const double above = std::min(height() * 0.6 - caption, (width() - 2 * gap) / 2);
    const double side = std::max(beside, above);
    if (side < 8) return;
    const double start = above > beside ? (width() - 2 * side - gap) / 2 : gap / 2;
    paintPicture(painter, {start, 0, side, side + caption}, guesses.back(), true);
    paintPicture(painter, {start + gap + side, 0, side, side + caption}, guesses.back(), false);
    const double left = 2.5 * gap + 2 * side;
    paintCurve(painter, above > beside ? QRectF(rect()).adjusted(0, side + caption + gap / 2, -gap / 2, -2)
                                       : QRectF(left, 0, std::min(width() - left, 40.0 * theme_.fontPixels),
                                                height() - 2.0));
}

void GuessView::paintPicture(QPainter& painter, const QRectF& area, const PictureGuessed& guess,
                             bool original) const {
    const auto& pixels = original ? guess.original : guess.guessed;
    const PixelLayout layout = layoutOf(guess.width, guess.height, pixels.size(), 1, store_.spec().data);
    const double caption = area.height() - area.width();
    painter.setFont(captionFont(theme_));
    painter.setPen(theme_.mutedText);
    const bool fits = painter.fontMetrics().horizontalAdvance(tr("Reconstruction")) <= area.width();
    painter.drawText(QRectF(area.left(), 0, area.width(), caption), Qt::AlignCenter,
                     original ? tr("Original")
                     : fits   ? tr("Reconstruction")
                              : tr("Result"));
    if (pixels.size() < layout.bytes() || layout.bytes() == 0) return;
    const double longer = std::max(guess.width, guess.height);
    QRectF place(0, 0, area.width() * guess.width / longer, area.width() * guess.height / longer);
    place.moveCenter({area.center().x(), caption + area.width() / 2});
    painter.drawImage(place, samplePicture(pixels, layout, theme_));
    painter.setPen(theme_.border);
    painter.setBrush(Qt::NoBrush);
    painter.drawRect(place);
}

void GuessView::paintCurve(QPainter& painter, const QRectF& area) const {
    const auto& guesses = store_.all<PictureGuessed>();
    painter.setFont(captionFont(theme_));
    PlotFrame frame;
    const double gutter = QFontMetricsF(painter.font()).horizontalAdvance(QStringLiteral("0.000")) + 12;
    const double caption = theme_.fontPixels + 8.0;
    frame.area = PlotFrame::areaWithin(area.adjusted(0, caption, 0, 0), theme_, gutter);
    if (frame.area.width() < 40 || frame.area.height() < 20) return;
    painter.setPen(theme_.mutedText);
    painter.drawText(QRectF(area.left(), area.top(), area.width(), caption), Qt::AlignCenter,
                     tr("Distance by iteration"));
    frame.xHigh = std::max(1, guesses.back().mostAttempts);
    frame.yHigh = 0.01;
    for (const PictureGuessed& one : guesses) frame.yHigh = std::max(frame.yHigh, one.distance * 1.1);
    frame.paintAxes(
        painter, theme_, [](double attempt, double) { return countText(std::llround(attempt)); },
        [](double distance, double step) { return numberText(distance, step); });
    QPolygonF line;
    for (const PictureGuessed& one : guesses)
        line << QPointF(frame.xOf(one.attempts), frame.yOf(one.distance));
    painter.setPen(QPen(theme_.accent, theme_.lineWidth));
    painter.drawPolyline(line);
    painter.setBrush(theme_.accent);
    painter.drawEllipse(line.back(), 3, 3);
}

}  // namespace rondo::ui
