#include <QApplication>
#include <QBuffer>
#include <QDir>
#include <QFile>
#include <QFontDatabase>
#include <QStandardPaths>
#include <QTimer>
#include <csignal>
#include <iostream>
#include <optional>
#include <stdexcept>

#include "app/desktop/browser_display.h"
#include "app/desktop/command_line.h"
#include "app/desktop/display.h"
#include "app/desktop/exports.h"
#include "engine/base/platform/process.h"
#include "engine/base/resources.h"
#include "engine/base/terminal.h"
#include "engine/base/version.h"
#include "ui/kit/plain_numbers.h"
#include "ui/kit/save_file.h"
#include "ui/window/browser_tab.h"
#include "ui/window/main_window.h"

namespace {

/// The portable archive brings its typeface (app/setup/bundle.py).
void loadBundledTypeface(const QString& resources) {
    for (const QFileInfo& file : QDir(resources + QStringLiteral("/fonts")).entryInfoList({"Inter-*.otf"}))
        QFontDatabase::addApplicationFont(file.filePath());
}

/// On a system without fontconfig's files, the archive also supplies those, and fonts to fall back on.
void configureFontsIfNeeded(const QString& resources) {
    const QString bundled = resources + QStringLiteral("/fonts/fonts.conf");
    if (qEnvironmentVariableIsEmpty("FONTCONFIG_FILE") && QFile::exists(bundled) &&
        !QFile::exists(QStringLiteral("/etc/fonts/fonts.conf")))
        qputenv("FONTCONFIG_FILE", QFile::encodeName(bundled));
}

bool takePicture(rondo::ui::MainWindow& window, const QString& folder, const QString& name) {
    const QString file = QDir(folder).filePath(name);
    QBuffer png;
    window.grab().save(&png, "PNG");
    const QString problem = rondo::ui::saveFile(file, png.data());
    if (problem.isEmpty()) return true;
    std::cerr << problem.toStdString() << '\n';
    return false;
}

void takePictures(rondo::ui::MainWindow& window, const rondo::desktop::Request& request) {
    if (!takePicture(window, request.screenshots, QStringLiteral("start.png"))) return QApplication::exit(1);
    const int milliseconds = static_cast<int>(request.after * 1000);
    QTimer::singleShot(milliseconds, Qt::PreciseTimer, &window, [&window, request] {
        const bool taken =
            takePicture(window, request.screenshots, QStringLiteral("after-%1s.png").arg(request.after));
        window.controller().stop();  // so that closing asks nothing
        window.close();
        QApplication::exit(taken ? 0 : 1);
    });
}

}  // namespace

int main(int argc, char** argv) {
    rondo::guardStandardStreams();
    std::signal(SIGXFSZ, SIG_IGN);  // saving beyond the file size limit then fails with a message
    const QString resources = QString::fromStdString(rondo::resourcesFolder());
    // Before Qt looks for a display: errors in the arguments need none.
    const rondo::desktop::Parsed parsed = rondo::desktop::parseCommandLine(argc, argv, resources);
    const std::optional<rondo::desktop::Request>& request = parsed.request;
    if (!request) return rondo::finishStandardOutput("rondo", parsed.exitCode);
    if (!request->screenshots.isEmpty() && !QDir().mkpath(request->screenshots)) {
        std::cerr << request->screenshots.toStdString() << ": the folder cannot be created\n";
        return 2;
    }

    const bool pictures = !request->screenshots.isEmpty();
    if (pictures) rondo::desktop::needNoDisplay();
    if (request->exports()) qputenv("QT_QPA_PLATFORM", "offscreen");  // the pages do not depend on a screen
    std::optional<rondo::desktop::BrowserDisplay> browser;
    try {
        if (request->inBrowser) browser.emplace(resources, request->port);
    } catch (const std::runtime_error& error) {
        std::cerr << error.what() << '\n';
        return 1;
    }
    configureFontsIfNeeded(resources);
    rondo::desktop::explainMissingDisplay(true);
    QApplication application(argc, argv);
    rondo::desktop::explainMissingDisplay(false);
    if (request->onlyTryDisplay) return 0;
    loadBundledTypeface(resources);
    rondo::ui::usePlainNumbers(application);
    QApplication::setOrganizationName(QStringLiteral("Rondo"));
    QApplication::setApplicationName(QStringLiteral("Rondo"));
    QApplication::setApplicationVersion(QString::fromStdString(rondo::programVersion()));
    QApplication::setDesktopFileName(QStringLiteral("rondo"));
    QApplication::setStyle(
        QStringLiteral("Fusion"));  // the same on every desktop; our themes set its colours
    if (request->exports()) return rondo::desktop::exportPages(*request, resources);

    const QString data = QStandardPaths::writableLocation(QStandardPaths::GenericDataLocation);
    rondo::ui::MainWindow window(
        {.engine = rondo::ui::EngineProcess::besideThisProgram(),
         .resources = resources,
         .recordings = data + QStringLiteral("/Rondo/recordings"),
         .sessionFile = {},
         .keeps = pictures ? rondo::ui::Session::Keeps::Nothing : rondo::ui::Session::Keeps::Everything});
    window.resize(1366, 768);
    window.restoreSession(request->file.isEmpty() && !request->start && !request->watch);
    if (!request->theme.isEmpty()) window.setTheme(rondo::ui::Theme::byName(request->theme));
    if (browser) {
        new rondo::ui::BrowserTab(window, browser->server());
    } else if (request->size.isValid()) {
        window.setWindowState(Qt::WindowNoState);
        window.resize(request->size);
    } else if (QGuiApplication::platformName() != QStringLiteral("offscreen")) {
        window.fitScreen();  // an offscreen display has no real size
    }
    const bool recording = !request->file.isEmpty() && rondo::ui::looksLikeRecording(request->file);
    if (!request->file.isEmpty()) window.openFirst(request->file, request->start);
    if (!request->lessons.isEmpty()) window.openLesson(request->lessons.front());
    // --screenshot starts a run after the first frame, so without a file start.png shows Home.
    const bool asked =
        !request->file.isEmpty() || (request->start && !pictures) || request->join || request->watch;
    if (!asked && !window.inLesson()) window.showPlace(rondo::ui::Place::Home);

    QObject::connect(&window, &rondo::ui::MainWindow::firstFramePainted, &window, [&] {
        if (request->startupTime)
            std::cerr << "first frame after " << rondo::platform::secondsSinceStart() << " s\n";
        if (browser) browser->printAddress();
        if (pictures) takePictures(window, *request);
        if (request->start && !recording) window.startUnattended();
        if (request->join) window.join(*request->join);
        if (request->watch) window.watch(*request->watch);
    });
    window.show();
    return QApplication::exec();
}
