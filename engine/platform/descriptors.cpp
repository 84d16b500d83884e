#include "engine/platform/descriptors.h"

#include <fcntl.h>
#include <linux/sockios.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cstddef>
#include <string_view>

namespace rondo::platform {

bool openPipe(int (&ends)[2]) {
    return ::pipe2(ends, O_CLOEXEC) == 0;
}

int openUnnamedFile(const std::string& folder) {
    return ::open(folder.c_str(), O_TMPFILE | O_WRONLY | O_CLOEXEC, 0666);
}

bool linkUnnamedFile(int descriptor, const std::string& name) {
    const std::string file = "/proc/self/fd/" + std::to_string(descriptor);
    return ::linkat(AT_FDCWD, file.c_str(), AT_FDCWD, name.c_str(), AT_SYMLINK_FOLLOW) == 0;
}

int openSocket(int family, int type) {
    return ::socket(family, type | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
}

int acceptConnection(int listener) {
    return ::accept4(listener, nullptr, nullptr, SOCK_CLOEXEC | SOCK_NONBLOCK);
}

std::optional<std::uint64_t> receivedBytes(int socket) {
    // The beginning of the kernel's struct tcp_info. Its header, linux/tcp.h, conflicts with the C library's,
    // whose struct of the same name ends before the field that is needed here.
    struct {
        std::uint8_t states[8];
        std::uint32_t counters[24];
        std::uint64_t pacingRate, maxPacingRate, bytesAcked, bytesReceived;
    } info{};
    static_assert(offsetof(decltype(info), bytesReceived) == 128);
    socklen_t size = sizeof info;
    if (::getsockopt(socket, IPPROTO_TCP, TCP_INFO, &info, &size) != 0 || size < sizeof info)
        return std::nullopt;
    return info.bytesReceived;
}

std::optional<int> unacknowledgedBytes(int socket) {
    int bytes = 0;
    if (::ioctl(socket, SIOCOUTQ, &bytes) != 0) return std::nullopt;
    return bytes;
}

void disablePacing(int socket) {
    constexpr std::string_view kReno = "reno";
    ::setsockopt(socket, IPPROTO_TCP, TCP_CONGESTION, kReno.data(), kReno.size());
}

}  // namespace rondo::platform
