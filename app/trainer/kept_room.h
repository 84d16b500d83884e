#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "net/security/certificate.h"
#include "net/security/join_code.h"

namespace rondo::cli {

/// Keeps a host's code and certificate in a file, so that the machines which know them can join a later host
/// at the same address. Only the user can read the file.
class KeptRoom {
  public:
    enum class Purpose {
        RestartOfHost,    ///< until the class is over, and for at most 12 hours
        RestartOfWindow,  ///< the same for the window's training process
        LaterClasses,
        GivenCodes  ///< the certificate that goes with any --code, at any address
    };
    /// Where the host listens; an empty address means all. With port 0 nothing is kept, since the next host
    /// gets another.
    KeptRoom(Purpose purpose, const std::string& address = {}, std::uint16_t port = 0);

    struct Kept {
        net::JoinCode code;
        std::shared_ptr<const net::Identity> identity;
    };
    /// What was kept, or else a new code and certificate.
    Kept readOrMake() const;
    /// What was kept, if it has this code. Otherwise null.
    std::shared_ptr<const net::Identity> identityFor(const net::JoinCode& code) const;
    /// Does nothing if the file can't be written.
    void keep(const Kept& room) const;
    void forget() const;

  private:
    std::optional<Kept> read() const;

    bool permanent_;
    std::string file_;  ///< empty: none
};

}  // namespace rondo::cli
