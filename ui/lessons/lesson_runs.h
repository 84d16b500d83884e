#pragma once

#include <QImage>
#include <QString>
#include <boost/json/value.hpp>
#include <map>
#include <vector>

#include "engine/lessons/lesson.h"

namespace rondo::ui {

/// The page whose settings hold on `page`: the last one up to it that opens some, else the first.
int setupPageOf(const Lesson& lesson, int page);
/// The page, from `page` on, that asks for a run of these settings; kNone if none does.
int runPageOf(const Lesson& lesson, int page);

/// Reports and pictures of the runs of a lesson. They lie in a folder, since later pages and the worksheet
/// need them after a restart. Functions that write return why they couldn't, else nothing.
class LessonRuns {
  public:
    LessonRuns() = default;
    /// Reads what is there. `folder` empty: nothing is stored.
    LessonRuns(QString folder, int pages);
    /// `report`: JSON; `picture`: PNG.
    QString add(int page, const QByteArray& report, const QByteArray& picture);
    QString store() const;  ///< all of them once more, after a copy was cleared
    void clear();

    /// For figures (engine/lessons/figure.h): the latest report of each setup up to `page`, null where its
    /// run was skipped.
    std::vector<boost::json::value> reports(const Lesson& lesson, int page) const;
    std::map<int, QImage> pictures() const;  ///< by page

  private:
    struct Run {
        QByteArray report, picture;
    };
    QString fileOf(int page, const char* suffix) const;
    QString store(int page) const;

    QString folder_;
    std::map<int, Run> runs_;  ///< by the page on which each began
};

}  // namespace rondo::ui
