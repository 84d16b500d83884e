#include "engine/base/platform/bubblewrap.h"

#include <unistd.h>

#include <fstream>
#include <string_view>

namespace rondo::platform {

namespace fs = std::filesystem;

bool isNeededVariable(std::string_view name) {
    return name == "PATH" || name == "HOME" || name == "LANG" || name == "LD_LIBRARY_PATH" ||
           name.starts_with("LC_") || name.starts_with("PYTHON") || name.ends_with("_NUM_THREADS") ||
           name == "CUDA_VISIBLE_DEVICES" || name == "TORCH_DISTRIBUTED_DEBUG";
}

bool liesIn(const fs::path& path, const fs::path& folder) {
    std::error_code error;
    const fs::path rest =
        fs::weakly_canonical(path, error).lexically_relative(fs::weakly_canonical(folder, error));
    return !rest.empty() && *rest.begin() != "..";
}

std::vector<std::string> systemPaths() {
    return {"/usr",
            "/bin",
            "/sbin",
            "/lib",
            "/lib64",
            "/sys/devices/system/cpu",
            "/etc/alternatives",
            "/etc/ld.so.cache",
            "/etc/passwd",
            "/etc/hosts",
            "/etc/nsswitch.conf"};
}

std::vector<std::string> isolatingCommand(const std::string& bubblewrap) {
    std::vector<std::string> command{bubblewrap,   "--unshare-all", "--cap-drop",       "ALL",
                                     "--as-pid-1", "--new-session", "--die-with-parent"};
    for (char** entry = environ; *entry; ++entry) {
        const std::string_view variable = *entry, name = variable.substr(0, variable.find('='));
        if (!name.empty() && !isNeededVariable(name))
            command.insert(command.end(), {"--unsetenv", std::string(name)});
    }
    return command;
}

std::vector<std::string> mountsFor(const std::vector<std::string>& visible,
                                   const std::vector<std::string>& hidden) {
    std::vector<std::string> mounts{"--proc", "/proc", "--dev", "/dev"};
    for (const std::string& path : visible) mounts.insert(mounts.end(), {"--ro-bind-try", path, path});
    std::error_code error;
    for (const std::string& path : hidden)
        for (const std::string& folder : visible) {
            if (!fs::exists(path, error) || !liesIn(path, folder)) continue;
            // A folder that is visible through a link shows the path under that link's name.
            const std::string inside = fs::path(folder) / fs::relative(path, folder, error);
            if (fs::is_directory(path, error))
                mounts.insert(mounts.end(), {"--tmpfs", inside});
            else
                mounts.insert(mounts.end(), {"--ro-bind", "/dev/null", inside});
        }
    return mounts;
}

std::optional<pid_t> firstChildOf(pid_t process) {
    const std::string id = std::to_string(process);
    pid_t child = 0;
    if (std::ifstream("/proc/" + id + "/task/" + id + "/children") >> child) return child;
    return std::nullopt;
}

}  // namespace rondo::platform
