#include "engine/base/platform/descriptors.h"

#include <fcntl.h>
#include <linux/sockios.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <charconv>
#include <cstddef>
#include <new>
#include <string_view>

namespace rondo::platform {

bool openPipe(int (&ends)[2]) {
    return ::pipe2(ends, O_CLOEXEC) == 0;
}

bool openSocketPair(int (&ends)[2]) {
    return ::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) == 0;
}

int openUnnamedFile(const std::string& folder) {
    return ::open(folder.c_str(), O_TMPFILE | O_WRONLY | O_CLOEXEC, 0666);
}

bool linkUnnamedFile(int descriptor, const std::string& name) {
    const std::string file = "/proc/self/fd/" + std::to_string(descriptor);
    return ::linkat(AT_FDCWD, file.c_str(), AT_FDCWD, name.c_str(), AT_SYMLINK_FOLLOW) == 0;
}

bool writeAll(int descriptor, std::string_view bytes) {
    while (!bytes.empty()) {
        const ssize_t written = ::write(descriptor, bytes.data(), bytes.size());
        if (written < 0 && errno == EINTR) continue;
        if (written == 0) errno = ENOSPC;
        if (written <= 0) return false;
        bytes.remove_prefix(static_cast<std::size_t>(written));
    }
    return true;
}

std::optional<int> descriptorNamed(std::string_view path) {
    if (path == "/dev/stdout") return STDOUT_FILENO;
    if (path == "/dev/stderr") return STDERR_FILENO;
    for (const std::string_view folder : {"/dev/fd/", "/proc/self/fd/"}) {
        if (!path.starts_with(folder)) continue;
        int descriptor = 0;
        const char* const end = path.data() + path.size();
        const auto parsed = std::from_chars(path.data() + folder.size(), end, descriptor);
        if (parsed.ec == std::errc() && parsed.ptr == end) return descriptor;
    }
    return std::nullopt;
}

std::FILE* openFilteredStream(void* context, bool (*write)(void*, std::string_view)) {
    struct Filter {
        void* context;
        bool (*write)(void*, std::string_view);
    };
    cookie_io_functions_t functions{};
    functions.write = [](void* cookie, const char* bytes, std::size_t size) -> ssize_t {
        const auto* filter = static_cast<const Filter*>(cookie);
        return filter->write(filter->context, {bytes, size}) ? static_cast<ssize_t>(size) : 0;
    };
    std::FILE* const stream = ::fopencookie(new Filter{context, write}, "w", functions);
    if (!stream) throw std::bad_alloc();
    return stream;
}

void replaceStandardStreams(std::FILE* output, std::FILE* errors) {
    stdout = output;  // glibc documents both as ordinary variables
    stderr = errors;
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
