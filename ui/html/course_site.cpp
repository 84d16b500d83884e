#include "ui/html/course_site.h"

#include <QDir>
#include <QJsonDocument>
#include <QUrl>
#include <algorithm>
#include <stdexcept>

#include "engine/base/atomic_file.h"
#include "engine/base/text.h"
#include "engine/lessons/answers/answers_file.h"
#include "ui/html/lesson_page.h"
#include "ui/html/packed_page.h"
#include "ui/kit/save_file.h"
#include "ui/pages/home/card_contents.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

const QString kCourseIndex = QStringLiteral("index.html");

struct SiteLesson {
    QString source, page;  ///< its Markdown file, and the name of its HTML file
    Lesson lesson;

    QString title() const { return QString::fromStdString(lesson.title); }
    QString link() const { return QString::fromLatin1(QUrl::toPercentEncoding(page)); }
};

SiteLesson readSiteLesson(const QString& file, const QString& resources) {
    Lesson lesson = valueOrThrow(readLesson(file.toStdString(), resources.toStdString() + "/runs"));
    for (const LessonPage& page : lesson.pages)
        if (controlPositions(page) > kMaxControlPositions)
            throw BadInput(
                Problem{file.toStdString() + ", line " + std::to_string(page.controls.front().line),
                        "the controls of this page have " + counted(controlPositions(page), "combination") +
                            ", but a web page can have " + std::to_string(kMaxControlPositions) +
                            "; remove some values"});
    QString name = fileNameFor(QString::fromStdString(lesson.name));
    if (name.isEmpty() || name == u"index") name.prepend(QStringLiteral("lesson"));
    return {file, name + QStringLiteral(".html"), std::move(lesson)};
}

std::vector<SiteLesson> readSiteLessons(const QStringList& files, const QString& resources) {
    std::vector<SiteLesson> lessons;
    for (const QString& file : files) {
        SiteLesson next = readSiteLesson(file, resources);
        if (const auto same = std::ranges::find(lessons, next.page, &SiteLesson::page); same != lessons.end())
            throw BadInput(Problem{file.toStdString(), "this lesson and " + same->source.toStdString() +
                                                           " would both be written to " +
                                                           next.page.toStdString() + "; rename one of them"});
        lessons.push_back(std::move(next));
    }
    return lessons;
}

void checkSiteFolder(const QDir& folder, const std::vector<SiteLesson>& lessons) {
    if (!folder.mkpath(QStringLiteral(".")))
        throw BadInput(Problem{folder.path().toStdString(), "this folder cannot be created"});
    QStringList names{kCourseIndex};
    for (const SiteLesson& one : lessons) names << one.page;
    for (const QString& name : names) {
        const QString file = folder.filePath(name);
        if (QFileInfo::exists(file) && !isExportedPage(file))
            throw BadInput(Problem{file.toStdString(),
                                   "Rondo did not write this file; move it, or choose another folder"});
        if (const auto why = AtomicFile::whyUnwritable(file.toStdString()))
            throw BadInput(Problem{file.toStdString(), *why});
    }
}

QByteArray lessonCardHtml(const SiteLesson& one, int number, const QString& resources) {
    QByteArray html = "<a class=\"card\" href=\"" + htmlText(one.link()) + "\">";
    if (const auto subject = subjectOfLesson(one.source, resources))
        html += "<img alt=\"\" src=\"data:image/svg+xml;base64," +
                thumbnailSvg(*subject, Theme::light()).toBase64() + "\">";
    return html + "<span class=\"muted\">" +
           htmlText(tr("Lesson %1 · %2 min").arg(number).arg(one.lesson.minutes)) + "</span><h2>" +
           htmlText(one.title()) + "</h2><p class=\"muted\">" +
           htmlText(tr("Learn %1.").arg(QString::fromStdString(one.lesson.learn))) + "</p></a>\n";
}

QByteArray courseIndexPage(const std::vector<SiteLesson>& lessons, const QString& resources) {
    QByteArray cards;
    int number = 0;
    for (const SiteLesson& one : lessons) cards += lessonCardHtml(one, ++number, resources);
    return exportedPage(resources, "index.html", tr("Distributed machine learning"), {{"LESSONS", cards}});
}

QJsonObject placeInCourse(const std::vector<SiteLesson>& lessons, std::size_t index,
                          const QString& resources) {
    const SiteLesson& one = lessons[index];
    const AnswersFile blank =
        blankAnswers(one.lesson, isBuiltInLesson(one.source.toStdString(), resources.toStdString()));
    QJsonObject data{
        {"number", static_cast<int>(index) + 1},
        {"blankAnswers", QJsonDocument::fromJson(QByteArray::fromStdString(answersText(blank))).object()}};
    if (index + 1 < lessons.size())
        data["next"] =
            QJsonObject{{"title", lessons[index + 1].title()}, {"link", lessons[index + 1].link()}};
    return data;
}

}  // namespace

void exportCourse(const QStringList& files, const QString& folder, const LessonRecorder::Parts& parts,
                  const CourseProgress& progress) {
    const std::vector<SiteLesson> lessons = readSiteLessons(files, parts.resources);
    const Glossary glossary = valueOrThrow(Glossary::read(parts.resources.toStdString() + "/glossary.md"));
    checkSiteFolder(QDir(folder), lessons);
    int pages = 0, drawn = 0;
    for (const SiteLesson& one : lessons) pages += static_cast<int>(one.lesson.pages.size());
    std::vector<std::pair<QString, QByteArray>> site;
    for (const SiteLesson& one : lessons) {
        int line = 1;
        const auto beginPage = [&](int page) {
            line = one.lesson.pages[static_cast<std::size_t>(page)].line;
            progress(++drawn, pages, one.title());
        };
        try {
            LessonRecorder recorder(parts, one.lesson);
            const QByteArray data = packedLesson(
                recorder, glossary, placeInCourse(lessons, site.size(), parts.resources), beginPage);
            site.emplace_back(one.page,
                              exportedPage(parts.resources, "lesson.html", one.title(), {{"DATA", data}}));
        } catch (const std::runtime_error& error) {
            throw std::runtime_error(one.source.toStdString() + ", line " + std::to_string(line) + ": " +
                                     error.what());
        }
    }
    site.emplace_back(kCourseIndex, courseIndexPage(lessons, parts.resources));
    for (const auto& [name, html] : site)
        if (const QString problem = saveFile(QDir(folder).filePath(name), html); !problem.isEmpty())
            throw std::runtime_error(problem.toStdString());
}

}  // namespace rondo::ui
