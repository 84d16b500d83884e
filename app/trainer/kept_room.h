#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "net/security/certificate.h"
#include "net/security/join_code.h"

namespace rondo::cli {

/// Keeps a host's code and certificate in a file until its class is over. If the host ends before that and is
/// started again at the same address, it uses them again, so that machines which still dial can join. Only
/// the user can read the file; it is valid for 12 hours. A permanent one is for all later classes at that
/// address.
class KeptRoom {
  public:
    /// Where the host listens; an empty address means all. With port 0 nothing is kept, since the next host
    /// gets another.
    KeptRoom(const std::string& address, std::uint16_t port, bool permanent = false);

    struct Kept {
        net::JoinCode code;
        std::shared_ptr<const net::Identity> identity;  ///< null: it didn't encrypt
    };
    /// What was kept, or else a new code. It has a certificate only if the host is to be `secure`.
    Kept readOrMake(bool secure) const;
    /// Does nothing if the file can't be written.
    void keep(const Kept& room) const;
    void forget() const;

  private:
    std::optional<Kept> read() const;

    bool permanent_;
    std::string file_;  ///< empty: none
};

}  // namespace rondo::cli
