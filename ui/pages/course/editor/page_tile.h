#pragma once

#include <QAbstractButton>
#include <variant>

#include "ui/kit/themed.h"
#include "ui/kit/thumbnail.h"
#include "ui/pages/course/pictures/picture_file.h"

namespace rondo::ui {

/// A page's title beside a small picture, or beside a sign such as a question mark.
class PageTile final : public Themed<QAbstractButton> {
  public:
    using Sketch = std::variant<QString, ThumbnailSubject, PictureFile>;
    PageTile(Sketch sketch, QWidget* parent);
    void setTitle(const QString& title);
    int heightForWidth(int width) const override;
    QSize sizeHint() const override { return {width(), heightForWidth(width())}; }

  private:
    void nextCheckState() override {}
    QRectF sketchBox(const QRectF& tile) const;
    QRectF titleBox(QRectF tile) const;
    void paintSketch(QPainter& painter, const QRectF& box) const;
    void paintEvent(QPaintEvent* event) override;

    const Sketch sketch_;
    QString title_;
};

}  // namespace rondo::ui
