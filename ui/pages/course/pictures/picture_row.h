#pragma once

#include <QWidget>
#include <vector>

#include "ui/kit/themed.h"
#include "ui/pages/course/pictures/picture_file.h"

namespace rondo::ui {

/// The pictures of a page side by side, each as large as fits. One that cannot be shown says why.
class PictureRow final : public Themed<QWidget> {
  public:
    PictureRow(const Lesson& lesson, const LessonPage& page, QWidget* parent);

  private:
    void paintEvent(QPaintEvent* event) override;

    std::vector<PictureFile> pictures_;
};

/// Centres the picture in `box`. False if it cannot be shown.
bool paintPictureFile(QPainter& painter, const QRect& box, const PictureFile& picture, double pixelRatio);

}  // namespace rondo::ui
