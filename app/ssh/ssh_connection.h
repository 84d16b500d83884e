#pragma once

#include <chrono>
#include <functional>
#include <optional>
#include <set>
#include <stop_token>
#include <string>
#include <string_view>
#include <vector>

#include "app/ssh/prompts.h"
#include "app/ssh/ssh_failure.h"
#include "engine/base/platform/subprocess.h"

namespace rondo::cli {

/// One process of the system's ssh. Its functions throw SshEnded once ssh has exited, and another exception
/// if a stop is requested or the user gives no answer. Thread: one.
class SshConnection {
  public:
    using Clock = std::chrono::steady_clock;
    /// For every connection: a machine that is off fails within 10 s, and one that falls silent after two
    /// minutes. A LocalForward in the user's configuration works for one connection only, and the others do
    /// without it.
    static constexpr const char* kOptions =
        " -T -x -o ConnectTimeout=10 -o ServerAliveInterval=5 -o ServerAliveCountMax=24 -o "
        "RemoteCommand=none -o ExitOnForwardFailure=no -o LogLevel=INFO -o ConnectionAttempts=1 "
        "-o StdinNull=no -o ForkAfterAuthentication=no ";
    /// How often a connection is tried in a row after passing failures.
    static constexpr int kMaxTries = 5;

    struct Helpers {
        SshPrompts& prompts;
        std::function<std::string(const std::string&, bool mayAsk)> shareGateway;  ///< see Gateways::share
    };
    /// `command` is shell text, and gets `arguments` as "$@".
    SshConnection(SshLogin login, const std::string& command, const std::vector<std::string>& arguments,
                  Helpers helpers, std::stop_token stop);
    /// Closes the remote shell's input, and gives its workers a moment to leave.
    ~SshConnection();

    void send(std::string_view bytes);
    /// The next line that begins with "rondo: " or "{". None after `timeout`, which starts again after a
    /// prompt.
    std::optional<std::string> nextMessage(std::chrono::seconds timeout);
    /// Discards the output so far. False once ssh has exited.
    bool isRunning();
    /// The last other line, which is usually an error message.
    const std::string& lastOutput() const { return diagnosis_.lastOutput(); }
    /// After the login: throws if the machine has refused to listen on this port.
    void checkTunnel(int port) const { diagnosis_.checkTunnel(port); }
    /// When the remote script last said that it is alive.
    Clock::time_point heardAt() const { return heardAt_; }

  private:
    bool serveHelper();
    [[noreturn]] void throwFailure();
    void throwIfStopped() const;

    const SshLogin login_;
    const std::string socketName_;
    const Helpers helpers_;
    const std::stop_token stop_;
    platform::OwnedDescriptor listener_;
    platform::Subprocess process_;
    SshDiagnosis diagnosis_;
    std::set<std::string> answered_;
    std::string unread_;
    Clock::time_point heardAt_ = Clock::now();
    bool loggedIn_ = false, waitedForUser_ = false;
};

}  // namespace rondo::cli
