#pragma once

#include <sys/types.h>

#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace rondo::platform {

/// True if `path` is the folder or lies below it, after following links.
bool liesIn(const std::filesystem::path& path, const std::filesystem::path& folder);

/// The files and folders that any program needs. They hold no user's data.
std::vector<std::string> systemPaths();

/// True for the environment variables that Python needs. Others may hold passwords or tokens.
bool isNeededVariable(std::string_view name);

/// The start of a command that runs a program as the only child of `bubblewrap`, in namespaces of its own and
/// with only the environment variables that Python needs.
std::vector<std::string> isolatingCommand(const std::string& bubblewrap);
/// Bubblewrap's options that show `visible` read-only, except for `hidden`.
std::vector<std::string> mountsFor(const std::vector<std::string>& visible,
                                   const std::vector<std::string>& hidden);

/// Empty if the process has no child.
std::optional<pid_t> firstChildOf(pid_t process);

}  // namespace rondo::platform
