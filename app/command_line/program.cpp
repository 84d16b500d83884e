#include "app/command_line/program.h"

#include <signal.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <map>
#include <utility>

#include "app/command_line/jobs_command.h"
#include "app/command_line/preset_lookup.h"
#include "app/ssh/ssh_helper.h"
#include "engine/base/atomic_file.h"
#include "engine/base/result.h"
#include "engine/base/terminal.h"
#include "engine/base/text.h"
#include "engine/base/user_path.h"
#include "engine/results/memory_need.h"
#include "engine/settings/quick_start.h"
#include "engine/settings/run_spec_json.h"
#include "engine/shared_cluster/jobs_json.h"
#include "engine/spec/data_paths.h"
#include "engine/stored/stored_settings.h"
#include "engine/studies/run_again.h"
#include "engine/training/checkpoint/weights_file.h"

namespace rondo::cli {

namespace {

int parseAndCarryOut(int argc, char** argv) {
    const Parsed parsed = parseCommandLine(argc, argv);
    if (!parsed.command) return parsed.exitCode;
    try {
        return carryOut(*parsed.command);
    } catch (const BadInput& bad) {
        for (const Problem& problem : bad.problems())
            std::fprintf(stderr, "rondo-cli: %s\n", problem.text().c_str());
        return kBadInput;
    } catch (const std::exception& error) {
        std::fprintf(stderr, "rondo-cli: %s\n", error.what());
        return kRunFailed;
    }
}

/// At exit, LibTorch unregisters its operators one by one, which takes longer than a short run. Exit handlers
/// run in reverse order, so everything that is created after this call is still destroyed.
void skipLibraryTeardown() {
#if !defined(__SANITIZE_ADDRESS__) && !defined(__SANITIZE_THREAD__)  // they report in their own handlers
    const auto leave = [](int code, void* /*argument*/) {
        std::fflush(nullptr);
        ::_exit(code);
    };
    ::on_exit(leave, nullptr);
#endif
}

}  // namespace

int runProgram(int argc, char** argv) {
    if (const auto code = runAsSshHelper(argc, argv)) return *code;
    skipLibraryTeardown();
    guardStandardStreams();
    explainFullMemory();
    signal(SIGXFSZ, SIG_IGN);  // a write beyond the file size limit then fails with an error that is reported
    signal(SIGPIPE, SIG_IGN);  // otherwise a run whose output goes to `head` would end without its report
    return finishStandardOutput("rondo-cli", parseAndCarryOut(argc, argv));
}

std::string settingsFile(const std::string& written) {
    if (std::string preset = presetFileFor(written); !preset.empty()) return preset;
    std::error_code error;
    if (written.find('/') != std::string::npos || written.ends_with(".json") ||
        std::filesystem::exists(written, error))
        return written;
    if (std::string example = jobsExampleFile(written); !example.empty()) return example;
    throw BadInput(Problem{
        written, "no such file or preset; give a settings file, a dataset, or a preset such as welcome"});
}

const Study* runsToRepeat(const SettingsOptions& options) {
    static std::map<std::string, std::optional<Study>> read;
    if (!read.contains(options.file)) read.emplace(options.file, runsToRepeatIn(options.file));
    const std::optional<Study>& study = read.at(options.file);
    return study ? &*study : nullptr;
}

boost::json::value loadUnchecked(const SettingsOptions& options) {
    if (const Study* stored = runsToRepeat(options)) {
        if (stored->isSweep())
            throw BadInput(
                Problem{options.file,
                        "this is the report of a sweep, which only rondo-cli run can repeat, as a whole"});
        return valueOrThrow(withAssignments(stored->runs.front().settings, options.assignments));
    }
    // A pipe can be read only once.
    static std::map<std::string, Result<boost::json::value>> read;
    if (!read.contains(options.file)) {
        const std::string file = settingsFile(options.file);
        if (const auto forData = settingsForData(file, options.assignments, options.mayClip))
            return valueOrThrow(withAssignments(*forData, options.assignments));
        read.emplace(options.file, loadJson(file));
    }
    auto json = read.at(options.file);
    if (!json) throw BadInput(json.problems());
    if (isJobsDocument(*json))
        throw BadInput(
            Problem{options.file, "this describes a shared cluster, not a single run; use rondo-cli jobs"});
    return valueOrThrow(withAssignments(*json, options.assignments));
}

RunSpec load(const SettingsOptions& options) {
    const boost::json::value settings = loadUnchecked(options);
    auto spec = runSpecFrom(settings);
    if (!spec) throw BadInput(spec.problems());
    if (const std::string notice = droppedSettingNotice(settings); !notice.empty())
        std::fprintf(stderr, "rondo-cli: %s\n", notice.c_str());
    return *spec;
}

SavedModel modelIn(const std::string& file, const std::string& settings, const std::string& data) {
    std::optional<RunSpec> spec;
    if (!settings.empty()) spec = load({.file = settings, .assignments = {}});
    SavedModel model = readModel(file, spec);
    if (data.empty() || !model.trained) return model;
    if (!isFromFiles(model.trained->data))
        throw BadInput(Problem{"--data", file + " was trained on the built-in " +
                                             std::string(nameOf(model.trained->data)) +
                                             " dataset, which needs no files; omit this option"});
    // A table for the test lies beside the other one.
    const std::filesystem::path place(resolvedPath(data));
    bool first = true;
    changePaths(model.trained->data, [&](const std::string& path) {
        if (std::exchange(first, false)) return place.string();
        return path.empty() ? path : (place.parent_path() / std::filesystem::path(path).filename()).string();
    });
    return model;
}

bool writeFile(const std::string& file, const std::string& text) {
    AtomicFile out(file);
    out.write(std::as_bytes(std::span(text)));
    const Problems problems = out.finish();
    if (!problems.empty()) std::fprintf(stderr, "rondo-cli: %s\n", textOf(problems).c_str());
    return problems.empty();
}

std::string withoutCommands(std::string_view text, char kept) {
    std::string shown;
    while (!text.empty()) {
        const char32_t c = takeCharacter(text);
        appendCharacter(shown, isControlCharacter(c) && c != static_cast<unsigned char>(kept) ? U'?' : c);
    }
    return shown;
}

bool print(const std::string& text) {
    std::fwrite(text.data(), 1, text.size(), stdout);
    return (std::fflush(stdout) == 0 && std::ferror(stdout) == 0) || errno == EPIPE;
}

void printData(std::string_view bytes) {
    std::fflush(stdout);
    writeData(STDOUT_FILENO, bytes);
}

}  // namespace rondo::cli
