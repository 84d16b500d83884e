#include "engine/base/platform/subprocess.h"

#include <poll.h>
#include <signal.h>
#include <spawn.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <system_error>

#include "engine/base/platform/descriptors.h"

namespace rondo::platform {

namespace {

/// Returns 0 or an error number.
int spawnInNewSession(pid_t& process, std::vector<std::string>& command, const std::array<int, 3>& streams) {
    std::vector<char*> arguments;
    arguments.reserve(command.size() + 1);
    for (std::string& argument : command) arguments.push_back(argument.data());
    arguments.push_back(nullptr);

    posix_spawn_file_actions_t files;
    posix_spawn_file_actions_init(&files);
    int next = 0;
    for (const int stream : streams) posix_spawn_file_actions_adddup2(&files, stream, next++);
    posix_spawn_file_actions_addclosefrom_np(&files, next);

    sigset_t none, all;
    sigemptyset(&none);
    sigfillset(&all);
    posix_spawnattr_t attributes;
    posix_spawnattr_init(&attributes);
    posix_spawnattr_setsigmask(&attributes, &none);
    posix_spawnattr_setsigdefault(&attributes, &all);
    posix_spawnattr_setflags(&attributes,
                             POSIX_SPAWN_SETSID | POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF);

    const int error =
        posix_spawnp(&process, arguments.front(), &files, &attributes, arguments.data(), environ);
    posix_spawnattr_destroy(&attributes);
    posix_spawn_file_actions_destroy(&files);
    return error;
}

sockaddr_un abstractAddress(const std::string& name) {
    sockaddr_un address{};
    address.sun_family = AF_UNIX;
    name.copy(address.sun_path + 1, sizeof address.sun_path - 1);
    return address;
}

int keepOpenIf(bool usable, int socket) {
    if (usable) return socket;
    if (socket >= 0) ::close(socket);
    return -1;
}

bool leadsToOwnUser(int socket) {
    ucred peer{};
    socklen_t size = sizeof peer;
    return ::getsockopt(socket, SOL_SOCKET, SO_PEERCRED, &peer, &size) == 0 && peer.uid == ::geteuid();
}

}  // namespace

void OwnedDescriptor::reset(int descriptor) {
    if (descriptor_ >= 0) ::close(descriptor_);
    descriptor_ = descriptor;
}

Subprocess::Subprocess(std::vector<std::string> command, int output, int errors) {
    int in[2] = {-1, -1}, out[2] = {-1, -1};
    int error = openSocketPair(in) && openPipe(out) ? 0 : errno;
    const OwnedDescriptor childInput(in[0]), childOutput(out[1]);
    input_.reset(in[1]);
    output_.reset(out[0]);
    if (error == 0)
        error = spawnInNewSession(process_, command,
                                  {in[0], output < 0 ? out[1] : output, errors < 0 ? out[1] : errors});
    if (error != 0)
        throw std::system_error(error, std::generic_category(), "cannot start " + command.front());
}

Subprocess::~Subprocess() {
    if (status_) return;
    ::kill(-process_, SIGKILL);
    while (::waitpid(process_, nullptr, 0) < 0 && errno == EINTR) {
    }
}

std::optional<std::size_t> Subprocess::write(std::string_view bytes) {
    pollfd room{input_.get(), POLLOUT, 0};
    ::poll(&room, 1, 100);
    const ssize_t taken = ::send(input_.get(), bytes.data(), bytes.size(), MSG_DONTWAIT | MSG_NOSIGNAL);
    if (taken >= 0) return static_cast<std::size_t>(taken);
    if (errno == EAGAIN || errno == EINTR) return 0;
    return std::nullopt;
}

std::optional<std::string> Subprocess::read(std::chrono::milliseconds timeout) {
    // The end of the output does not tell: a daemon that the child has started may keep the pipe open.
    if (int status = 0; !status_ && ::waitpid(process_, &status, WNOHANG) != 0) status_ = status;
    pollfd ready{output_.get(), POLLIN, 0};
    if (::poll(&ready, 1, status_ ? 0 : static_cast<int>(timeout.count())) > 0) {
        std::array<char, 4096> bytes{};
        const ssize_t size = ::read(output_.get(), bytes.data(), bytes.size());
        if (size > 0) return std::string(bytes.data(), static_cast<std::size_t>(size));
        output_.reset();
    }
    return status_ ? std::nullopt : std::optional(std::string());
}

std::string Subprocess::readAll(const std::stop_token& stop) {
    closeInput();
    std::string all;
    for (auto more = read(); more && !stop.stop_requested(); more = read()) all += *more;
    return all;
}

int listenForOwnUser(const std::string& name) {
    const int socket = openSocket(AF_UNIX, SOCK_SEQPACKET);
    const sockaddr_un address = abstractAddress(name);
    const bool bound = ::bind(socket, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0;
    return keepOpenIf(bound && ::listen(socket, 4) == 0, socket);
}

int acceptOwnUser(int listener) {
    const int socket = ::accept4(listener, nullptr, nullptr, SOCK_CLOEXEC);
    return keepOpenIf(socket >= 0 && leadsToOwnUser(socket), socket);
}

int connectToOwnUser(const std::string& name) {
    const int socket = ::socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0);
    const sockaddr_un address = abstractAddress(name);
    const bool connected =
        ::connect(socket, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0;
    return keepOpenIf(connected && leadsToOwnUser(socket), socket);
}

}  // namespace rondo::platform
