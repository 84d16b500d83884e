#pragma once

#include <string>
#include <vector>

namespace rondo::platform {

/// What a confined process and its descendants may use. It needs no namespaces and no privileges.
struct Confinement {
    std::vector<std::string> readable;  ///< files and folders; missing ones are skipped
    std::vector<std::string> hidden;    ///< their contents can't be read, even within a readable folder
    std::string writable;               ///< a folder
    /// Allows TCP, which Landlock can limit only by port: connections go to the ports that the system
    /// assigns.
    bool allowsTcp = false;
};

/// False if the kernel lacks Landlock, or has it turned off.
bool hasLandlock();

/// The Landlock rules for a confinement, and a seccomp filter for what Landlock does not cover: other
/// sockets, changes to the permissions of files, and leaving the process group.
class LandlockRules {
  public:
    /// Throws std::system_error.
    explicit LandlockRules(const Confinement& confinement);
    ~LandlockRules();
    LandlockRules(const LandlockRules&) = delete;
    LandlockRules& operator=(const LandlockRules&) = delete;

    /// Confines the calling process for good. It allocates nothing, so a child may call it after fork().
    bool enforce() const noexcept;

  private:
    int ruleset_ = -1;
    bool allowsTcp_;
};

}  // namespace rondo::platform
