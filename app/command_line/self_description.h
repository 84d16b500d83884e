#pragma once

#include <string>
#include <vector>

namespace CLI {
class App;
}

namespace rondo {

// A command line describes itself to man(1) and to shells, from the same grammar as --help: a command or
// option that is added needs nothing else. Only for the installation and the shells' completion
// (resources/install), so not in --help.

/// The type of an argument that is the name of a preset or a file, as --help shows it.
inline constexpr const char* kPresetOrFile = "PRESET|FILE";
inline constexpr const char* kExampleOrFile = "EXAMPLE|FILE";  ///< the same for a shared cluster
/// Among the results of `completions`: a file or folder.
inline constexpr const char* kAnyFile = "<file>";

// Help text that both programs use.
inline constexpr const char* kFingerprintHelp =
    "The fingerprint of the host's certificate: 64 hexadecimal digits, or a file that contains them";
inline constexpr const char* kPlainHelp =
    "Connect without encryption, to a host that was started with --plain";
inline constexpr const char* kManualPointer =
    "The manual is in share/rondo/manual (resources/manual in the sources).";

/// Makes --help wrap its text and list aliases. Call it before adding subcommands, which inherit it.
void useWrappedHelp(CLI::App& app);

/// The page for man(1). `name`: of the program. `date`: as 2026-12-24.
std::string manualPage(const CLI::App& app, const std::string& name, const std::string& date);

/// What can stand in the place of the last of these words, which follow the name of the program: not only
/// what begins like it, the shell chooses.
std::vector<std::string> completions(const CLI::App& app, const std::vector<std::string>& words);

/// Answers `PROGRAM --manual DATE` and `PROGRAM --complete WORD …` on standard output. False for other
/// arguments.
bool describesItself(const CLI::App& app, int argc, const char* const* argv);

}  // namespace rondo
