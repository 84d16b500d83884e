#pragma once

#include <chrono>
#include <optional>
#include <set>
#include <stdexcept>
#include <stop_token>
#include <string>
#include <string_view>

#include "app/ssh/prompts.h"
#include "engine/base/platform/subprocess.h"

namespace rondo::cli {

/// ssh has exited. The text is the reason, from its last output.
struct SshEnded : std::runtime_error {
    SshEnded(const std::string& reason, bool passing) : std::runtime_error(reason), isTransient(passing) {}
    bool isTransient;  ///< a busy server, or a tunnel's port that is taken
};

/// The system's ssh, running `sh` on one machine. Its functions throw once ssh has exited or a stop is
/// requested. Thread: one.
class SshConnection {
  public:
    /// `ssh` is a shell command. `tunnel` is the argument of -R, or empty.
    SshConnection(const std::string& ssh, std::string destination, const std::string& tunnel,
                  SshPrompts& prompts, std::stop_token stop);
    /// Closes the remote shell's input, and gives its workers a moment to leave.
    ~SshConnection();

    void send(std::string_view bytes);
    /// The next line that begins with "rondo: " or "{". None after `timeout`, which starts again after a
    /// prompt.
    std::optional<std::string> nextMessage(std::chrono::seconds timeout);
    /// The last other line, which is usually an error message.
    const std::string& lastOutput() const { return lastOutput_; }

  private:
    bool answerPrompt();
    void noteOutput(const std::string& line);
    void throwIfStopped() const;

    const std::string destination_, socketName_;
    SshPrompts& prompts_;
    const std::stop_token stop_;
    platform::OwnedDescriptor listener_;
    platform::Subprocess process_;
    std::set<std::string> answered_;
    std::string unread_, lastOutput_;
    bool loggedIn_ = false, keyChanged_ = false, transient_ = false;
};

/// ssh starts this program as its SSH_ASKPASS. In that case, passes the prompt to the SshConnection, prints
/// the answer and returns the exit code. Otherwise returns none.
std::optional<int> runAsAskpass(int argc, char** argv);

}  // namespace rondo::cli
