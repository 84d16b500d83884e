// Loaded into rondo-trainer by LD_PRELOAD: the trainer loads LibTorch once, and then forks for each command
// of a test (outside/warm_trainer.py). Its standard input is a socket. A request is the working folder and
// the arguments, each ending in a null byte, with three standard streams. The reply is the command's wait
// status.
#include <dlfcn.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <vector>

namespace {

using Main = int (*)(int, char**, char**);
using Streams = std::array<int, 3>;

Main trainerMain = nullptr;

/// Empty once the test has closed the socket.
std::vector<char> receiveRequest(Streams& streams) {
    std::vector<char> text(1 << 18);
    alignas(cmsghdr) std::array<char, CMSG_SPACE(sizeof streams)> control{};
    iovec part{text.data(), text.size()};
    msghdr message{
        .msg_iov = &part, .msg_iovlen = 1, .msg_control = control.data(), .msg_controllen = control.size()};
    ssize_t size = 0;
    while ((size = ::recvmsg(STDIN_FILENO, &message, 0)) < 0 && errno == EINTR) {
    }
    if (size <= 0) return {};
    std::memcpy(streams.data(), CMSG_DATA(CMSG_FIRSTHDR(&message)), sizeof streams);
    text.resize(size);
    return text;
}

int runCommand(std::vector<char>& request, const Streams& streams) {
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    for (int target = 0; target < std::ssize(streams); ++target) {
        ::dup2(streams[target], target);
        ::close(streams[target]);
    }
    std::vector<char*> words;
    for (std::size_t at = 0; at < request.size(); at += std::strlen(&request[at]) + 1)
        words.push_back(&request[at]);
    if (::chdir(words.front()) != 0) std::abort();
    words.push_back(nullptr);
    return trainerMain(static_cast<int>(words.size()) - 2, &words[1], ::environ);
}

int serve(int /*count*/, char** /*arguments*/, char** /*environment*/) {
    ::unsetenv("LD_PRELOAD");  // for the processes that a command starts
    for (Streams streams{};;) {
        std::vector<char> request = receiveRequest(streams);
        if (request.empty()) return 0;
        const pid_t command = ::fork();
        if (command < 0) std::abort();
        if (command == 0) return runCommand(request, streams);
        for (const int stream : streams) ::close(stream);
        int status = 0;
        while (::waitpid(command, &status, 0) < 0 && errno == EINTR) {
        }
        ::send(STDIN_FILENO, &status, sizeof status, MSG_NOSIGNAL);
    }
}

}  // namespace

/// Takes the place of main, which the C library calls once all libraries are initialised.
// NOLINTNEXTLINE(bugprone-reserved-identifier)
extern "C" int __libc_start_main(Main main, int count, char** arguments, void* init, void* fini,
                                 void* loaderFini, void* stackEnd) {
    trainerMain = main;
    const auto start =
        reinterpret_cast<decltype(&__libc_start_main)>(::dlsym(RTLD_NEXT, "__libc_start_main"));
    return start(serve, count, arguments, init, fini, loaderFini, stackEnd);
}
