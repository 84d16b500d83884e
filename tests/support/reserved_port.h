#pragma once

#include <netinet/in.h>
#include <sys/socket.h>

#include <cerrno>
#include <cstdint>
#include <system_error>

namespace rondo::test {

/// A port of loopback that the system gives to no other test while this one runs. It refuses connections
/// until a server with SO_REUSEADDR listens on it.
inline std::uint16_t reservedPort() {
    const int reservation = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0), yes = 1;
    ::setsockopt(reservation, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
    sockaddr_in address{.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
    socklen_t size = sizeof address;
    if (::bind(reservation, reinterpret_cast<sockaddr*>(&address), size) != 0 ||
        ::getsockname(reservation, reinterpret_cast<sockaddr*>(&address), &size) != 0)
        throw std::system_error(errno, std::generic_category(), "cannot reserve a port");
    return ntohs(address.sin_port);
}

}  // namespace rondo::test
