#pragma once

#include <QStringList>
#include <functional>
#include <vector>

#include "ui/html/lesson_recorder.h"

namespace rondo::ui {

/// Lessons as web pages: index.html and a file for each. A lecture also gets a PDF. Thread: GUI only.
class CourseSite {
  public:
    struct Entry {
        QString source, page;  ///< its Markdown file, and the name of its HTML file
        Lesson lesson;
        int atOnce = 1;  ///< how many lessons may make their runs while this one does, itself included

        QString title() const { return QString::fromStdString(lesson.title); }
        QString link() const;
        QString slides() const { return page.chopped(5) + QStringLiteral(".pdf"); }
    };
    struct Files {
        QByteArray html, pdf;  ///< the PDF may be empty
    };

    /// Without files, it has the built-in course. Throws BadInput.
    CourseSite(QStringList files, QString resources);
    const std::vector<Entry>& lessons() const { return lessons_; }

    /// Of what write() puts into the folder.
    QStringList fileNames() const;
    /// Creates the folder. Throws BadInput if write() would fail, or replace a file that Rondo has not
    /// exported.
    void prepareFolder(const QString& folder) const;
    /// Makes a lesson's runs, unless it keeps them, and returns its files. Throws with the line of the page
    /// that failed.
    Files draw(std::size_t lesson, const LessonRecorder::Parts& parts,
               const std::function<void()>& onPage) const;
    /// `files` are the results of draw(), in the order of the lessons.
    void write(const QString& folder, const std::vector<Files>& files) const;

  private:
    QString resources_;
    std::vector<Entry> lessons_;
};

}  // namespace rondo::ui
