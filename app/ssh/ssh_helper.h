#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace rondo::cli {

// ssh starts this program as its SSH_ASKPASS for a prompt, and as its SHELL for the command that connects it
// to a gateway. Either way, the program asks the SshConnection over a local socket.

/// The first byte of a request, which the prompt or the command follows.
enum class HelperRequest : char { Prompt = 'P', Gateway = 'G' };

/// The start of a command line: `env`, with the variables that lead ssh's helpers to this socket.
std::vector<std::string> withSshHelper(const std::string& socketName);

/// Empty if the other side has closed the socket.
std::string receivePacket(int socket);
bool sendPacket(int socket, std::string_view bytes);

/// Does the helper's work and returns the exit code, if ssh has started this program. Otherwise returns none.
std::optional<int> runAsSshHelper(int argc, char** argv);

}  // namespace rondo::cli
