#include "app/ssh/ssh_helper.h"

#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <csignal>
#include <cstdlib>

#include "engine/base/platform/descriptors.h"
#include "engine/base/platform/process.h"
#include "engine/base/platform/subprocess.h"
#include "engine/base/resources.h"

namespace rondo::cli {

namespace {

constexpr const char* kHelperSocketVariable = "RONDO_ASKPASS";
constexpr const char* kUsersShellVariable = "RONDO_SHELL";

/// rondo-cli starts much faster than rondo-trainer.
std::string helperProgram() {
    for (const char* place : {"/rondo-cli", "/../../bin/rondo-cli"})
        if (std::string file = programFolder() + place; ::access(file.c_str(), X_OK) == 0) return file;
    return platform::executablePath();
}

std::string shellIn(const char* variable) {
    const char* shell = std::getenv(variable);
    return shell && *shell ? shell : "/bin/sh";
}

std::string askLauncher(const char* socketName, HelperRequest request, const std::string& text) {
    const platform::OwnedDescriptor launcher(platform::connectToOwnUser(socketName));
    return sendPacket(launcher.get(), static_cast<char>(request) + text) ? receivePacket(launcher.get()) : "";
}

int runAsAskpass(const char* socketName, const std::string& prompt) {
    // A mere notice, such as to touch a security key, needs no answer.
    if (const char* kind = std::getenv("SSH_ASKPASS_PROMPT"); kind && std::string_view(kind) == "none")
        return 0;
    const std::string answer = askLauncher(socketName, HelperRequest::Prompt, prompt);
    // Without an answer, ssh would try an empty password, which counts as a failed login.
    if (answer.empty()) ::kill(::getppid(), SIGTERM);
    return !answer.empty() && platform::writeAll(STDOUT_FILENO, answer) ? 0 : 1;
}

int runAsShell(const char* socketName, std::string command) {
    // ssh puts "exec" before the commands of ProxyJump and ProxyCommand.
    if (command.starts_with("exec ")) command = askLauncher(socketName, HelperRequest::Gateway, command);
    if (command.empty()) return 1;
    const std::string shell = shellIn(kUsersShellVariable);
    ::setenv("SHELL", shell.c_str(), 1);
    ::execl(shell.c_str(), shell.c_str(), "-c", command.c_str(), nullptr);
    return 127;
}

}  // namespace

std::vector<std::string> withSshHelper(const std::string& socketName) {
    const std::string helper = helperProgram();
    return {"env",
            "SSH_ASKPASS=" + helper,
            "SSH_ASKPASS_REQUIRE=force",
            "SHELL=" + helper,
            std::string(kUsersShellVariable) + '=' + shellIn("SHELL"),
            std::string(kHelperSocketVariable) + '=' + socketName};
}

std::string receivePacket(int socket) {
    std::array<char, 8192> bytes{};
    const ssize_t size = ::recv(socket, bytes.data(), bytes.size(), 0);
    return {bytes.data(), size > 0 ? static_cast<std::size_t>(size) : 0};
}

bool sendPacket(int socket, std::string_view bytes) {
    return ::send(socket, bytes.data(), bytes.size(), MSG_NOSIGNAL) >= 0;
}

std::optional<int> runAsSshHelper(int argc, char** argv) {
    const char* socketName = std::getenv(kHelperSocketVariable);
    if (socketName && argc == 2) return runAsAskpass(socketName, argv[1]);
    if (socketName && argc == 3 && std::string_view(argv[1]) == "-c") return runAsShell(socketName, argv[2]);
    return std::nullopt;
}

}  // namespace rondo::cli
