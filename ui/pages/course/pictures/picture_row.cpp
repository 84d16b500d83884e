#include "ui/pages/course/pictures/picture_row.h"

#include <QPaintEngine>
#include <QPainter>
#include <cmath>

namespace rondo::ui {

PictureRow::PictureRow(const Lesson& lesson, const LessonPage& page, QWidget* parent) : Themed(parent) {
    setObjectName(QStringLiteral("pagePictures"));
    QStringList descriptions;
    for (const LessonPicture& picture : page.pictures)
        descriptions << pictures_.emplace_back(lesson, picture).description();
    descriptions.removeAll(QString());
    setAccessibleName(descriptions.isEmpty() ? QString::fromStdString(page.title) : descriptions.join(u'\n'));
}

void PictureRow::paintEvent(QPaintEvent* /*event*/) {
    constexpr int kMaxInOneRow = 3;
    constexpr double kPrintedPixelRatio = 2;
    QPainter painter(this);
    const bool prints = painter.paintEngine()->type() == QPaintEngine::Pdf;
    const int count = static_cast<int>(pictures_.size()), gap = theme().space(2);
    const int columns = count <= kMaxInOneRow ? count : static_cast<int>(std::ceil(std::sqrt(count)));
    const int rows = (count + columns - 1) / columns;
    const QSize cell((width() + gap) / columns, (height() + gap) / rows);
    for (int index = 0; const PictureFile& picture : pictures_) {
        const QRect box(index % columns * cell.width(), index / columns * cell.height(), cell.width() - gap,
                        cell.height() - gap);
        ++index;
        if (paintPictureFile(painter, box, picture, prints ? kPrintedPixelRatio : devicePixelRatioF()))
            continue;
        painter.setPen(theme().text);
        painter.setFont(bodyFont(theme()));
        painter.drawText(box, Qt::AlignCenter | Qt::TextWordWrap, picture.draw({1, 1}).problem);
    }
}

bool paintPictureFile(QPainter& painter, const QRect& box, const PictureFile& picture, double pixelRatio) {
    const PictureFile::Drawn drawn = picture.draw(box.size() * pixelRatio);
    if (drawn.image.isNull()) return false;
    QRectF place(QPointF(), QSizeF(drawn.image.size()) / pixelRatio);
    place.moveTopLeft(box.topLeft() + QPoint(static_cast<int>((box.width() - place.width()) / 2),
                                             static_cast<int>((box.height() - place.height()) / 2)));
    if (painter.paintEngine()->type() == QPaintEngine::Pdf) {
        // The image covers this, and a PDF viewer finds it in a search.
        constexpr int kHiddenTextPixels = 10;
        QFont font = painter.font();
        font.setPixelSize(kHiddenTextPixels);
        painter.setFont(font);
        painter.setPen(Qt::white);
        painter.drawText(place, Qt::TextWordWrap, drawn.text);
    }
    painter.drawImage(place, drawn.image);
    return true;
}

}  // namespace rondo::ui
