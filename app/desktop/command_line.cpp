#include "app/desktop/command_line.h"

#include <CLI/CLI.hpp>
#include <QFileInfo>
#include <QRegularExpression>
#include <cstring>
#include <iostream>
#include <string_view>

#include "app/command_line/preset_lookup.h"
#include "app/command_line/self_description.h"
#include "app/command_line/typed_options.h"
#include "engine/base/join_code.h"
#include "engine/base/typed_input.h"
#include "engine/base/version.h"
#include "engine/data/sources/data_files.h"
#include "engine/lessons/lesson.h"
#include "engine/settings/quick_start.h"
#include "engine/settings/run_spec_json.h"
#include "engine/shared_cluster/jobs_examples.h"
#include "engine/shared_cluster/jobs_json.h"
#include "engine/shared_cluster/report/jobs_recording.h"
#include "engine/studies/study.h"
#include "ui/pages/course/player/lesson_list.h"
#include "ui/pages/lab/outside_lab.h"
#include "ui/pages/shared_cluster/cluster_files.h"
#include "ui/run/settings/presets.h"
#include "ui/run/sources/recordings.h"
#include "ui/views/curves/comparison_file.h"
#include "ui/window/settings_files.h"

namespace rondo::desktop {

namespace {

constexpr int kBadInput = 2;

std::string problemOfCluster(const std::string& file) {
    if (isJobsRecording(file)) {
        const auto jobs = readJobsRecording(file);
        return jobs ? std::string() : jobs.error();
    }
    // The window reports a table's problems itself, and offers to choose other columns.
    if (ui::isTableFile(QString::fromStdString(file))) return {};
    const auto json = loadJobsJson(file);
    if (!json) return json.error();
    auto spec = jobsSpecFrom(*json);
    const auto plan = spec ? planJobs(std::move(*spec)) : spec.problems();
    return plan ? std::string() : file + ": " + plan.error();
}

/// The file of the preset or the cluster example with this name, or else the argument itself.
std::string fileNamed(const std::string& argument, const QString& resources) {
    if (argument.empty() || QFileInfo::exists(QString::fromStdString(argument))) return argument;
    if (std::string preset = presetFileFor(argument); !preset.empty()) return preset;
    for (const JobsExample& example : jobsExamples(resources.toStdString()))
        if (sameName(example.name, argument)) return example.file;
    return argument;
}

/// Empty if the window can open the file.
std::string problemOf(const QString& file) {
    const QFileInfo info(file);
    if (!info.exists()) return file.toStdString() + ": no such file";
    if (!info.isReadable()) return file.toStdString() + ": the file cannot be read";
    if (ui::isScriptOrTrace(file)) return {};
    if (looksLikeReport(file.toStdString())) return {};
    if (ui::isClusterFile(file)) return problemOfCluster(file.toStdString());
    if (const auto forData = settingsForData(file.toStdString())) {
        const auto spec = runSpecFrom(*forData);
        if (spec && (!info.isDir() || factsOfFiles(spec->data))) return {};
        if (!spec) return spec.error();
    }
    if (info.isDir())
        return file.toStdString() +
               ": this folder is not a dataset; open settings, a recording, a comparison, or a folder with "
               "one subfolder of images per class";
    if (ui::looksLikeRecording(file)) return {};
    if (ui::looksLikeComparison(file) || file.endsWith('.' + ui::kComparisonSuffix)) {
        const auto runs = ui::readComparison(file);
        return runs ? std::string() : runs.error();
    }
    if (file.endsWith(QStringLiteral(".rondo"))) return file.toStdString() + ": this file is not a recording";
    const auto spec = loadRunSpec(file.toStdString());
    return spec ? std::string() : spec.error();
}

/// Other computers' addresses and what goes with them.
struct ClassArguments {
    std::string join, watch, code, name, fingerprint;
    bool plain = false;
};
struct Arguments {
    std::string file, screenshots, theme, size, html, animation, course;
    std::vector<std::string> lessons;
    ClassArguments otherClass;
};

/// The file of the lesson with this name, or its file; a problem lists those there are.
Result<QString> lessonNamed(const std::string& name, const QString& resources) {
    const QString typed = QString::fromStdString(name);
    if (const QFileInfo file(typed); file.exists() && !file.isDir()) {
        const auto lesson = readLesson(name, resources.toStdString() + "/runs");
        if (!lesson) return lesson.problems();
        return typed;
    }
    std::string text = "there is no such lesson; these are available:";
    for (const ui::LessonEntry& lesson : ui::findLessons(resources + QStringLiteral("/lessons"))) {
        if (sameName(lesson.name.toStdString(), name)) return lesson.file;
        text += "\n  rondo --lesson " + lesson.name.toStdString() + "    " + lesson.title.toStdString();
    }
    return Problem{"--lesson " + name, text};
}

/// Empty if the arguments make sense together.
std::string problemOf(const ClassArguments& given, const std::string& file, bool start) {
    const bool any = !given.join.empty() || !given.watch.empty();
    const std::string option = given.watch.empty() ? "--join" : "--watch";
    if (!any) {
        for (const auto& [name, value] : {std::pair{"--code", &given.code},
                                          {"--name", &given.name},
                                          {"--fingerprint", &given.fingerprint}})
            if (!value->empty())
                return std::string(name) + ": this option needs --join or --watch wss://HOST:PORT";
        return given.plain ? "--plain: this option needs --join or --watch" : "";
    }
    if (!given.join.empty() && !given.watch.empty() && given.join != given.watch)
        return "--join and --watch: both must name the same address, because a code is valid for only one "
               "class";
    if (!given.watch.empty() && !file.empty())
        return "--watch: cannot watch a class and open " + file + " at the same time";
    if (!given.watch.empty() && start)
        return "--watch and --start: only the host of a class can start its runs";
    if (given.code.empty())
        return option + " needs --code with the join code that the host shows, such as K7M-Q2X";
    if (!given.name.empty() && given.join.empty()) return "--name: this option needs --join";
    if (!given.fingerprint.empty() && given.plain)
        return "--fingerprint and --plain: a host without encryption has no certificate";
    const auto code = readJoinCode(given.code);
    return code ? std::string() : "--code: " + code.error();
}

ui::JoinPlace placeOf(const ClassArguments& given, const std::string& address) {
    return {QString::fromStdString(address),
            QString::fromStdString(given.code),
            QString::fromStdString(given.fingerprint),
            QString::fromStdString(given.name),
            {},
            given.plain};
}

/// Overwrites the code among the arguments, which `ps` shows to other users.
void hideCode(int argc, char** argv, const std::string& code) {
    if (code.empty()) return;
    for (int i = 1; i < argc; ++i)
        if (char* at = std::strstr(argv[i], code.c_str())) std::memset(at, '*', code.size());
}

void addExportOptions(CLI::App& app, Arguments& arguments, ui::RunPageOptions& page) {
    const auto add = [&app](const char* name, const char* type, std::string& path, const char* help) {
        CLI::Option* option = app.add_option(name, path, help)->type_name(type);
        for (const char* other : {"--start", "--screenshot", "--join", "--watch", "--browser"})
            option->excludes(other);
        return option->check(
            [](const std::string& given) { return given.empty() ? "the path is empty" : ""; });
    };
    CLI::Option* html = add("--export-html", "FILE", arguments.html,
                            "Write the recording as one web page, then quit. It needs no display");
    html->excludes("--lesson");
    CLI::Option* animation =
        add("--export-animation", "FILE", arguments.animation,
            "Write one narrated step of the recording or lecture as slides (.pdf) or as a loop "
            "(.gif), then quit. It needs no display");
    animation->excludes("--lesson")->excludes(html);
    app.add_option("--step", page.step,
                   "With an export of a recording, the step to show. Default: a typical one")
        ->check(CLI::Range(1, std::numeric_limits<int>::max()).description({}));
    app.add_flag("--on-timeline", page.onTimeline,
                 "With --export-animation, show only the step, on the timeline")
        ->needs(animation);
    app.add_flag("--with-source", page.withSource, "With --export-html, include a script's source code")
        ->needs(html);
    app.add_flag("--hide-attackers", page.hideAttackers,
                 "With an export of a recording, do not show who is Byzantine");
    add("--export-course", "FOLDER", arguments.course,
        "Write all built-in lessons as web pages, or those that you name with one or more --lesson, then "
        "quit. It "
        "needs no display")
        ->excludes(html)
        ->excludes(animation);
}

/// Empty if the arguments name what an export needs.
std::string problemOfExport(const Arguments& arguments, const ui::RunPageOptions& page) {
    if (arguments.course.empty() && arguments.lessons.size() > 1)
        return "--lesson: the window opens one lesson; only --export-course takes several";
    if (!arguments.course.empty() && !arguments.file.empty())
        return arguments.file + ": --export-course takes its lessons with --lesson";
    if (arguments.html.empty() && arguments.animation.empty())
        return page.step || page.hideAttackers ? std::string(page.step ? "--step" : "--hide-attackers") +
                                                     " requires --export-html or --export-animation"
                                               : "";
    const bool isPage = !arguments.html.empty();
    const std::string option = isPage ? "--export-html" : "--export-animation";
    const QString file = QString::fromStdString(arguments.file),
                  suffix = QFileInfo(QString::fromStdString(arguments.animation)).suffix().toLower();
    if (!isPage && suffix != u"pdf" && suffix != u"gif")
        return option + ": " + arguments.animation + ", expected a name that ends in .pdf or .gif";
    if (file.isEmpty())
        return option + ": name a recording, as in rondo run.rondo " + option +
               (isPage ? " run.html" : " step.pdf");
    if (!isPage && file.endsWith(u".md", Qt::CaseInsensitive))
        return page.step || page.hideAttackers || page.onTimeline
                   ? option + ": a lecture takes no further option"
                   : "";
    if (isJobsRecording(arguments.file))
        return arguments.file + ": a shared cluster has no " + (isPage ? "web page" : "animation") +
               "; use rondo-cli export --to svg";
    if (ui::looksLikeRecording(file) || file.endsWith(QStringLiteral(".rondo"))) return problemOf(file);
    return arguments.file + ": " + option +
           " needs a recording; make one with the option --record of rondo-cli run, launch or trace";
}

void addOptions(CLI::App& app, Arguments& arguments, Request& request) {
    useWrappedHelp(app);
    app.set_version_flag("--version", "Rondo " + programVersion(), "Print the version and exit");
    const auto add = [&app](const char* name, const char* type, std::string& value, const char* help) {
        return app.add_option(name, value, help)->type_name(type);
    };
    add("file", kPresetOrFile, arguments.file,
        "What to open: an example such as welcome or busy-cluster, settings or jobs (.json), a job trace, a "
        "recording (.rondo), a comparison (.rondocmp), a sweep's report, a lesson (.md), a dataset, a "
        "PyTorch or mpi4py script "
        "(.py, .ipynb), "
        "or a profiler trace or a folder of them");
    app.add_option("--lesson", arguments.lessons, "Open a built-in lesson such as ring, or your own file")
        ->type_name("NAME|FILE")
        ->allow_extra_args(false);
    app.add_flag("--start", request.start, "Start the run immediately. Without it, a script is only shown");
    auto* screenshots = add("--screenshot", "FOLDER", arguments.screenshots,
                            "Save start.png and after-<seconds>s.png in this folder, then quit. Implies "
                            "--start, unless --watch is given");
    app.add_option("--after", request.after, "With --screenshot, the seconds until the second screenshot")
        ->needs(screenshots)
        ->check(CLI::Range(0.0, 86400.0));
    add("--theme", "TEXT", arguments.theme, "The colour theme for this session")
        ->transform(CLI::IsMember({"light", "dark", "projector"}, CLI::ignore_case));
    add("--size", "WIDTHxHEIGHT", arguments.size, "The window size in pixels, such as 1366x768");
    app.add_flag("--startup-time", request.startupTime,
                 "Print the time to the first frame on standard error");
    app.add_flag("--try-display", request.onlyTryDisplay,
                 "Only check for a display: exit with 0 if a window could be opened");
    auto* browser =
        app.add_flag("--browser", request.inBrowser,
                     "Show the window in a browser tab, and print its address. It needs no display")
            ->excludes(screenshots)
            ->excludes("--size")
            ->excludes("--try-display");
    app.add_option("--port", request.port,
                   "With --browser, the port on this computer, or 0 for any. Default: 6080 if it is free")
        ->needs(browser)
        ->check(CLI::Range(0, 65535).description({}));
    ClassArguments& given = arguments.otherClass;
    add("--join", "URL", given.join, "Join the class at wss://HOST:PORT as a worker");
    add("--watch", "URL", given.watch, "Watch the runs of the class at this address");
    add("--code", "CODE", given.code, "The join code that the host shows, such as K7M-Q2X");
    add("--name", "NAME", given.name, "This worker's name in the class. Default: the computer's hostname");
    add("--fingerprint", "HEX|FILE", given.fingerprint, kFingerprintHelp);
    app.add_flag("--plain", given.plain, kPlainHelp);
    addExportOptions(app, arguments, request.runPage);
    app.add_option("--draw-lesson", request.onlyLesson)->needs("--export-course")->group("");
    app.footer(std::string("To train without a window, use rondo-cli.\n") + kManualPointer);
    takeTypedNumbers(app);
}

/// Fills in what needs more than the parser. Returns what is wrong, or an empty text.
std::string take(const Arguments& arguments, const QString& resources, Request& request) {
    const ClassArguments& given = arguments.otherClass;
    if (std::string problem = problemOf(given, arguments.file, request.start); !problem.empty())
        return problem;
    if (!given.join.empty()) request.join = placeOf(given, given.join);
    if (!given.watch.empty()) request.watch = placeOf(given, given.watch);
    if (request.watch) request.watch->name.clear();
    if (std::string problem = problemOfExport(arguments, request.runPage); !problem.empty()) return problem;
    request.html = QString::fromStdString(arguments.html);
    request.animation = QString::fromStdString(arguments.animation);
    request.course = QString::fromStdString(arguments.course);
    for (const std::string& name : arguments.lessons) {
        const auto lesson = lessonNamed(name, resources);
        if (!lesson) return lesson.error();
        request.lessons << *lesson;
    }
    if (!arguments.size.empty()) {
        static const QRegularExpression pattern(QStringLiteral("^(\\d{3,5})\\s*[xX\u00D7]\\s*(\\d{3,5})$"));
        const auto match = pattern.match(QString::fromStdString(arguments.size));
        if (!match.hasMatch())
            return "--size: " + arguments.size + ", expected a width and height in pixels, such as 1366x768";
        request.size = {match.captured(1).toInt(), match.captured(2).toInt()};
    }
    request.file = QString::fromStdString(fileNamed(arguments.file, resources));
    request.screenshots = QString::fromStdString(arguments.screenshots);
    request.theme = QString::fromStdString(arguments.theme);
    request.start = request.start || (!arguments.screenshots.empty() && !request.watch);
    if (ui::isLessonFile(request.file) && QFileInfo(request.file).isFile()) {
        const auto lesson = lessonNamed(arguments.file, resources);
        return lesson ? std::string() : lesson.error();
    }
    return request.file.isEmpty() ? std::string() : problemOf(request.file);
}

}  // namespace

Parsed parseCommandLine(int argc, char** argv, const QString& resources) {
    CLI::App app{"A desktop lab for distributed machine learning", "rondo"};
    Arguments arguments;
    Request request;
    addOptions(app, arguments, request);
    if (describesItself(app, argc, argv)) return {};
    try {
        app.parse(argc, argv);
    } catch (const CLI::ParseError& error) {
        return {{}, app.exit(error) == 0 ? 0 : kBadInput};
    }
    hideCode(argc, argv, arguments.otherClass.code);
    if (const std::string problem = take(arguments, resources, request); !problem.empty()) {
        std::cerr << problem << '\n';
        return {{}, kBadInput};
    }
    return {request, 0};
}

}  // namespace rondo::desktop
