#include "app/desktop/lesson_processes.h"

#include <QCoreApplication>
#include <QFile>
#include <QTimer>
#include <algorithm>
#include <csignal>
#include <list>
#include <optional>
#include <stdexcept>
#include <utility>

#include "ui/kit/child_process.h"

namespace rondo::desktop {

namespace {

class LessonProcess {
  public:
    LessonProcess(const ui::CourseSite& site, std::size_t lesson,
                  const std::shared_ptr<QTemporaryDir>& scratch)
        : lesson_(lesson),
          source_(site.lessons()[lesson].source),
          file_(scratch->filePath(QStringLiteral("%1.html").arg(lesson))) {
        QStringList arguments{"--export-course", file_.fileName(), "--draw-lesson", QString::number(lesson)};
        for (const ui::CourseSite::Entry& entry : site.lessons()) arguments << "--lesson=" + entry.source;
        QObject::connect(&process_, &ui::ChildProcess::outputReceived,
                         [this](const QByteArray& lines) { pages_ += lines.count('\n'); });
        QObject::connect(&process_, &ui::ChildProcess::finished,
                         [this](const ui::ChildProcess::Exit& exit) { exit_ = exit; });
        process_.start(QCoreApplication::applicationFilePath(), arguments, scratch);
    }
    /// The process gets time to stop its run, which writes into the scratch folder.
    ~LessonProcess() {
        if (process_.pid() > 0) ::kill(static_cast<pid_t>(process_.pid()), SIGTERM);
    }

    std::size_t lesson() const { return lesson_; }
    bool hasEnded() const { return exit_.has_value(); }
    /// Since the previous call. The process prints a line for each.
    qsizetype pagesBegun() { return std::exchange(pages_, 0); }

    ui::CourseSite::Files result() {
        QFile slides(file_.fileName() + kSlidesEnding);
        if (exit_->succeeded() && file_.open(QIODevice::ReadOnly) && slides.open(QIODevice::ReadOnly))
            return {file_.readAll(), slides.readAll()};
        if (exit_->kind == ui::ChildProcess::Exit::Kind::Exited && !process_.lastErrorLine().isEmpty())
            throw std::runtime_error(process_.errorOutput().trimmed().toStdString());
        throw std::runtime_error(source_.toStdString() + ": the process that draws this lesson failed (" +
                                 exit_->description.toStdString() + ')');
    }

  private:
    const std::size_t lesson_;
    const QString source_;
    QFile file_;
    qsizetype pages_ = 0;
    std::optional<ui::ChildProcess::Exit> exit_;
    ui::ChildProcess process_{nullptr, std::chrono::seconds(30)};
};

}  // namespace

std::vector<ui::CourseSite::Files> drawLessons(const ui::CourseSite& site,
                                               const std::shared_ptr<QTemporaryDir>& scratch,
                                               const std::function<void()>& checkCancelled,
                                               const std::function<void(const QString&)>& onPage) {
    const std::vector<ui::CourseSite::Entry>& lessons = site.lessons();
    std::vector<ui::CourseSite::Files> files(lessons.size());
    std::list<LessonProcess> running;
    const auto allowsAnother = [&](std::size_t lesson) {
        return std::ssize(running) < lessons[lesson].atOnce;
    };
    QTimer tick;
    tick.start(50);
    for (std::size_t next = 0; next < lessons.size() || !running.empty();) {
        while (next < lessons.size() && allowsAnother(next) &&
               std::all_of(running.begin(), running.end(),
                           [&](const LessonProcess& other) { return allowsAnother(other.lesson()); }))
            running.emplace_back(site, next++, scratch);
        QCoreApplication::processEvents(QEventLoop::WaitForMoreEvents);
        checkCancelled();
        for (auto process = running.begin(); process != running.end();) {
            for (qsizetype pages = process->pagesBegun(); pages > 0; --pages)
                onPage(lessons[running.front().lesson()].title());
            const bool hasEnded = process->hasEnded();
            if (hasEnded) files[process->lesson()] = process->result();
            process = hasEnded ? running.erase(process) : std::next(process);
        }
    }
    return files;
}

}  // namespace rondo::desktop
