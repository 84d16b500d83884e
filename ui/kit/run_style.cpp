#include "ui/kit/run_style.h"

#include <array>

namespace rondo::ui {

namespace {

// These differ from each other and from the current and previous runs, also with the three common kinds of
// colour blindness (tst_run_style measures it).
constexpr std::array<QRgb, RunStyle::kColours> kOnLight{0xff008060, 0xffb8458f, 0xffa86800, 0xff1b1f24,
                                                        0xff5a3a10};
constexpr std::array<QRgb, RunStyle::kColours> kOnDark{0xff2fd0a0, 0xfff08cc8, 0xfff0c030, 0xffe8eaee,
                                                       0xffe07060};

}  // namespace

RunStyle RunStyle::current(const Theme& theme) {
    return {theme.accent, {}, theme.lineWidth + 0.7};
}

RunStyle RunStyle::previous(const Theme& theme) {
    // The projector's darker grey would look like a kept run.
    return {theme.isDark ? theme.line : Theme::light().line, {3, 2.2}, theme.lineWidth + 0.3};
}

RunStyle RunStyle::of(int slot, const Theme& theme) {
    if (slot <= 0) return {theme.accent, {}, theme.lineWidth + 0.3};
    static const std::array<QVector<qreal>, kLines> dashes{
        QVector<qreal>{4.5, 1.5}, {1.2, 1.2}, {5, 1.5, 1.2, 1.5}, {7, 2.5}, {2.5, 1.5},
        {4, 1.2, 1, 1.2, 1, 1.2}};
    const auto colour = static_cast<std::size_t>(colourOf(slot) - 1);
    return {QColor::fromRgb(theme.isDark ? kOnDark[colour] : kOnLight[colour]),
            dashes[static_cast<std::size_t>((slot - 1) % kLines)], theme.lineWidth + 0.3};
}

QPen RunStyle::pen() const {
    QPen pen(colour, width, Qt::SolidLine, dashes.isEmpty() ? Qt::SquareCap : Qt::FlatCap, Qt::BevelJoin);
    if (!dashes.isEmpty()) pen.setDashPattern(dashes);
    return pen;
}

void RunStyle::paintSwatch(QPainter& painter, const QRectF& box, bool band) const {
    if (band) painter.fillRect(box.adjusted(0, box.height() / 5, 0, -box.height() / 5), faded(colour, 60));
    painter.setPen(pen());
    painter.drawLine(QPointF(box.left(), box.center().y()), QPointF(box.right(), box.center().y()));
}

QPixmap RunStyle::swatch(const Theme& theme, double ratio, bool band) const {
    const QSize size(theme.fontPixels * 5 / 2, theme.fontPixels);
    QPixmap picture(size * ratio);
    picture.setDevicePixelRatio(ratio);
    picture.fill(Qt::transparent);
    QPainter painter(&picture);
    painter.setRenderHint(QPainter::Antialiasing);
    paintSwatch(painter, QRectF(QPointF(), size), band);
    return picture;
}

}  // namespace rondo::ui
