#pragma once

#include <QAbstractButton>
#include <functional>
#include <optional>

#include "ui/kit/themed.h"
#include "ui/kit/thumbnail.h"

namespace rondo::ui {

/// An example, lesson or glossary entry to choose. Its text wraps and is never elided, so its height depends
/// on its width. text() is the title.
class Card final : public Themed<QAbstractButton> {
    Q_OBJECT
  public:
    /// The row above the title of a lesson or exercise.
    struct LessonRow {
        int number = 0;
        bool finished = false;
        double progress = 0;  ///< the fraction of its pages that the user has passed
        QString note = {};    ///< its duration or progress
        QString action = {};  ///< "Start" or "Continue", for the lesson to take next
        bool isExercise = false;
    };
    struct Content {
        QString title, subtitle;
        /// Called once, when the card is first painted. A card without it has no thumbnail.
        std::function<std::optional<ThumbnailSubject>()> thumbnail = {};
        std::optional<LessonRow> lesson = {};
    };

    Card(Content content, QWidget* parent);
    const Content& content() const { return content_; }
    void setContent(Content content);
    int heightForWidth(int width) const override;

  protected:
    void paintEvent(QPaintEvent* event) override;
    void keyPressEvent(QKeyEvent* event) override;

  private:
    struct Areas {
        QRectF thumbnail, lesson, title, subtitle;
    };
    Areas areasFor(int width) const;
    void paintPicture(QPainter& painter, const QRectF& area);
    void paintNumber(QPainter& painter, const QRectF& circle) const;
    void paintLessonRow(QPainter& painter, const QRectF& row) const;

    Content content_;
    std::optional<ThumbnailSubject> subject_;
    bool subjectRead_ = false;
};

}  // namespace rondo::ui
