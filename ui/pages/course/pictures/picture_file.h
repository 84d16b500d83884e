#pragma once

#include <QImage>
#include <QString>

#include "engine/lessons/lecture/lecture.h"

namespace rondo::ui {

/// A picture or a slide of a lesson. It is read when it is drawn. Thread: GUI only.
class PictureFile {
  public:
    PictureFile(const Lesson& lesson, const LessonPicture& picture);

    struct Drawn {
        QImage image;          ///< on white; null if there is a problem
        QString text = {};     ///< of a PDF's page
        QString problem = {};  ///< a sentence
    };
    /// As large as fits into `room`. Recent results are cached.
    Drawn draw(QSize room) const;
    const QString& description() const { return description_; }

  private:
    Drawn drawSlide(QSize room) const;
    Drawn drawImage(QSize room) const;

    QString name_, description_, path_, problem_;
    int slide_;
};

bool isPdfFile(const QString& file);
bool isImageFile(const QString& file);
/// A page's title is its first line in its largest type. The problem is a sentence.
Result<SlideDeck> readSlideDeck(const QString& file);
/// A sentence; empty if the file is a picture that can be shown.
QString whyNoPicture(const QString& file);

}  // namespace rondo::ui
