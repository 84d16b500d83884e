#include "app/desktop/lesson_processes.h"

#include <unistd.h>

#include <QCoreApplication>
#include <QFile>
#include <QProcess>
#include <QTimer>
#include <algorithm>
#include <list>
#include <stdexcept>

#include "engine/base/platform/process.h"

namespace rondo::desktop {

namespace {

class LessonProcess {
  public:
    LessonProcess(const ui::CourseSite& site, std::size_t lesson, const QString& scratch)
        : lesson_(lesson),
          source_(site.lessons()[lesson].source),
          file_(QStringLiteral("%1/%2.html").arg(scratch).arg(lesson)) {
        QStringList arguments{"--export-course", file_.fileName(), "--draw-lesson", QString::number(lesson)};
        for (const ui::CourseSite::Entry& entry : site.lessons()) arguments << "--lesson=" + entry.source;
        QProcessEnvironment environment = QProcessEnvironment::systemEnvironment();
        environment.insert(QStringLiteral("TMPDIR"), scratch);
        process_.setProcessEnvironment(environment);
        process_.setChildProcessModifier([parent = ::getpid()] {
            if (!platform::exitWithParent(parent)) ::_exit(1);
        });
        process_.start(QCoreApplication::applicationFilePath(), arguments);
    }
    ~LessonProcess() {
        process_.terminate();
        process_.waitForFinished();
    }

    std::size_t lesson() const { return lesson_; }
    bool hasEnded() const { return process_.state() == QProcess::NotRunning; }
    /// Since the previous call. The process prints a line for each.
    qsizetype pagesBegun() { return process_.readAllStandardOutput().count('\n'); }

    QByteArray result() {
        const bool succeeded = process_.exitStatus() == QProcess::NormalExit && process_.exitCode() == 0;
        if (succeeded && file_.open(QIODevice::ReadOnly)) return file_.readAll();
        const QByteArray said = process_.readAllStandardError().trimmed();
        if (!said.isEmpty()) throw std::runtime_error(said.toStdString());
        throw std::runtime_error(source_.toStdString() + ": the process that draws this lesson failed (" +
                                 process_.errorString().toStdString() + ')');
    }

  private:
    const std::size_t lesson_;
    const QString source_;
    QFile file_;
    QProcess process_;
};

}  // namespace

std::vector<QByteArray> drawLessons(const ui::CourseSite& site, const QString& scratch,
                                    const std::function<void()>& checkCancelled,
                                    const std::function<void(const QString&)>& onPage) {
    const std::vector<ui::CourseSite::Entry>& lessons = site.lessons();
    std::vector<QByteArray> files(lessons.size());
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
