#include "app/room/fork_server.h"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <exception>
#include <set>
#include <stdexcept>
#include <thread>
#include <utility>

#include "app/room/worker_session.h"
#include "engine/base/platform/descriptors.h"
#include "engine/base/platform/process.h"
#include "engine/base/timeouts.h"

namespace rondo::cli {

namespace {

/// Appends to `unread` what a descriptor has; false at its end.
bool readMore(int descriptor, std::string& unread) {
    char bytes[4096];
    const ssize_t count = ::read(descriptor, bytes, sizeof bytes);
    if (count > 0) unread.append(bytes, static_cast<std::size_t>(count));
    return count > 0 || (count < 0 && errno == EINTR);
}
/// The first line, without its end, if it is complete.
std::optional<std::string> takeLine(std::string& unread) {
    const std::size_t end = unread.find('\n');
    if (end == std::string::npos) return std::nullopt;
    std::string line = unread.substr(0, end);
    unread.erase(0, end + 1);
    return line;
}

class ForkServer {
  public:
    ForkServer() = default;
    ~ForkServer() {
        for (const pid_t process : workers_) ::kill(process, SIGKILL);
        for (const pid_t process : workers_) ::waitpid(process, nullptr, 0);
    }
    ForkServer(const ForkServer&) = delete;
    ForkServer& operator=(const ForkServer&) = delete;

    void run() {
        for (;;) {
            pollfd ready[] = {{STDIN_FILENO, POLLIN, 0}, {exits_.descriptor(), POLLIN, 0}};
            if (::poll(ready, 2, -1) < 0 && errno != EINTR) return;
            if (ready[1].revents) reportEnded();
            if (!ready[0].revents) continue;
            if (!readMore(STDIN_FILENO, unread_)) return;
            while (const auto line = takeLine(unread_)) {
                if (url_.empty())
                    url_ = *line;
                else if (code_.empty())
                    code_ = *line;
                else
                    startWorker(*line);
            }
        }
    }

  private:
    static void answer(const std::string& line) {
        std::size_t written = 0;
        while (written < line.size()) {
            const ssize_t count = ::write(STDOUT_FILENO, line.data() + written, line.size() - written);
            if (count < 0 && errno != EINTR) return;  // the reader has ended, so standard input ends too
            if (count > 0) written += static_cast<std::size_t>(count);
        }
    }

    void startWorker(const std::string& name) {
        const pid_t parent = ::getpid();
        const pid_t process = ::fork();
        if (process == 0) becomeWorker(name, parent);
        if (process > 0) {
            workers_.insert(process);
            answer("started " + std::to_string(process) + "\n");
        } else {
            // Reported as a worker that has ended at once; its exit code is the error.
            answer("started 0\nended 0 exit " + std::to_string(errno) + "\n");
        }
    }

    [[noreturn]] void becomeWorker(const std::string& name, pid_t parent) const {
        if (!platform::exitWithParent(parent)) ::_exit(1);
        platform::setProcessName(name);
        exits_.releaseInChild();
        const int null = ::open("/dev/null", O_RDWR | O_CLOEXEC);
        ::dup2(null, STDIN_FILENO);
        ::dup2(null, STDOUT_FILENO);
        int code = 1;
        try {
            code = work(name);
        } catch (const std::exception& error) {
            std::fprintf(stderr, "rondo-cli: %s: %s\n", name.c_str(), error.what());
        }
        std::fflush(nullptr);
        ::_exit(code);  // without the destructors of libraries, which expect the threads that the fork has
                        // not continued
    }

    int work(const std::string& name) const {
        const auto url = net::readUrl(url_);
        if (!url) throw BadInput(url.problems());
        const auto code = net::readJoinCode(code_);
        if (!code) throw BadInput(code.problems());
        WorkerSession session({.url = *url,
                               .code = *code,
                               .fingerprint = {},
                               .name = name,
                               .returns = false,
                               .onStatus = [](const JoinStatus&) {},
                               .awaitsSilentHost = true});
        const net::MemberEnd end = session.run();
        return end.joined && end.code == net::CloseCode::Normal ? 0 : 1;
    }

    void reportEnded() {
        exits_.clear();
        int status = 0;
        for (pid_t process; (process = ::waitpid(-1, &status, WNOHANG)) > 0;) {
            workers_.erase(process);
            answer("ended " + std::to_string(process) +
                   (WIFSIGNALED(status) ? " signal " + std::to_string(WTERMSIG(status))
                                        : " exit " + std::to_string(WEXITSTATUS(status))) +
                   "\n");
        }
    }

