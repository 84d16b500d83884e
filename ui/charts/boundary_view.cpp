#include "ui/charts/boundary_view.h"

#include <QFontMetricsF>
#include <QPainter>
#include <algorithm>
#include <cmath>

#include "ui/charts/plane.h"
#include "ui/draw/sample_picture.h"
#include "ui/draw/theme.h"

namespace rondo::ui {

BoundaryView::BoundaryView(const RunStore& store, ClassNames& names, QWidget* parent)
    : QWidget(parent), store_(store), names_(names) {
    setAttribute(Qt::WA_OpaquePaintEvent);
    setAccessibleName(tr("Training data and decision boundary"));
    makePictures();
    connect(&store_, &RunStore::changed, this, &BoundaryView::onChanged);
    connect(&names_, &ClassNames::changed, this, qOverload<>(&QWidget::update));
}

void BoundaryView::setTheme(const Theme& theme) {
    theme_ = theme;
    makePictures();
    update();
}

void BoundaryView::onChanged(const RunStore::Changes& changes) {
    if (!changes.reset && !changes.has<DecisionBoundary, DataPreview>()) return;
    if (store_.preview()) names_.follow(store_);
    makePictures();
    update();
}

void BoundaryView::makePictures() {
    plane_ = planeImage(store_, theme_);
    sheet_ = {};
    if (const auto& preview = store_.preview(); preview && preview->width > 0 && preview->height > 0) {
        const PixelLayout layout = layoutOf(preview->width, preview->height, preview->pixels.size(),
                                            preview->labels.size(), store_.spec().data);
        const int count = static_cast<int>(
            std::min<std::size_t>({preview->labels.size(), preview->pixels.size() / layout.bytes(), 400}));
        if (count == 0) return;
        sheet_ = QImage(layout.width * count, layout.height, QImage::Format_RGB32);
        QPainter painter(&sheet_);
        for (int i = 0; i < count; ++i)
            painter.drawImage(
                i * layout.width, 0,
                samplePicture(std::span(preview->pixels)
                                  .subspan(static_cast<std::size_t>(i) * layout.bytes(), layout.bytes()),
                              layout, theme_));
    }
}

void BoundaryView::paintEvent(QPaintEvent*) {
    QPainter painter(this);
    painter.fillRect(rect(), theme_.panel);
    const auto& preview = store_.preview();
    const bool images = preview && preview->width > 0;
    painter.setFont(titleFont(theme_));
    painter.setPen(theme_.text);
    const QRect top(10, 0, width() - 18, theme_.fontPixels + 11);
    const QString title = images                         ? tr("Training images")
                          : preview || store_.boundary() ? tr("Decision boundary")
                                                         : tr("Data");
    painter.drawText(top, Qt::AlignVCenter, title);
    if (!preview && !store_.boundary()) {
        painter.setFont(bodyFont(theme_));
        painter.setPen(theme_.mutedText);
        painter.drawText(rect().adjusted(10, top.height(), -10, 0), Qt::AlignCenter | Qt::TextWordWrap,
                         tr("Training data appears here: pictures, and points in a plane."));
        return;
    }
    const double titleWidth = QFontMetricsF(painter.font()).horizontalAdvance(title);
    painter.setFont(captionFont(theme_));
    painter.setPen(theme_.mutedText);
    const QString words = images              ? tr("with their labels")
                          : store_.boundary() ? tr("after step %1").arg(store_.boundary()->step)
                                              : tr("before training");
    if (QFontMetricsF(painter.font()).horizontalAdvance(words) + titleWidth + 20 < top.width()) {
        painter.drawText(top, Qt::AlignVCenter | Qt::AlignRight, words);
    }
    if (images) {
        paintSheet(painter);
    } else {
        paintPlane(painter);
    }
}

void BoundaryView::paintPlane(QPainter& painter) const {
    const double top = theme_.fontPixels + 13,
                 side = std::max(10.0, std::min(width() - 16.0, height() - top - 8));
    const QRectF area((width() - side) / 2, top, side, side);
    ui::paintPlane(painter, area, plane_, store_, theme_);
}

void BoundaryView::paintSheet(QPainter& painter) const {
    if (sheet_.isNull()) return;
    const auto& preview = *store_.preview();
    const int count = sheet_.width() / preview.width;
    painter.setFont(captionFont(theme_));
    const double caption = QFontMetricsF(painter.font()).height(), gap = 6;
    const QFontMetricsF letters(painter.font());
    double widest = 0;
    for (int i = 0; i < count; ++i)
        widest = std::max(widest,
                          letters.horizontalAdvance(names_.of(preview.labels[static_cast<std::size_t>(i)])));
    const double narrow = std::clamp(widest, 34.0, 5.0 * theme_.fontPixels);
    const QRectF area = QRectF(rect()).adjusted(10, theme_.fontPixels + 13, -10, -8);
    // The largest tiles with which most samples are visible, but not too small to read.
    const double aspect = static_cast<double>(preview.height) / preview.width;
    int columns = 1;
    double tile = 0;
    for (columns = 1; columns <= 40; ++columns) {
        tile = (area.width() - gap * (columns - 1)) / columns;
        const int rows = static_cast<int>((area.height() + gap) / (tile * aspect + caption + gap));
        if ((area.width() - gap * columns) / (columns + 1) < narrow || rows * columns >= std::min(count, 40))
            break;
    }
    painter.setRenderHint(QPainter::SmoothPixmapTransform);
    for (int i = 0; i < count; ++i) {
        const QRectF box(area.left() + (i % columns) * (tile + gap),
                         area.top() + (i / columns) * (tile * aspect + caption + gap), tile, tile * aspect);
        if (box.bottom() + caption > area.bottom() + 1) break;
        painter.drawImage(box, sheet_, QRectF(i * preview.width, 0, preview.width, preview.height));
        painter.setPen(QPen(theme_.border, 1));
        painter.drawRect(box);
        painter.setPen(theme_.text);
        painter.drawText(QRectF(box.left(), box.bottom(), box.width(), caption), Qt::AlignCenter,
                         letters.elidedText(names_.of(preview.labels[static_cast<std::size_t>(i)]),
                                            Qt::ElideRight, box.width()));
    }
}

}  // namespace rondo::ui
