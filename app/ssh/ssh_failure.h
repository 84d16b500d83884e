#pragma once

#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

namespace rondo::cli {

/// Why a connection has ended, in Rondo's words.
struct SshEnded : std::runtime_error {
    enum class Cause {
        Passing,      ///< such as a busy server; another connection may succeed at once
        Unreachable,  ///< the machine may come back
        Denied,       ///< only the user can change that
        Unusable,     ///< Rondo's worker does not run there, or the login may have been refused
        NoTunnel,     ///< the port was taken, or the machine allows no tunnel
        Unknown
    };
    SshEnded(const std::string& reason, Cause why, std::string output = {})
        : std::runtime_error(reason), cause(why), detail(std::move(output)) {}

    Cause cause;
    std::string detail;  ///< what ssh has printed
};

/// Finds the reason for a failure among the lines that ssh prints.
class SshDiagnosis {
  public:
    void note(const std::string& line);
    /// Forgets banners and mistyped passwords.
    void loggedIn();
    /// The last line that says something.
    const std::string& lastOutput() const { return lastOutput_; }
    /// `hasAnswered`: the user's password or another answer was sent.
    SshEnded failure(bool hasAnswered) const;
    /// Throws if the machine has refused to listen on this port for a tunnel.
    void checkTunnel(int port) const;

  private:
    struct Known;
    const Known* known_ = nullptr;
    std::string knownLine_, lastOutput_, serverLine_;
    std::vector<std::string> refusedTunnels_;
    bool loggedIn_ = false;
};

}  // namespace rondo::cli
