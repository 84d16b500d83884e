#include "engine/base/platform/landlock.h"

#include <fcntl.h>
#include <linux/capability.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <system_error>

#include "engine/base/platform/bubblewrap.h"
#include "engine/base/platform/system_call_filter.h"

namespace rondo::platform {

namespace {

// Debian 12's <linux/landlock.h> has only version 2 of this interface.
struct RulesetAttributes {
    std::uint64_t handledFileAccess = 0, handledNetworkAccess = 0, scopes = 0;
};
struct [[gnu::packed]] PathRule {
    std::uint64_t access;
    std::int32_t descriptor;
};
struct PortRule {
    std::uint64_t access, port;
};
constexpr int kPathRule = 1, kPortRule = 2;
constexpr std::uint64_t kExecute = 1, kWriteFile = 2, kReadFile = 4, kListFolder = 8;
constexpr std::uint64_t kConnectTcp = 2;
constexpr std::uint64_t kAbstractSocketsAndSignals = 3;
constexpr long kVersionWithPorts = 4, kVersionWithScopes = 6;

long landlockVersion() {
    constexpr unsigned kAskForVersion = 1;
    return ::syscall(SYS_landlock_create_ruleset, nullptr, 0, kAskForVersion);
}

/// Version 1 has 13 rights for files. Version 2 adds moving them, and version 3 truncating them.
std::uint64_t allFileAccess(long version) {
    return (std::uint64_t{1} << (12 + std::min(version, 3L))) - 1;
}

/// A rule that can't be added only leaves the path forbidden.
void allowPath(int ruleset, const std::filesystem::path& path, std::uint64_t access) {
    std::error_code unknown;
    if (!std::filesystem::is_directory(path, unknown)) access &= kExecute | kWriteFile | kReadFile;
    const PathRule rule{access, ::open(path.c_str(), O_PATH | O_CLOEXEC)};
    if (rule.descriptor < 0) return;
    ::syscall(SYS_landlock_add_rule, ruleset, kPathRule, &rule, 0);
    ::close(rule.descriptor);
}

/// Landlock can only allow, so a folder with something hidden is allowed entry by entry.
void allowReading(int ruleset, const std::filesystem::path& path, const std::vector<std::string>& hidden) {
    const auto isWithin = [&](const std::string& secret) { return liesIn(secret, path); };
    if (std::ranges::none_of(hidden, isWithin))
        return allowPath(ruleset, path, kExecute | kReadFile | kListFolder);
    if (std::ranges::any_of(
            hidden, [&](const std::string& secret) { return isWithin(secret) && liesIn(path, secret); }))
        return;
    allowPath(ruleset, path, kListFolder);
    std::error_code unreadable;
    for (const std::filesystem::directory_entry& entry :
         std::filesystem::directory_iterator(path, unreadable))
        if (!entry.is_symlink(unreadable)) allowReading(ruleset, entry.path(), hidden);
}

void allowAssignedPorts(int ruleset) {
    std::uint64_t first = 1, last = 0;
    std::ifstream("/proc/sys/net/ipv4/ip_local_port_range") >> first >> last;
    for (PortRule rule{kConnectTcp, first}; rule.port <= last; ++rule.port)
        ::syscall(SYS_landlock_add_rule, ruleset, kPortRule, &rule, 0);
}

/// Root's capabilities would open other processes' environments despite Landlock.
bool dropCapabilities() {
    __user_cap_header_struct header{_LINUX_CAPABILITY_VERSION_3, 0};
    const std::array<__user_cap_data_struct, _LINUX_CAPABILITY_U32S_3> none{};
    return ::syscall(SYS_capset, &header, none.data()) == 0;
}

}  // namespace

bool hasLandlock() {
    return landlockVersion() >= 1;
}

LandlockRules::LandlockRules(const Confinement& confinement) : allowsTcp_(confinement.allowsTcp) {
    const long version = landlockVersion();
    RulesetAttributes attributes{.handledFileAccess = allFileAccess(version)};
    if (version >= kVersionWithPorts) attributes.handledNetworkAccess = kConnectTcp;
    if (version >= kVersionWithScopes) attributes.scopes = kAbstractSocketsAndSignals;
    ruleset_ = static_cast<int>(::syscall(SYS_landlock_create_ruleset, &attributes, sizeof attributes, 0));
    if (ruleset_ < 0) throw std::system_error(errno, std::generic_category(), "cannot use Landlock");

    for (const std::string& path : confinement.readable) allowReading(ruleset_, path, confinement.hidden);
    // Landlock hides the memory, environment and open files of processes outside.
    allowPath(ruleset_, "/proc", kReadFile | kListFolder);
    for (const char* device : {"/dev/null", "/dev/zero", "/dev/random", "/dev/urandom"})
        allowPath(ruleset_, device, kReadFile | kWriteFile);
    allowPath(ruleset_, confinement.writable, attributes.handledFileAccess);
    if (!allowsTcp_) return;
    allowPath(ruleset_, "/sys", kReadFile | kListFolder);  // It describes the network interfaces.
    if (version >= kVersionWithPorts) allowAssignedPorts(ruleset_);
}

LandlockRules::~LandlockRules() {
    ::close(ruleset_);
}

bool LandlockRules::enforce() const noexcept {
    return ::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 && dropCapabilities() &&
           ::syscall(SYS_landlock_restrict_self, ruleset_, 0) == 0 && filterSystemCalls(allowsTcp_);
}

}  // namespace rondo::platform
