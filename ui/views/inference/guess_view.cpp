#include "ui/views/inference/guess_view.h"

#include <QPainter>
#include <algorithm>

#include "ui/kit/number_text.h"
#include "ui/kit/plot_frame.h"
#include "ui/kit/sample_picture.h"

namespace rondo::ui {

GuessView::GuessView(const RunStore& store, QWidget* parent) : Themed(parent), store_(store) {
    setAccessibleName(tr("Original and reconstructed image"));
}

void GuessView::setInstead(const QString& words) {
    instead_ = words;
    update();
}

void GuessView::paintEvent(QPaintEvent*) {
    QPainter painter(this);
    painter.setRenderHint(QPainter::Antialiasing);
    const auto& guesses = store_.all<PictureGuessed>();
    const bool drawn = instead_.isEmpty() && !guesses.empty() && !guesses.back().guessed.empty();
    const double gap = theme().fontPixels, caption = theme().fontPixels + 8.0;
    // The curve is beside the images or below them, whichever leaves them larger.
    const double beside = std::min(height() - caption - 6, (width() - 3 * gap) / 3);
    const double above = std::min(height() * 0.65 - caption, (width() - 2 * gap) / 2);
    const double side = std::max(beside, above);
    if (side < 8) return;
    const bool stacked = above > beside;
    const QRectF first(stacked ? (width() - 2 * side - gap) / 2 : gap / 2, gap / 4, side, side + caption);
    const QRectF second = first.translated(side + gap, 0);
    const double left = second.right() + gap;
    const QRectF rest = stacked ? QRectF(rect()).adjusted(0, first.bottom() + gap / 2, -gap / 2, -2)
                                : QRectF(left, 0, std::min(width() - left, 40 * gap), height() - 2.0);
    const QRectF original = paintFrame(painter, first, true), result = paintFrame(painter, second, false);
    if (drawn) {
        paintImage(painter, original, guesses.back().original);
        paintImage(painter, result, guesses.back().guessed);
        return paintCurve(painter, rest);
    }
    painter.setFont(bodyFont(theme()));
    painter.setPen(theme().mutedText);
    painter.drawText(rest.adjusted(gap / 2, 0, 0, 0),
                     Qt::TextWordWrap | int{stacked ? Qt::AlignHCenter : Qt::AlignVCenter}, instead_);
}

QRectF GuessView::paintFrame(QPainter& painter, const QRectF& area, bool original) const {
    const QRectF square = area.adjusted(0, area.height() - area.width(), 0, 0);
    painter.setFont(titleFont(theme()));
    painter.setPen(theme().text);
    const bool fits = painter.fontMetrics().horizontalAdvance(tr("Reconstruction")) <= area.width();
    painter.drawText(QRectF(area.topLeft(), square.topRight()), Qt::AlignCenter,
                     original ? tr("Original")
                     : fits   ? tr("Reconstruction")
                              : tr("Result"));
    painter.setPen(theme().border);
    painter.setBrush(theme().raised);
    painter.drawRect(square);
    return square;
}

void GuessView::paintImage(QPainter& painter, const QRectF& square,
                           const std::vector<std::uint8_t>& pixels) const {
    const PictureGuessed& guess = store_.all<PictureGuessed>().back();
    const PixelLayout layout = layoutOf(guess.width, guess.height, pixels.size(), 1, store_.spec().data);
    if (pixels.size() < layout.bytes() || layout.bytes() == 0) return;
    QRectF place({}, QSizeF(guess.width, guess.height).scaled(square.size(), Qt::KeepAspectRatio));
    place.moveCenter(square.center());
    painter.drawImage(place.adjusted(1, 1, -1, -1), samplePicture(pixels, layout, theme()));
}

void GuessView::paintCurve(QPainter& painter, const QRectF& area) const {
    const auto& guesses = store_.all<PictureGuessed>();
    painter.setFont(captionFont(theme()));
    PlotFrame frame;
    const double gutter = QFontMetricsF(painter.font()).horizontalAdvance(QStringLiteral("0.000")) + 12;
    const double caption = theme().fontPixels + 8.0;
    frame.area = PlotFrame::areaWithin(area.adjusted(0, caption, 0, 0), theme(), gutter);
    // An exact reconstruction needs no iterations.
    if (guesses.back().mostAttempts < 2 || frame.area.width() < 40 || frame.area.height() < 20) return;
    painter.setPen(theme().mutedText);
    painter.drawText(QRectF(area.left(), area.top(), area.width(), caption), Qt::AlignCenter,
                     tr("Error by iteration"));
    frame.xHigh = std::max(1, guesses.back().mostAttempts);
    frame.yHigh = 0.01;
    for (const PictureGuessed& one : guesses) frame.yHigh = std::max(frame.yHigh, one.distance * 1.1);
    frame.paintAxes(
        painter, theme(), [](double attempt, double) { return countText(std::llround(attempt)); },
        [](double distance, double step) { return numberText(distance, step); });
    QPolygonF line;
    for (const PictureGuessed& one : guesses)
        line << QPointF(frame.xOf(one.attempts), frame.yOf(one.distance));
    painter.setPen(QPen(theme().accent, theme().lineWidth));
    painter.drawPolyline(line);
    painter.setBrush(theme().accent);
    painter.drawEllipse(line.back(), 3, 3);
}

}  // namespace rondo::ui
