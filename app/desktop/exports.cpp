#include "app/desktop/exports.h"

#include <unistd.h>

#include <QDir>
#include <QTemporaryDir>
#include <csignal>
#include <iostream>

#include "app/desktop/lesson_processes.h"
#include "engine/base/output_check.h"
#include "engine/base/platform/process.h"
#include "engine/base/scope_exit.h"
#include "engine/base/terminal.h"
#include "engine/base/text.h"
#include "ui/html/course_site.h"
#include "ui/html/run_slides.h"
#include "ui/kit/save_file.h"

namespace rondo::desktop {

namespace {

volatile std::sig_atomic_t exportInterrupted = 0;

QByteArray animationOf(const Request& request, const QString& resources) {
    const ui::RunSlides slides = ui::runSlides(
        request.file, request.runPage, request.animation.endsWith(u".gif", Qt::CaseInsensitive), resources);
    if (!slides.warning.isEmpty()) std::cerr << slides.warning.toStdString() << '\n';
    return slides.bytes;
}

void exportRecording(const Request& request, const QString& resources) {
    const bool isPage = !request.html.isEmpty();
    const QString& file = isPage ? request.html : request.animation;
    const std::array outputs{OutputFile{isPage ? "--export-html" : "--export-animation", file.toStdString()}};
    const InputFile inputs[]{{"the recording", request.file.toStdString()}};
    if (Problems problems = checkOutputs(outputs, inputs); !problems.empty())
        throw BadInput(std::move(problems));
    const QString problem = ui::saveFile(file, isPage ? ui::runPage(request.file, request.runPage, resources)
                                                      : animationOf(request, resources));
    if (!problem.isEmpty()) throw std::runtime_error(problem.toStdString());
    std::cerr << "Wrote " << file.toStdString() << ".\n";
}

/// A terminal gets one line that changes. The window reads these lines from standard output.
void showCourseProgress(int page, int pages, const QString& lesson) {
    const std::string line =
        "Page " + std::to_string(page) + " of " + std::to_string(pages) + ": " + lesson.toStdString();
    if (::isatty(STDERR_FILENO) != 0) return showStatusLine(line);
    std::cout << line << std::endl;
}

void exportCoursePages(const Request& request, const QString& resources) {
    const ui::CourseSite site(request.lessons, resources);
    const auto scratch =
        std::make_shared<QTemporaryDir>(QDir::temp().filePath(QStringLiteral("rondo-course-XXXXXX")));
    if (!scratch->isValid())
        throw std::runtime_error(QDir::tempPath().toStdString() + ": " +
                                 scratch->errorString().toStdString());
    for (const int number : {SIGINT, SIGTERM}) std::signal(number, [](int) { exportInterrupted = 1; });
    const auto checkCancelled = [] {
        if (exportInterrupted != 0) throw std::runtime_error("interrupted");
    };
    if (request.onlyLesson) {
        // If the export has been killed already, the first line has no reader.
        platform::exitWithParent(::getppid());
        const auto onPage = [] {
            if (!(std::cout << std::endl)) throw std::runtime_error("the export has ended");
        };
        const auto [html, pdf] = site.draw(
            *request.onlyLesson,
            {ui::EngineProcess::besideThisProgram(), resources, scratch->path(), checkCancelled}, onPage);
        for (const QString& problem :
             {ui::saveFile(request.course, html), ui::saveFile(request.course + kSlidesEnding, pdf)})
            if (!problem.isEmpty()) throw std::runtime_error(problem.toStdString());
        return;
    }
    site.prepareFolder(request.course);
    {
        const ScopeExit clearProgress([] {
            if (::isatty(STDERR_FILENO) != 0) showStatusLine({});
        });
        int pages = 0, begun = 0;
        for (const ui::CourseSite::Entry& entry : site.lessons())
            pages += static_cast<int>(entry.lesson.pages.size());
        const auto onPage = [&](const QString& lesson) { showCourseProgress(++begun, pages, lesson); };
        site.write(request.course, drawLessons(site, scratch, checkCancelled, onPage));
    }
    std::cout << "Wrote " << counted(site.lessons().size(), "lesson") << ". Open "
              << QDir(request.course).filePath(QStringLiteral("index.html")).toStdString()
              << " in a browser.\n";
    for (const ui::CourseSite::Entry& entry : site.lessons())
        if (entry.lesson.isLecture())
            std::cout << "The slides are in " << QDir(request.course).filePath(entry.slides()).toStdString()
                      << ".\n";
}

}  // namespace

int exportPages(const Request& request, const QString& resources) {
    // Qt warns about what its offscreen display lacks, which does not concern the pages.
    qInstallMessageHandler([](QtMsgType type, const QMessageLogContext&, const QString& text) {
        if (type != QtWarningMsg) std::cerr << text.toStdString() << '\n';
    });
    try {
        request.course.isEmpty() ? exportRecording(request, resources)
                                 : exportCoursePages(request, resources);
        return finishStandardOutput("rondo", 0);
    } catch (const BadInput& bad) {
        std::cerr << bad.what() << '\n';
        return 2;
    } catch (const std::exception& error) {
        std::cerr << (exportInterrupted != 0 ? "The export was cancelled, and no page was written."
                                             : error.what())
                  << '\n';
        return 1;
    }
}

}  // namespace rondo::desktop
