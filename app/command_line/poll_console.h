#pragma once

#include <functional>
#include <map>
#include <mutex>
#include <optional>

#include "app/command_line/interrupt.h"
#include "app/command_line/joining.h"
#include "net/membership/respondent.h"

namespace rondo::cli {

/// Shows the polls of a host on standard output, and sends the answers that come on standard input. Works on
/// two threads of its own.
class PollConsole {
  public:
    struct Options {
        HostToJoin host;
        std::string name;  ///< for named polls; empty: the computer's
        /// For a program: writes a PollState a line and reads a Vote a line (engine/lessons/poll.h).
        bool json = false;
        std::function<void(const JoinStatus&)> onStatus = [](const JoinStatus&) {};  ///< Joined, Lost, Over
        std::function<void()> onInputEnd = [] {};
    };
    explicit PollConsole(Options options) : options_(std::move(options)) {}
    /// Begins to dial, unless it has. Any thread.
    void start();

  private:
    void show(const PollState& state);
    Result<Vote> voteTyped(const std::string& line);
    void answer(const std::string& line);

    const Options options_;
    std::once_flag started_;
    // On the io thread only.
    Poll shown_;
    std::map<std::int64_t, std::int64_t> voters_;  ///< this machine's number in each poll that it answered

    std::optional<net::IoThread> io_;
    std::optional<net::Respondent> respondent_;
    std::optional<InputReader> input_;
};

/// Whether a worker or viewer has a person in front of it: its input and output are a terminal, and no
/// program steers it.
bool isAttended(const ParentOptions& parent);

}  // namespace rondo::cli
