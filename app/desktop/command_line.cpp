#include "app/desktop/command_line.h"

#include <CLI/CLI.hpp>
#include <QFileInfo>
#include <QRegularExpression>
#include <cstring>
#include <iostream>
#include <string_view>

#include "app/command_line/self_description.h"
#include "app/command_line/typed_options.h"
#include "engine/core/join_code.h"
#include "engine/core/resources.h"
#include "engine/core/typed_input.h"
#include "engine/data/data_files.h"
#include "engine/lessons/lesson.h"
#include "engine/settings/quick_start.h"
#include "engine/settings/run_spec_json.h"
#include "ui/bridge/recordings.h"
#include "ui/curves/comparison_file.h"
#include "ui/lessons/lesson_list.h"
#include "ui/setup/presets.h"

namespace rondo::desktop {

namespace {

constexpr int kBadInput = 2;

/// Empty if the window can open the file.
std::string problemOf(const QString& file) {
    const QFileInfo info(file);
    if (!info.exists()) return file.toStdString() + ": no such file";
    if (!info.isReadable()) return file.toStdString() + ": can't be read";
    if (const auto forData = settingsForData(file.toStdString())) {
        const auto spec = runSpecFrom(*forData);
        if (spec && (!info.isDir() || factsOfFiles(spec->data))) return {};
        if (!spec) return spec.error();
    }
    if (info.isDir())
        return file.toStdString() +
               ": is a folder, expected settings, a recording or a comparison, or a folder of images for "
               "each class";
    if (ui::looksLikeRecording(file)) return {};
    if (ui::looksLikeComparison(file) || file.endsWith('.' + ui::kComparisonSuffix)) {
        const auto runs = ui::readComparison(file);
        return runs ? std::string() : runs.error();
    }
    if (file.endsWith(QStringLiteral(".rondo"))) return file.toStdString() + ": not a recording";
    const auto spec = loadRunSpec(file.toStdString());
    return spec ? std::string() : spec.error();
}

/// Other computers' addresses and what goes with them.
struct ClassArguments {
    std::string join, watch, code, name, fingerprint;
    bool secure() const { return join.starts_with("wss://") || watch.starts_with("wss://"); }
};
struct Arguments {
    std::string file, lesson, screenshots, theme, size;
    ClassArguments otherClass;
};

/// The file of the lesson with this name, or its file; a problem lists those there are.
Result<QString> lessonNamed(const std::string& name, const QString& resources) {
    const QString typed = QString::fromStdString(name);
    if (QFileInfo::exists(typed)) {
        const auto lesson = readLesson(name, resources.toStdString() + "/runs");
        if (!lesson) return lesson.problems();
        return typed;
    }
    std::string text = "there is no such lesson, expected one of";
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
                return std::string(name) + ": of which class? Say --join or --watch ws://HOST:PORT too";
        return {};
    }
    if (!given.join.empty() && !given.watch.empty() && given.join != given.watch)
        return "--join and --watch: a code is of one class only; both must name the same address";
    if (!given.watch.empty() && !file.empty()) return "--watch: the window shows either a class or " + file;
    if (!given.watch.empty() && start)
        return "--watch and --start: a viewer of a class can't start its runs; its host does";
    if (given.code.empty()) return option + " needs --code, as the host shows it, such as K7M-Q2X";
    if (!given.name.empty() && given.join.empty())
        return "--name: the name under which a computer joins; expected with --join";
    if (!given.fingerprint.empty() && !given.secure())
        return "--fingerprint: only an encrypted host has one, whose address begins with wss://";
    const auto code = readJoinCode(given.code);
    return code ? std::string() : "--code: " + code.error();
}

ui::JoinPlace placeOf(const ClassArguments& given, const std::string& address) {
    return {QString::fromStdString(address), QString::fromStdString(given.code),
            QString::fromStdString(given.fingerprint), QString::fromStdString(given.name)};
}

/// Overwrites the code among the arguments, which `ps` shows to other users.
void hideCode(int argc, char** argv, const std::string& code) {
    if (code.empty()) return;
    for (int i = 1; i < argc; ++i)
        if (char* at = std::strstr(argv[i], code.c_str())) std::memset(at, '*', code.size());
}

void addOptions(CLI::App& app, Arguments& arguments, Request& request) {
    app.set_version_flag("--version", std::string("Rondo ") + RONDO_VERSION);
    app.add_option("file", arguments.file,
                   "What to open: settings (.json), a recording (.rondo), a comparison (.rondocmp), a "
                   "dataset, or a preset "
                   "such as welcome")
        ->type_name(kPresetOrFile);
    app.add_option("--lesson", arguments.lesson,
                   "Open a lesson, by its name such as ring, or a file of your own");
    app.add_flag("--start", request.start, "Start the run at once");
    auto* screenshots = app.add_option(
        "--screenshot", arguments.screenshots,
        "Write start.png and after-<seconds>s.png into this folder, then quit; implies --start "
        "unless --watch is given");
    app.add_option("--after", request.after, "Seconds until the second picture")
        ->needs(screenshots)
        ->check(CLI::Range(0.0, 86400.0));
    app.add_option("--theme", arguments.theme, "Colours of this session")
        ->transform(CLI::IsMember({"light", "dark", "projector"}, CLI::ignore_case));
    app.add_option("--size", arguments.size, "Size of the window, such as 1366x768");
    app.add_flag("--startup-time", request.startupTime,
                 "Print on standard error how long it took until the first painted frame");
    app.add_flag("--try-display", request.onlyTryDisplay,
                 "Open no window; exit code 0 says that one could be opened here");
    ClassArguments& given = arguments.otherClass;
    app.add_option("--join", given.join,
                   "Train for another computer's class: its address, ws://HOST:PORT or wss://HOST:PORT");
    app.add_option("--watch", given.watch, "Show the runs of another computer's class: its address");
    app.add_option("--code", given.code, "The code that its host shows, such as K7M-Q2X");
    app.add_option("--name", given.name, "The name under which this computer joins; default: its host name");
    app.add_option(
        "--fingerprint", given.fingerprint,
        "Fingerprint of a wss host's certificate: 64 hexadecimal digits, or a file that holds them");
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
    if (!arguments.lesson.empty()) {
        const auto lesson = lessonNamed(arguments.lesson, resources);
        if (!lesson) return lesson.error();
        request.lesson = *lesson;
    }
    if (!arguments.size.empty()) {
        static const QRegularExpression pattern(QStringLiteral("^(\\d{3,5})\\s*[xX\u00D7]\\s*(\\d{3,5})$"));
        const auto match = pattern.match(QString::fromStdString(arguments.size));
        if (!match.hasMatch())
            return "--size: " + arguments.size + ", expected width x height in pixels such as 1366x768";
        request.size = {match.captured(1).toInt(), match.captured(2).toInt()};
    }
    request.file = QString::fromStdString(arguments.file);
    if (!request.file.isEmpty() && !request.file.contains('/') && !QFileInfo::exists(request.file))
        if (const std::string preset = presetNamed(arguments.file); !preset.empty())
            request.file = QString::fromStdString(preset);
    request.screenshots = QString::fromStdString(arguments.screenshots);
    request.theme = QString::fromStdString(arguments.theme);
    request.start = request.start || (!arguments.screenshots.empty() && !request.watch);
    return request.file.isEmpty() ? std::string() : problemOf(request.file);
}

}  // namespace

Parsed parseCommandLine(int argc, char** argv, const QString& resources) {
    CLI::App app{"Rondo, a desktop lab for distributed machine learning"};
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
