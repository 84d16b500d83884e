#pragma once

#include <optional>
#include <string>

#include "app/command_line/options.h"
#include "engine/training/messages/join_status.h"
#include "net/security/certificate.h"
#include "net/security/join_code.h"
#include "net/websocket/url.h"

namespace rondo::cli {

/// The value of --code; for "-" the first line of standard input, since other users of the computer can read
/// a program's arguments. Throws BadInput if that line is empty or longer than any code.
std::string codeGiven(const std::string& option);

/// The value of --name; where it is empty, the name of this computer.
std::string nameOrComputer(const std::string& option);

/// The host that --join, --code and --fingerprint name.
struct HostToJoin {
    net::Url url;
    net::JoinCode code;
    std::optional<net::Fingerprint> fingerprint;  ///< if it was given
};

/// `fingerprint`: 64 hexadecimal digits, with or without colons, or a file that holds them; empty: not given.
/// Only `plain` turns encryption off, and not the address. Throws BadInput, which names the option.
HostToJoin hostToJoin(const std::string& join, const std::string& code, const std::string& fingerprint,
                      bool plain);

/// Writes to standard error how joining a host goes: in words, or with --json as a line of JSON. Any thread.
class JoinReport {
  public:
    /// `command`: what the lines begin with. `quiet`: only failures.
    JoinReport(std::string command, const ParentOptions& parent, bool quiet)
        : command_(std::move(command)), json_(parent.json), quiet_(quiet) {}
    void tell(const JoinStatus& news) const;
    /// Writes the last line and returns the exit code.
    int over(std::string why, bool well, bool mayRetry) const;

  private:
    const std::string command_;
    const bool json_, quiet_;
};

}  // namespace rondo::cli
