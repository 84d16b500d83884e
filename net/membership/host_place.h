#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "net/security/certificate.h"
#include "net/security/join_code.h"
#include "net/websocket/url.h"
#include "net/wire/control_message.h"

namespace rondo::net {

/// An address of one of this machine's network interfaces.
struct InterfaceAddress {
    std::string interface, address;
    bool plugged = true;  ///< it has a cable or a wireless network
};

/// Sorts addresses by how likely other machines can reach them. Those of the default route come first, and
/// link-local and unplugged ones last. IPv4 goes before IPv6.
std::vector<std::string> byReachability(std::vector<InterfaceAddress> addresses,
                                        const std::vector<std::string>& defaultInterfaces);

/// This machine's addresses in that order, without the loopback and link-local IPv6.
std::vector<std::string> ownAddresses();

/// Where a host can be reached.
struct HostPlace {
    std::uint16_t port = 0;
    JoinCode code;
    std::string url;                  ///< wss://192.168.1.20:7077
    std::vector<std::string> others;  ///< further addresses of this machine, as URLs
    std::string joinLine;             ///< rondo-cli worker --join … --code …
    std::optional<Fingerprint> fingerprint;
    std::string problem;      ///< why it can no longer be reached there; usually empty
    JoinCode pageCode = {};   ///< admits only browsers, unless the class is not encrypted
    bool securePage = false;  ///< the page uses HTTPS
};

/// The link that opens the voting page with the code: http://192.168.1.20:7077/#K7MQ2X.
std::string pageLinkOf(const HostPlace& place);

/// Where a host listens, as its options say.
struct HostAddress {
    std::string listens;     ///< empty, 0.0.0.0 or ::, all interfaces
    std::string advertised;  ///< for the join line; empty: ownAddresses()
    bool secure = false, securePage = false;

    bool everywhere() const;
    /// The address by which this computer itself reaches it.
    std::string fromHere() const { return everywhere() ? "127.0.0.1" : listens; }
};

/// `identity` is null unless the host encrypts. The code then contains the start of its fingerprint.
HostPlace placeOf(const HostAddress& address, std::uint16_t port, JoinCode code, const Identity* identity);

/// What a rank needs to open a relay connection to its host.
struct RelayAccess {
    Url host;
    std::string secret;               ///< of the join code
    Bytes16 token{};                  ///< of the member that carries out the rank
    ExpectedCertificate certificate;  ///< of a wss host
};

}  // namespace rondo::net
