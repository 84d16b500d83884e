#pragma once

#include <QSize>
#include <QStringList>
#include <optional>
#include <string>

#include "ui/html/run_page.h"
#include "ui/run/sources/join_process.h"

namespace rondo::desktop {

/// What the command line asks for.
struct Request {
    QString file;         ///< settings or a recording, already checked; empty: the one of last time
    QStringList lessons;  ///< their files; only --export-course takes several
    bool start = false;
    QString screenshots;  ///< folder; empty: none
    double after = 10;    ///< seconds
    QString theme;        ///< empty: the one of last time
    QSize size;           ///< invalid: the one of last time
    bool startupTime = false, onlyTryDisplay = false;
    bool inBrowser = false;
    std::optional<int> port;                   ///< of the browser's page
    std::optional<ui::JoinPlace> join, watch;  ///< the class of another computer
    QString html, animation, course;           ///< the file or folder to export, instead of opening a window
    ui::RunPageOptions runPage;
    /// In a process that an export has started, the index of its lesson. `course` is then a file.
    std::optional<std::size_t> onlyLesson;

    bool exports() const { return !html.isEmpty() || !animation.isEmpty() || !course.isEmpty(); }
};

/// The request, or the exit code to leave with: 0 after --help, 2 for arguments that can't be used; the
/// reason is on standard error then.
struct Parsed {
    std::optional<Request> request;
    int exitCode = 0;
};
/// `resources`: the folder of presets, for an error message that names them. Overwrites a code among the
/// arguments, since other users of the computer can read those.
Parsed parseCommandLine(int argc, char** argv, const QString& resources);

}  // namespace rondo::desktop
