#pragma once

#include <atomic>
#include <exception>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <stop_token>
#include <string>

#include "app/ssh/ssh_connection.h"
#include "engine/base/scratch_folder.h"

namespace rondo::cli {

/// Logs in to each gateway once, and lets all machines behind it share that connection (ssh's ControlMaster).
/// Thread: any.
class Gateways {
  public:
    using Clock = SshConnection::Clock;
    Gateways(SshPrompts& prompts, std::stop_token stop) : prompts_(prompts), stop_(std::move(stop)) {}

    /// Takes the shell command by which ssh reaches a machine. If that is an ssh to a gateway, waits until
    /// there is a connection to it, and returns a command that uses this connection. Throws if the login
    /// fails.
    std::string share(const std::string& proxyCommand, bool mayAsk);
    SshConnection::Helpers helpers() { return {prompts_, std::bind_front(&Gateways::share, this)}; }

    /// Connections from before this time are dead, and are replaced when they are needed.
    void distrustBefore(Clock::time_point time) { distrustedBefore_ = time; }
    /// Lets a login be repeated that was refused or cancelled.
    void allowAnotherLogin() { retryAllowedAt_ = Clock::now(); }

  private:
    struct Gateway {
        std::recursive_mutex mutex;
        std::optional<ScratchFolder> folder;
        std::unique_ptr<SshConnection> connection;
        std::exception_ptr failure;
        bool failureIsFinal = false, loggingIn = false, mayAsk = true;
        Clock::time_point settledAt;  ///< when the last login succeeded or failed

        std::string socket() const { return folder->path() + "/control"; }
    };
    void logIn(Gateway& gateway, const std::string& program, const std::string& arguments);
    std::unique_ptr<SshConnection> connect(Gateway& gateway, const std::string& program,
                                           const std::string& arguments);

    SshPrompts& prompts_;
    const std::stop_token stop_;
    std::atomic<Clock::time_point> distrustedBefore_{}, retryAllowedAt_{};
    std::mutex mutex_;
    std::map<std::string, Gateway> gateways_;  ///< by ssh's arguments
};

}  // namespace rondo::cli
