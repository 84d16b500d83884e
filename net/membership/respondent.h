#pragma once

#include <functional>
#include <optional>

#include "net/membership/member.h"

namespace rondo::net {

/// A machine's connection for the polls of a host. Once it has joined it dials again when the connection
/// breaks, and repeats its vote if that poll is still open. Any thread. The io thread must outlive it.
class Respondent {
  public:
    /// They are called on the io thread and must not block it. None may be empty.
    struct Handlers {
        std::function<void()> joined;
        /// The poll has changed, or the host has confirmed a vote.
        std::function<void(const PollState&)> changed;
        /// `againIn`: seconds until it dials again; 0: it doesn't, and no handler follows.
        std::function<void(const MemberEnd&, int againIn)> closed;
    };
    /// Begins to dial. `options.name` leaves this machine only with a vote in a named poll.
    Respondent(IoThread& io, MemberOptions options, Handlers handlers);
    ~Respondent();  ///< leaves; no handler is called any more
    Respondent(const Respondent&) = delete;
    Respondent& operator=(const Respondent&) = delete;

    /// Sends it, with the name that the poll asks for. Returns why it can't count, else nothing.
    std::string vote(Vote vote);

  private:
    void dial();
    void received(const ControlMessage& message);
    void closed(MemberEnd end);

    IoThread& io_;
    MemberOptions options_;
    const std::string name_;
    const Handlers handlers_;
    // On the io thread only.
    std::optional<Member> member_;
    std::optional<Timer> again_;
    PollState state_;
    Vote vote_, confirmed_;  ///< the latest of each
    bool joined_ = false, everJoined_ = false;
    int tries_ = 0;
};

}  // namespace rondo::net
