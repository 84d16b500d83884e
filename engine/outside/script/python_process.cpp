#include "engine/outside/script/python_process.h"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <system_error>
#include <utility>

#include "engine/base/platform/bubblewrap.h"
#include "engine/base/platform/descriptors.h"

namespace rondo {

namespace {

constexpr std::size_t kPipeBytes = 1 << 16, kMaxBatchBytes = 1 << 26;

/// The user's environment, with what makes a run repeat exactly.
std::vector<std::string> scriptEnvironment(PythonProcess::Gpus gpus,
                                           const std::optional<platform::Confinement>& confinement) {
    std::vector<std::string> fixed{"OMP_NUM_THREADS=1",          "MKL_NUM_THREADS=1",
                                   "OPENBLAS_NUM_THREADS=1",     "PYTHONHASHSEED=0",
                                   "PYTHONUNBUFFERED=1",         "PYTHONIOENCODING=utf-8:replace",
                                   "TORCH_DISTRIBUTED_DEBUG=OFF"};
    if (gpus == PythonProcess::Gpus::Hidden) fixed.emplace_back("CUDA_VISIBLE_DEVICES=");
    if (confinement) fixed.push_back("TMPDIR=" + confinement->writable);
    std::vector<std::string> all = fixed;
    for (char** entry = environ; *entry; ++entry) {
        const std::string_view variable = *entry, name = variable.substr(0, variable.find('=') + 1);
        if (confinement && !platform::isNeededVariable(variable.substr(0, variable.find('=')))) continue;
        if (std::ranges::none_of(fixed, [name](const std::string& own) { return own.starts_with(name); }))
            all.emplace_back(variable);
    }
    return all;
}

std::vector<char*> nullTerminated(std::vector<std::string>& texts) {
    std::vector<char*> pointers(texts.size() + 1, nullptr);
    std::ranges::transform(texts, pointers.begin(), [](std::string& text) { return text.data(); });
    return pointers;
}

/// What a terminal would show in the end: the last version of a progress bar, and no colour codes.
std::string settledLine(std::string_view line) {
    while (line.ends_with('\r')) line.remove_suffix(1);
    line.remove_prefix(line.rfind('\r') + 1);
    std::string plain;
    for (std::size_t escape = 0; (escape = line.find("\x1b[")) != std::string_view::npos;) {
        plain += line.substr(0, escape);
        line.remove_prefix(std::min(line.find_first_not_of("0123456789;?", escape + 2), line.size() - 1) + 1);
    }
    return plain.append(line);
}

}  // namespace

void PythonProcess::Descriptor::close() {
    if (number >= 0) ::close(std::exchange(number, -1));
}

PythonProcess::PythonProcess(std::vector<std::string> command, const std::string& folder, Listener listener,
                             Gpus gpus, const std::optional<platform::Confinement>& confinement)
    : listener_(std::move(listener)) {
    std::array<Descriptor, kChannels> childEnds;
    for (const Channel channel : {kOutput, kErrors, kRequests}) {
        int ends[2];
        if (!(channel == kRequests ? platform::openSocketPair(ends) : platform::openPipe(ends)))
            throw std::system_error(errno, std::generic_category(), "cannot start Python");
        ends_[channel].number = ends[0];
        childEnds[channel].number = ends[1];
    }
    std::vector<std::string> environment = scriptEnvironment(gpus, confinement);
    std::optional<platform::LandlockRules> rules;
    if (confinement) rules.emplace(*confinement);
    const std::vector<char*> arguments = nullTerminated(command), variables = nullTerminated(environment);
    pid_ = ::fork();
    if (pid_ < 0) throw std::system_error(errno, std::generic_category(), "cannot start Python");
    ::setpgid(pid_, 0);  // in both processes, so that neither depends on the other's progress
    if (pid_ > 0) return;

    // The channels become the descriptors 1, 2 and 3.
    for (const Channel channel : {kOutput, kErrors, kRequests})
        ::dup2(childEnds[channel].number, static_cast<int>(channel) + 1);
    ::close(STDIN_FILENO);
    if (::open("/dev/null", O_RDONLY) == STDIN_FILENO && (folder.empty() || ::chdir(folder.c_str()) == 0) &&
        (!rules || rules->enforce()))
        ::execve(arguments.front(), arguments.data(), variables.data());
    ::_exit(127);
}

PythonProcess::~PythonProcess() {
    ::kill(-pid_, SIGKILL);
    while (::waitpid(pid_, nullptr, 0) < 0 && errno == EINTR) continue;
    // The socket hangs up when the last rank is gone.
    pollfd socket{ends_[kRequests].number, 0, 0};
    if (socket.fd >= 0) ::poll(&socket, 1, 2000);
}

void PythonProcess::pump() {
    // Requests are polled first, so that whatever a rank printed before them is seen in the same call.
    constexpr std::array kOrder{kRequests, kOutput, kErrors};
    std::array<pollfd, kChannels> polled{};
    for (std::size_t i = 0; i < kChannels; ++i) polled[i] = {ends_[kOrder[i]].number, POLLIN, 0};
    if (::poll(polled.data(), polled.size(), 100) <= 0) {
        siginfo_t exited{};  // its ranks would keep the socket open
        ::waitid(P_PID, static_cast<id_t>(pid_), &exited, WEXITED | WNOHANG | WNOWAIT);
        if (exited.si_pid == pid_) ::kill(-pid_, SIGKILL);
        return;
    }
    for (std::size_t i = 0; i < kChannels; ++i) {
        if (polled[i].revents == 0) continue;
        const Channel channel = kOrder[i];
        char bytes[kPipeBytes];
        const ssize_t count = ::read(polled[i].fd, bytes, sizeof bytes);
        if (count > 0)
            unread_[channel].append(bytes, static_cast<std::size_t>(count));
        else if (count == 0 || errno != EINTR)
            ends_[channel].close();
        if (channel != kRequests) passLines(channel);
    }
}

void PythonProcess::passLines(Channel channel) {
    std::string& text = unread_[channel];
    if (text.size() - (text.rfind('\n') + 1) > kPipeBytes) text += '\n';
    std::size_t begin = 0;
    for (std::size_t end = 0; (end = text.find('\n', begin)) != std::string::npos; begin = end + 1)
        listener_.onOutput(settledLine(std::string_view(text).substr(begin, end - begin)),
                           channel == kErrors);
    text.erase(0, begin);
}

void PythonProcess::flushOutput() {
    for (const Channel channel : {kOutput, kErrors}) {
        if (!unread_[channel].empty()) unread_[channel] += '\n';
        passLines(channel);
    }
}

std::optional<std::vector<RankRequest>> PythonProcess::takeBatch() {
    std::string& text = unread_[kRequests];
    requireProtocol(text.size() < kMaxBatchBytes, "a line is too long");
    if (!text.ends_with('\n')) return std::nullopt;
    return parseRankRequests(std::exchange(text, {}));
}

std::vector<RankRequest> PythonProcess::receive() {
    while (ends_[kRequests].number >= 0) {
        if (listener_.shouldStop()) throw ScriptInterrupted();
        pump();
        if (auto batch = takeBatch()) return *std::move(batch);
    }
    throw std::runtime_error("the script's Python process ended unexpectedly");
}

std::vector<RankRequest> PythonProcess::exchange(const boost::json::object& answer) {
    const std::string line = boost::json::serialize(answer) + '\n';
    for (std::string_view rest = line; !rest.empty();) {
        const ssize_t sent = ::send(ends_[kRequests].number, rest.data(), rest.size(), MSG_NOSIGNAL);
        if (sent < 0 && errno != EINTR) break;  // receive() reports it
        rest.remove_prefix(static_cast<std::size_t>(std::max<ssize_t>(0, sent)));
    }
    return receive();
}

std::optional<RankRequest> PythonProcess::position() {
    const std::optional<pid_t> python = isWrapped_ ? platform::firstChildOf(pid_) : pid_;
    if (!python) return std::nullopt;
    ::kill(*python, SIGUSR1);
    const Nanoseconds deadline = steadyNow() + std::chrono::seconds(1);
    while (steadyNow() < deadline && ends_[kRequests].number >= 0) {
        pump();
        if (const auto batch = takeBatch()) return batch->back();
    }
    return std::nullopt;
}

}  // namespace rondo
