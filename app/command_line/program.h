#pragma once

#include <boost/json/value.hpp>
#include <optional>
#include <string>
#include <string_view>

#include "app/command_line/options.h"
#include "engine/spec/run_spec.h"

namespace rondo {
struct SavedModel;
struct Study;
}  // namespace rondo

namespace rondo::cli {

// Exit codes of every command.
inline constexpr int kDone = 0, kRunFailed = 1, kBadInput = 2;

/// What the command line asks for, or the exit code to leave with: 0 after --help and --version, 2 if it
/// can't be understood; the reason is on standard error then.
struct Parsed {
    std::optional<Command> command;
    int exitCode = kDone;
};
/// The grammar of all commands (grammar.cpp).
Parsed parseCommandLine(int argc, char** argv);

/// Each terminal program defines this itself, in its commands.cpp. Returns an exit code. BadInput becomes
/// exit code 2, any other exception 1, with the message on standard error.
int carryOut(const Command& command);

/// All that a terminal program does: parses the command line and carries the command out. Returns the exit
/// code.
int runProgram(int argc, char** argv);

/// The settings with the changes of --set, validated. Throws BadInput.
RunSpec load(const SettingsOptions& options);
/// The model in a file of weights or a checkpoint. `settings`: the file with those of its run, for weights
/// that don't say which model they hold; `data`: where its training data lies now. Empty: none. Throws
/// BadInput.
SavedModel modelIn(const std::string& file, const std::string& settings, const std::string& data = {});
/// The same before it is validated, for a sweep that changes it further. Throws BadInput.
boost::json::value loadUnchecked(const SettingsOptions& options);

/// The stored runs if the settings are to come from a report or a recording; otherwise null. Throws BadInput
/// if they cannot be repeated.
const Study* runsToRepeat(const SettingsOptions& options);

/// The settings file that the user means: as it is written, or the preset with this name. Throws BadInput.
std::string settingsFile(const std::string& written);

/// Replaces the file atomically. False, with a message on standard error, if it can't be written.
bool writeFile(const std::string& file, const std::string& text);
/// `text` with "?" for each control character except `kept`, so that a name stays on its line and keeps its
/// width. It is not needed for safety: the standard streams escape controls (engine/base/terminal.h).
std::string withoutCommands(std::string_view text, char kept = ' ');
/// Writes to standard output. Callers may ignore the result, because runProgram() reports a failure.
bool print(const std::string& text);
/// Like print(), for the contents of a file: control characters are escaped only on a terminal.
void printData(std::string_view bytes);

}  // namespace rondo::cli
