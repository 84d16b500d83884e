#include "app/ssh/ssh_connection.h"

#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <random>
#include <utility>

#include "engine/base/plain_words.h"
#include "engine/base/platform/descriptors.h"
#include "engine/base/platform/process.h"
#include "engine/base/resources.h"

namespace rondo::cli {

namespace {

constexpr const char* kAskpassVariable = "RONDO_ASKPASS";
constexpr std::size_t kMaxLineBytes = 8192;

/// rondo-cli starts much faster than rondo-trainer.
std::string askpassProgram() {
    for (const char* place : {"/rondo-cli", "/../../bin/rondo-cli"})
        if (std::string file = programFolder() + place; ::access(file.c_str(), X_OK) == 0) return file;
    return platform::executablePath();
}

/// Only the user's own command is shell text. The destination is an argument, and follows "--".
std::vector<std::string> sshCommand(const std::string& ssh, const std::string& destination,
                                    const std::string& tunnel, const std::string& socket) {
    std::vector<std::string> command{"env", "SSH_ASKPASS=" + askpassProgram(), "SSH_ASKPASS_REQUIRE=force",
                                     std::string(kAskpassVariable) + '=' + socket};
    command.insert(command.end(), {"sh", "-c", ssh + " \"$@\"", "sh", "-T", "-x"});
    for (const char* option :
         {"ConnectTimeout=10", "ServerAliveInterval=15", "ServerAliveCountMax=8", "RemoteCommand=none"})
        command.insert(command.end(), {"-o", option});
    if (!tunnel.empty()) command.insert(command.end(), {"-o", "ExitOnForwardFailure=yes", "-R", tunnel});
    command.insert(command.end(), {"--", destination, "sh"});
    return command;
}

std::string receivePacket(int socket) {
    std::array<char, kMaxLineBytes> bytes{};
    const ssize_t size = ::recv(socket, bytes.data(), bytes.size(), 0);
    return {bytes.data(), size > 0 ? static_cast<std::size_t>(size) : 0};
}

bool sendPacket(int socket, std::string_view bytes) {
    return ::send(socket, bytes.data(), bytes.size(), MSG_NOSIGNAL) >= 0;
}

}  // namespace

SshConnection::SshConnection(const std::string& ssh, std::string destination, const std::string& tunnel,
                             SshPrompts& prompts, std::stop_token stop)
    : destination_(std::move(destination)),
      socketName_("rondo-askpass-" + std::to_string(::getpid()) + '-' +
                  std::to_string(std::random_device()())),
      prompts_(prompts),
      stop_(std::move(stop)),
      listener_(platform::listenForOwnUser(socketName_)),
      process_(sshCommand(ssh, destination_, tunnel, socketName_)) {}

SshConnection::~SshConnection() {
    prompts_.loginEnded(destination_, false);
    process_.closeInput();
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(1);
    while (loggedIn_ && process_.read() && std::chrono::steady_clock::now() < deadline) {
    }
}

void SshConnection::throwIfStopped() const {
    if (stop_.stop_requested()) throw std::runtime_error("cancelled");
}

void SshConnection::send(std::string_view bytes) {
    for (auto moved = std::chrono::steady_clock::now(); !bytes.empty();) {
        throwIfStopped();
        const auto taken = process_.write(bytes);
        if (!taken) return;  // nextMessage() finds the reason
        bytes.remove_prefix(*taken);
        const auto now = std::chrono::steady_clock::now();
        if (*taken > 0) moved = now;
        if (now - moved > std::chrono::minutes(2))
            throw std::runtime_error("it has accepted no data for two minutes");
    }
}

std::optional<std::string> SshConnection::nextMessage(std::chrono::seconds timeout) {
    for (auto since = std::chrono::steady_clock::now();;) {
        throwIfStopped();
        if (const std::size_t end = std::min(unread_.find_first_of("\r\n"), kMaxLineBytes);
            end < unread_.size()) {
            std::string line = plainWords(unread_.substr(0, end), kMaxLineBytes);
            unread_.erase(0, end + 1);
            if (line.starts_with("rondo: ") || (loggedIn_ && line.starts_with('{'))) {
                if (!std::exchange(loggedIn_, true)) {
                    prompts_.loginEnded(destination_, true);
                    lastOutput_.clear();  // a banner, or a mistyped password
                }
                return line;
            }
            noteOutput(line);
            continue;
        }
        if (!loggedIn_ && answerPrompt()) since = std::chrono::steady_clock::now();
        if (std::chrono::steady_clock::now() - since > timeout) return std::nullopt;
        const auto more = process_.read();
        if (!more) break;
        unread_ += *more;
    }
    if (keyChanged_)
        throw SshEnded(
            "its host key has changed; if it was reinstalled, remove the old key with ssh-keygen -R", false);
    throw SshEnded(lastOutput_.empty() ? "the SSH connection has ended" : lastOutput_, transient_);
}

void SshConnection::noteOutput(const std::string& line) {
    const auto has = [&](const char* words) { return line.find(words) != std::string::npos; };
    keyChanged_ = keyChanged_ || has("HOST IDENTIFICATION HAS CHANGED");
    transient_ = transient_ || has("kex_exchange_identification") || has("remote port forwarding failed");
    if (!line.empty() && !has("Permanently added") && !has("UNKNOWN port") &&
        !has("kex_exchange_identification"))
        lastOutput_ = plainWords(line, 300);
}

bool SshConnection::answerPrompt() {
    const platform::OwnedDescriptor askpass(platform::acceptOwnUser(listener_.get()));
    if (askpass.get() < 0) return false;
    const std::string prompt = receivePacket(askpass.get());
    const bool repeated = !answered_.insert(prompt).second;
    sendPacket(askpass.get(), prompts_.answer(destination_, prompt, repeated, stop_) + '\n');
    return true;
}

std::optional<int> runAsAskpass(int argc, char** argv) {
    const char* name = std::getenv(kAskpassVariable);
    if (!name || argc != 2) return std::nullopt;
    // A mere notice, such as to touch a security key, needs no answer.
    if (const char* kind = std::getenv("SSH_ASKPASS_PROMPT"); kind && std::string_view(kind) == "none")
        return 0;
    const platform::OwnedDescriptor launcher(platform::connectToOwnUser(name));
    const std::string answer = sendPacket(launcher.get(), argv[1]) ? receivePacket(launcher.get()) : "";
    // Without an answer, ssh would try an empty password, which counts as a failed login.
    if (answer.empty()) ::kill(::getppid(), SIGTERM);
    return !answer.empty() && platform::writeAll(STDOUT_FILENO, answer) ? 0 : 1;
}

}  // namespace rondo::cli
