#include "ui/pages/course/editor/page_tile.h"

#include <QPainter>
#include <algorithm>
#include <utility>

#include "ui/kit/chart_text.h"
#include "ui/pages/course/pictures/picture_row.h"

namespace rondo::ui {

PageTile::PageTile(Sketch sketch, QWidget* parent) : Themed(parent), sketch_(std::move(sketch)) {
    setObjectName(QStringLiteral("pageTile"));
    setCheckable(true);
    QSizePolicy policy(QSizePolicy::Ignored, QSizePolicy::Fixed);
    policy.setHeightForWidth(true);
    setSizePolicy(policy);
}

void PageTile::setTitle(const QString& title) {
    if (std::exchange(title_, title) == title) return;
    setText(QString(title).replace(u'&', QStringLiteral("&&")));
}

int PageTile::heightForWidth(int width) const {
    const double text = wrappedHeight(title_, titleFont(theme()), titleBox(QRectF(0, 0, width, 1)).width());
    return std::max(theme().space(theme().sparse ? 12 : 15), static_cast<int>(text) + theme().space(3));
}

QRectF PageTile::sketchBox(const QRectF& tile) const {
    const QSizeF size = QSizeF(theme().space(16), theme().space(11)) * (theme().sparse ? 0.75 : 1);
    return {QPointF(tile.left() + theme().space(2), tile.center().y() - size.height() / 2), size};
}

QRectF PageTile::titleBox(QRectF tile) const {
    tile.setLeft(sketchBox(tile).right() + theme().space(2));
    return tile.adjusted(0, 0, -theme().space(1), 0);
}

void PageTile::paintSketch(QPainter& painter, const QRectF& box) const {
    if (const auto* subject = std::get_if<ThumbnailSubject>(&sketch_))
        return paintThumbnail(painter, box, *subject, theme());
    const auto* picture = std::get_if<PictureFile>(&sketch_);
    if (picture && paintPictureFile(painter, box.toRect(), *picture, devicePixelRatioF())) return;
    painter.setPen(theme().accent);
    painter.setFont(fontOf(theme(), TextStyle::Metric));
    painter.drawText(box, Qt::AlignCenter, picture ? QStringLiteral("!") : std::get<QString>(sketch_));
}

void PageTile::paintEvent(QPaintEvent* /*event*/) {
    const Theme& look = theme();
    const QRectF tile = QRectF(rect()).adjusted(1, 1, -1, -1);
    QPainter painter(this);
    painter.setRenderHint(QPainter::Antialiasing);
    const QColor edge = isChecked() ? look.accent : look.border;
    painter.setPen(QPen(edge, hasFocus() ? 2 : 1));
    painter.setBrush(isChecked() ? look.accentSoft : look.panel);
    painter.drawRoundedRect(tile, kControlRadius, kControlRadius);
    paintSketch(painter, sketchBox(tile));
    painter.setPen(look.text);
    painter.setFont(isChecked() ? titleFont(look) : bodyFont(look));
    QTextOption wrapped(Qt::AlignVCenter);
    wrapped.setWrapMode(QTextOption::WrapAtWordBoundaryOrAnywhere);
    painter.drawText(titleBox(QRectF(rect())), title_, wrapped);
}

}  // namespace rondo::ui