    platform::ChildExits exits_;
    std::set<pid_t> workers_;
    std::string unread_, url_, code_;
};

/// Loading LibTorch takes a second, more on a busy computer.
constexpr int kMostMilliseconds = 120'000;

[[noreturn]] void throwFailed(const std::string& what) {
    throw std::runtime_error("cannot start local worker processes: " + what);
}

std::string localWorkerName(std::size_t number) {
    return "worker-" + std::to_string(number);
}

/// For exec.
std::vector<char*> pointersTo(std::vector<std::string>& texts) {
    std::vector<char*> pointers;
    pointers.reserve(texts.size() + 1);
    for (std::string& text : texts) pointers.push_back(text.data());
    pointers.push_back(nullptr);
    return pointers;
}

/// With one thread for OpenBLAS: it would start others before main, and a fork continues only one.
std::vector<std::string> environmentOfServer() {
    std::vector<std::string> environment{"OPENBLAS_NUM_THREADS=1"};
    for (char** variable = ::environ; *variable; ++variable)
        if (!std::string_view(*variable).starts_with("OPENBLAS_NUM_THREADS="))
            environment.emplace_back(*variable);
    return environment;
}

}  // namespace

void runForkServer() {
    ForkServer().run();
}

LocalWorkers::~LocalWorkers() {
    if (server_ == 0) return;
    ::close(input_);
    const auto due = std::chrono::steady_clock::now() + timeouts().forkServerExit;
    while (::waitpid(server_, nullptr, WNOHANG) == 0) {
        if (std::chrono::steady_clock::now() > due) ::kill(server_, SIGKILL);  // its workers end with it
        std::this_thread::sleep_for(std::chrono::milliseconds(2));
    }
    ::close(output_);
}

void LocalWorkers::startServer(const net::HostPlace& host) {
    std::vector<std::string> arguments{"rondo-trainer", "fork-server"};
    std::vector<std::string> environment = environmentOfServer();
    const std::vector<char*> argumentPointers = pointersTo(arguments), variables = pointersTo(environment);
    const std::string program = platform::executablePath();
    int input[2], output[2];
    if (!platform::openPipe(input)) throwFailed(std::strerror(errno));
    if (!platform::openPipe(output)) {
        const int error = errno;
        for (const int end : input) ::close(end);
        throwFailed(std::strerror(error));
    }
    const pid_t process = ::fork();
    const int error = errno;
    if (process == 0) {
        // Between fork and exec only functions that are safe in a signal handler.
        sigset_t none;
        ::sigemptyset(&none);
        ::sigprocmask(SIG_SETMASK, &none, nullptr);
        // Only the run's program handles signals. A closing terminal sends these to every process, and others
        // go to the program's group.
        ::signal(SIGINT, SIG_IGN);
        ::signal(SIGHUP, SIG_IGN);
        ::setpgid(0, 0);
        ::signal(SIGTTOU, SIG_IGN);  // a group in the background may still print its errors
        ::dup2(input[0], STDIN_FILENO);
        ::dup2(output[1], STDOUT_FILENO);
        ::execve(program.c_str(), argumentPointers.data(), variables.data());
        ::_exit(127);
    }
    ::close(input[0]);
    ::close(output[1]);
    if (process < 0) {
        ::close(input[1]);
        ::close(output[0]);
        throwFailed(std::strerror(error));
    }
    server_ = process;
    input_ = input[1];
    output_ = output[0];
    const std::string url =
        (host.fingerprint ? "wss" : "ws") + std::string("://127.0.0.1:") + std::to_string(host.port);
    write(url + '\n' + shown(host.code) + '\n');
}

void LocalWorkers::write(const std::string& lines) {
    for (std::size_t written = 0; written < lines.size();) {
        const ssize_t bytes = ::write(input_, lines.data() + written, lines.size() - written);
        if (bytes < 0 && errno != EINTR) throwFailed(std::strerror(errno));
        if (bytes > 0) written += static_cast<std::size_t>(bytes);
    }
}

void LocalWorkers::start(int count, const net::HostPlace& host) {
    if (server_ == 0) startServer(host);
    std::string names;
    for (std::size_t number = processes_.size(); std::cmp_less(number, count); ++number)
        names += localWorkerName(number) + '\n';
    write(names);
    awaitStarts(static_cast<std::size_t>(count));
}

void LocalWorkers::restart(const std::string& name) {
    const std::size_t count = processes_.size();
    write(name + '\n');
    awaitStarts(count + 1);
    for (std::size_t number = 0; number < count; ++number)
        if (name == localWorkerName(number)) processes_[number] = processes_.back();
    processes_.pop_back();
}

void LocalWorkers::awaitStarts(std::size_t count) {
    while (processes_.size() < count)
        if (!readAnswers(kMostMilliseconds))
            throwFailed(ended_.empty() ? "the launcher process did not respond" : ended_.back());
}

bool LocalWorkers::readAnswers(int mostMilliseconds) {
    pollfd ready{output_, POLLIN, 0};
    if (::poll(&ready, 1, mostMilliseconds) <= 0) return mostMilliseconds == 0;
    if (!readMore(output_, unread_)) {
        ended_.push_back("the launcher process has exited");
        return false;
    }
    while (const auto line = takeLine(unread_)) {
        constexpr std::string_view kStarted = "started ", kEnded = "ended ";
        if (line->starts_with(kStarted)) {
            processes_.push_back(static_cast<pid_t>(std::atoi(line->c_str() + kStarted.size())));
            running_.insert(processes_.back());
        } else if (line->starts_with(kEnded)) {
            running_.erase(static_cast<pid_t>(std::atoi(line->c_str() + kEnded.size())));
            ended_.push_back("process " + line->substr(kEnded.size()));
        }
    }
    return true;
}

pid_t LocalWorkers::processNamed(const std::string& name) const {
    for (std::size_t number = 0; number < processes_.size(); ++number)
        if (name == localWorkerName(number)) return processes_[number];
    return 0;
}

bool LocalWorkers::awaitEnd(pid_t process, std::chrono::milliseconds timeout) {
    const auto due = std::chrono::steady_clock::now() + timeout;
    readAnswers(0);
    while (running_.contains(process)) {
        const auto left =
            std::chrono::ceil<std::chrono::milliseconds>(due - std::chrono::steady_clock::now());
        if (left.count() <= 0 || !readAnswers(static_cast<int>(left.count()))) return false;
    }
    return true;
}

std::optional<std::string> LocalWorkers::ended() {
    if (ended_.empty()) readAnswers(0);
    if (ended_.empty()) return std::nullopt;
    std::string first = std::move(ended_.front());
    ended_.pop_front();
    return first;
}

}  // namespace rondo::cli
