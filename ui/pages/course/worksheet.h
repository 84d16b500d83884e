#pragma once

#include <QDate>
#include <QImage>
#include <QString>
#include <functional>
#include <vector>

#include "engine/lessons/lesson.h"
#include "ui/pages/course/player/lesson_progress.h"

namespace rondo::ui {

class LessonResults;
class StageView;

/// What a student hands in after a lesson. All texts are plain text. worksheet_files.h writes it.
struct Worksheet {
    struct Item {
        enum class Kind {
            Heading,
            Question,
            Value,  ///< `label` and `text`: "Theory" and "2.5×"
            Text,
            Explanation,  ///< the student's own words; if there are none, lines to write on
            Picture,      ///< `label` is its file name, and `text` its caption
            Takeaway
        };
        Kind kind = Kind::Text;
        QString text, label = {};
        QImage picture = {};
    };
    QString title;
    QString student;  ///< empty for a line to write on
    QDate date;
    std::vector<Item> items;
};

struct WorksheetSource {
    const Lesson& lesson;
    const LessonProgress& progress;
    LessonResults& results;
    /// The folder of the lesson's runs, which for a converted lesson may have pictures of them. It may be
    /// empty.
    QString folder = {};
    /// Makes the views that makeStageView() doesn't know. It may be empty, or return null.
    std::function<StageView*(const LessonView&)> makeView = {};
};

/// The pages that the student has reached: questions with predictions and results, the class's votes, each
/// distinct picture once, explanations and takeaways. It waits for the recordings that the pictures need,
/// with an event loop that takes no user input. Thread: GUI only.
Worksheet worksheetOf(const WorksheetSource& source, QDate date);

}  // namespace rondo::ui
