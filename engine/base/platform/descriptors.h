#pragma once

#include <cstdint>
#include <cstdio>
#include <optional>
#include <string>
#include <string_view>

// Files, pipes and sockets. Descriptors opened here are closed on exec. Functions that return a descriptor or
// a bool report failure as the system calls do: with -1 or false, and errno.
namespace rondo::platform {

/// Opens a pipe: ends[0] reads, ends[1] writes.
bool openPipe(int (&ends)[2]);
/// Opens two local stream sockets that are connected to each other.
bool openSocketPair(int (&ends)[2]);

/// Opens a new file in `folder` for writing. It has no name, so nothing is left behind if the process dies.
/// Fails on file systems that do not support this.
int openUnnamedFile(const std::string& folder);
/// Gives a name to a file from openUnnamedFile(). The name must not exist yet.
bool linkUnnamedFile(int descriptor, const std::string& name);

/// Writes all bytes, also if the system takes them in pieces.
bool writeAll(int descriptor, std::string_view bytes);
/// The descriptor that a path such as /dev/stdout or /dev/fd/3 stands for. Opening such a path again would
/// lose the position and the append mode that the shell has set up.
std::optional<int> descriptorNamed(std::string_view path);

/// Opens a C stream that hands its bytes to `write`, together with `context`. It is never closed. Throws
/// std::bad_alloc.
std::FILE* openFilteredStream(void* context, bool (*write)(void* context, std::string_view bytes));
/// Makes these the streams `stdout` and `stderr`.
void replaceStandardStreams(std::FILE* output, std::FILE* errors);

/// Opens a non-blocking socket of an address family (AF_INET) and a type (SOCK_STREAM).
int openSocket(int family, int type);
/// Accepts a connection as a non-blocking socket.
int acceptConnection(int listener);

/// The bytes that the kernel has received on a TCP socket so far, whether they have been read or not.
std::optional<std::uint64_t> receivedBytes(int socket);
/// The bytes written to a TCP socket that the other side has not acknowledged yet.
std::optional<int> unacknowledgedBytes(int socket);
/// Selects a congestion control that sends bursts at once instead of pacing them as BBR does.
void disablePacing(int socket);

}  // namespace rondo::platform
