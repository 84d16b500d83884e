#include "ui/html/course_site.h"

#include <QDir>
#include <QJsonDocument>
#include <QRegularExpression>
#include <QUrl>
#include <algorithm>
#include <stdexcept>

#include "engine/base/atomic_file.h"
#include "engine/base/text.h"
#include "engine/base/text_file.h"
#include "engine/lessons/answers/answers_file.h"
#include "engine/lessons/lesson_settings.h"
#include "engine/studies/runs_at_once.h"
#include "ui/html/lesson_page.h"
#include "ui/html/lesson_slides.h"
#include "ui/html/packed_page.h"
#include "ui/kit/save_file.h"
#include "ui/pages/course/player/lesson_list.h"
#include "ui/pages/home/card_contents.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

const QString kCourseIndex = QStringLiteral("index.html");

using SiteLesson = CourseSite::Entry;

int lessonsAtOnce(const Lesson& lesson, const std::string& presets) {
    std::vector<RunSpec> specs;
    for (const LessonRun& run : lesson.runs)
        if (const auto settings = experimentOf(run, presets);
            settings && !settings->cluster() && run.page != kNone)
            specs.push_back(settings->run().spec());
    return runsAtOnce(specs);
}

SiteLesson readSiteLesson(const QString& file, const QString& resources) {
    const std::string presets = resources.toStdString() + "/runs";
    Lesson lesson = valueOrThrow(readLesson(file.toStdString(), presets));
    for (const LessonPage& page : lesson.pages)
        if (controlPositions(page) > kMaxControlPositions)
            throw BadInput(
                Problem{file.toStdString() + ", line " + std::to_string(page.controls.front().line),
                        "the controls of this page have " + counted(controlPositions(page), "combination") +
                            ", but a web page can have " + std::to_string(kMaxControlPositions) +
                            "; remove some values"});
    QString name = fileNameFor(QString::fromStdString(lesson.name));
    if (name.isEmpty() || name == u"index") name.prepend(QStringLiteral("lesson"));
    const int atOnce = lessonsAtOnce(lesson, presets);
    return {file, name + QStringLiteral(".html"), std::move(lesson), atOnce};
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

/// Qt writes the creator near the start of a PDF, in UTF-16.
bool isExportedPdf(const QString& file) {
    using namespace std::string_view_literals;
    constexpr std::string_view kCreator = "/Creator (\xFE\xFF\0R\0o\0n\0d\0o)"sv;
    const auto beginning = beginningOf(file.toStdString(), 4096);
    return beginning && beginning->contains(kCreator);
}

void checkSiteFolder(const QDir& folder, const QStringList& names) {
    if (!folder.mkpath(QStringLiteral(".")))
        throw BadInput(Problem{folder.path().toStdString(), "this folder cannot be created"});
    for (const QString& name : names) {
        const QString file = folder.filePath(name);
        if (QFileInfo::exists(file) && !(name.endsWith(u".pdf") ? isExportedPdf(file) : isExportedPage(file)))
            throw BadInput(Problem{file.toStdString(),
                                   "Rondo did not write this file; move it, or choose another folder"});
        if (const auto why = AtomicFile::whyUnwritable(file.toStdString()))
            throw BadInput(Problem{file.toStdString(), *why});
    }
}

/// Lectures are exported week by week, so their place in one export says nothing.
bool isNumbered(const Lesson& lesson) {
    return !lesson.group.empty();
}

QByteArray lessonCardHtml(const SiteLesson& one, int number, const QString& resources) {
    QByteArray html = "<a class=\"card\" href=\"" + htmlText(one.link()) + "\">";
    if (const auto subject = subjectOfLesson(one.source, resources))
        html += "<img alt=\"\" src=\"data:image/svg+xml;base64," +
                thumbnailSvg(*subject, Theme::light()).toBase64() + "\">";
    const Lesson& lesson = one.lesson;
    QString place = isNumbered(lesson) ? tr("Lesson %1").arg(number) : tr("Lecture");
    if (lesson.minutes > 0) place = tr("%1 · %2 min").arg(place).arg(lesson.minutes);
    const QString aim = lesson.learn.empty() ? QString::fromStdString(counted(lesson.pages.size(), "page"))
                                             : tr("Learn %1.").arg(QString::fromStdString(lesson.learn));
    return html + "<span class=\"muted\">" + htmlText(place) + "</span><h2>" + htmlText(one.title()) +
           "</h2><p class=\"muted\">" + htmlText(aim) + "</p></a>\n";
}

/// Earlier exports into this folder keep their cards, as long as their pages are there.
QByteArray courseIndexPage(const std::vector<SiteLesson>& lessons, const QString& resources,
                           const QDir& folder) {
    static const QRegularExpression kCard(QStringLiteral(R"re(<a class="card" href="([^"/]+)">.*</a>\n)re"));
    std::vector<std::pair<QString, QByteArray>> cards;  // with their links
    QFile earlier(folder.filePath(kCourseIndex));
    const QString html = earlier.open(QIODevice::ReadOnly) ? QString::fromUtf8(earlier.readAll()) : QString();
    for (const QRegularExpressionMatch& card : kCard.globalMatch(html))
        if (isExportedPage(folder.filePath(QUrl::fromPercentEncoding(card.captured(1).toLatin1()))))
            cards.emplace_back(card.captured(1), card.captured().toUtf8());
    const auto isExportedNow = [&](const auto& card) {
        return std::ranges::contains(lessons, card.first, &SiteLesson::link);
    };
    const auto place = std::ranges::find_if(cards, isExportedNow) - cards.begin();
    std::erase_if(cards, isExportedNow);
    for (int number = 0; const SiteLesson& one : lessons) {
        cards.emplace(cards.begin() + place + number, one.link(), lessonCardHtml(one, number + 1, resources));
        ++number;
    }
    QByteArray all;
    for (const auto& [link, card] : cards) all += card;
    return exportedPage(resources, "index.html", tr("Distributed machine learning"), {{"LESSONS", all}});
}

QJsonObject placeInCourse(const std::vector<SiteLesson>& lessons, std::size_t index,
                          const QString& resources) {
    const SiteLesson& one = lessons[index];
    const AnswersFile blank =
        blankAnswers(one.lesson, isBuiltInLesson(one.source.toStdString(), resources.toStdString()));
    QJsonObject data{
        {"number", isNumbered(one.lesson) ? static_cast<int>(index) + 1 : 0},
        {"blankAnswers", QJsonDocument::fromJson(QByteArray::fromStdString(answersText(blank))).object()}};
    if (index + 1 < lessons.size())
        data["next"] =
            QJsonObject{{"title", lessons[index + 1].title()}, {"link", lessons[index + 1].link()}};
    return data;
}

}  // namespace

QString CourseSite::Entry::link() const {
    return QString::fromLatin1(QUrl::toPercentEncoding(page));
}

CourseSite::CourseSite(QStringList files, QString resources) : resources_(std::move(resources)) {
    if (files.isEmpty())
        for (const LessonEntry& lesson : findLessons(resources_ + QStringLiteral("/lessons")))
            files << lesson.file;
    lessons_ = readSiteLessons(files, resources_);
}

void CourseSite::prepareFolder(const QString& folder) const {
    checkSiteFolder(QDir(folder), fileNames());
}

QStringList CourseSite::fileNames() const {
    QStringList names{kCourseIndex};
    for (const Entry& one : lessons_) {
        names << one.page;
        if (one.lesson.isLecture()) names << one.slides();
    }
    return names;
}

CourseSite::Files CourseSite::draw(std::size_t lesson, const LessonRecorder::Parts& parts,
                                   const std::function<void()>& onPage) const {
    const Glossary glossary = valueOrThrow(Glossary::read(resources_.toStdString() + "/glossary.md"));
    const Entry& one = lessons_.at(lesson);
    int line = 1;
    const auto beginPage = [&](int page) {
        line = one.lesson.pages[static_cast<std::size_t>(page)].line;
        onPage();
    };
    try {
        LessonRecorder recorder(parts, one.lesson);
        const PageContents contents =
            packedLesson(recorder, glossary, placeInCourse(lessons_, lesson, resources_), beginPage);
        return {exportedPage(resources_, "lesson.html", one.title(), contents.parts()),
                one.lesson.isLecture() ? lessonSlides(recorder, glossary) : QByteArray()};
    } catch (const std::runtime_error& error) {
        throw std::runtime_error(one.source.toStdString() + ", line " + std::to_string(line) + ": " +
                                 error.what());
    }
}

void CourseSite::write(const QString& folder, const std::vector<Files>& files) const {
    const auto save = [&](const QString& name, const QByteArray& html) {
        if (const QString problem = saveFile(QDir(folder).filePath(name), html); !problem.isEmpty())
            throw std::runtime_error(problem.toStdString());
    };
    const QByteArray index = courseIndexPage(lessons_, resources_, QDir(folder));
    for (std::size_t lesson = 0; lesson < lessons_.size(); ++lesson) {
        save(lessons_[lesson].page, files[lesson].html);
        if (!files[lesson].pdf.isEmpty()) save(lessons_[lesson].slides(), files[lesson].pdf);
    }
    save(kCourseIndex, index);
}

}  // namespace rondo::ui
