#include "app/command_line/interrupt.h"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <unistd.h>

#include <atomic>
#include <cerrno>
#include <chrono>
#include <string_view>
#include <system_error>
#include <thread>
#include <utility>

#include "engine/base/platform/descriptors.h"

namespace rondo::cli {

namespace {

/// Wakes a thread that waits for its reading end.
struct WakePipe {
    int reads = -1, writes = -1;
    WakePipe() {
        int ends[2];
        if (!platform::openPipe(ends)) throw std::system_error(errno, std::generic_category(), "pipe");
        reads = ends[0];
        writes = ends[1];
    }
    ~WakePipe() {
        ::close(reads);
        ::close(writes);
    }
    WakePipe(const WakePipe&) = delete;
    WakePipe& operator=(const WakePipe&) = delete;
    void wake() const {
        const char byte = 1;
        (void)!::write(writes, &byte, 1);
    }
};

// A signal handler may do little more than write to a descriptor. Blocking the signals and waiting for them
// on a thread wouldn't work: OpenBLAS starts threads before main, and the signals would reach those.
std::atomic<int> signalledDescriptor = -1;

void handleSignal(int number) {
    const int saved = errno;
    const auto byte = static_cast<char>(number);
    if (const int descriptor = signalledDescriptor; descriptor >= 0) (void)!::write(descriptor, &byte, 1);
    errno = saved;
}

}  // namespace

struct Interrupt::Impl {
    std::function<void()> onFirst;
    WakePipe pipe;
    struct sigaction before[3];
    std::atomic<bool> closing = false;
    std::chrono::steady_clock::time_point terminatedUntil;  ///< on a busy computer, a repeat may come late
    std::thread thread;

    /// `timeout` signals a process and then its group. Both are one request, so the second is discarded.
    void discardRepeats() const {
        constexpr int kRepeatWithinMs = 50;
        char byte = 0;
        if (pollfd repeat{pipe.reads, POLLIN, 0}; ::poll(&repeat, 1, kRepeatWithinMs) > 0)
            (void)!::read(pipe.reads, &byte, 1);
    }

    void serve() {
        char byte = 0;
        for (bool first = true, asked = false;; first = false) {
            while (::read(pipe.reads, &byte, 1) < 0 && errno == EINTR) {
            }
            if (first && !closing) discardRepeats();
            if (closing) return;
            // A terminal that closes hangs up twice, and a logout adds SIGTERM.
            const bool isRepeat = byte == SIGTERM && std::chrono::steady_clock::now() < terminatedUntil;
            if (byte != SIGHUP && !isRepeat && std::exchange(asked, true)) _exit(130);
            if (byte == SIGTERM) terminatedUntil = std::chrono::steady_clock::now() + std::chrono::seconds(1);
            if (first) onFirst();
        }
    }
};

Interrupt::Interrupt(std::function<void()> onFirst) : impl_(std::make_unique<Impl>()) {
    impl_->onFirst = std::move(onFirst);
    signalledDescriptor = impl_->pipe.writes;
    struct sigaction action = {};
    action.sa_handler = handleSignal;
    action.sa_flags = SA_RESTART;
    // Also where the shell has SIGINT ignored, as it does for background jobs: `kill -INT` then still stops a
    // run.
    sigaction(SIGINT, &action, &impl_->before[0]);
    sigaction(SIGTERM, &action, &impl_->before[1]);
    sigaction(SIGHUP, nullptr, &impl_->before[2]);
    if (impl_->before[2].sa_handler != SIG_IGN) sigaction(SIGHUP, &action, nullptr);  // nohup ignores it
    impl_->thread = std::thread([this] { impl_->serve(); });
}

Interrupt::~Interrupt() {
    sigaction(SIGINT, &impl_->before[0], nullptr);
    sigaction(SIGTERM, &impl_->before[1], nullptr);
    sigaction(SIGHUP, &impl_->before[2], nullptr);
    signalledDescriptor = -1;
    impl_->closing = true;
    impl_->pipe.wake();
    impl_->thread.join();
}

struct InputReader::Impl {
    static constexpr std::size_t kLongestLine = 4096;
    std::function<void()> onEnd;
    std::function<void(const std::string&)> onLine;
    std::string line;
    WakePipe closing;
    std::thread thread;

    static bool inBackground() {
        const pid_t front = ::tcgetpgrp(STDIN_FILENO);
        return front > 0 && front != ::getpgrp();
    }
    void take(std::string_view bytes) {
        for (const char c : bytes) {
            if (c == '\n')
                onLine(std::exchange(line, {}));
            else if (c != '\r' && line.size() < kLongestLine)
                line += c;
        }
    }
    void serve() {
        constexpr int kLookAgainMs = 250;  // no signal says that a running job has come to the front
        for (;;) {
            const bool waits = inBackground();
            pollfd both[] = {{waits ? -1 : STDIN_FILENO, POLLIN, 0}, {closing.reads, POLLIN, 0}};
            if (::poll(both, 2, waits ? kLookAgainMs : -1) < 0 && errno != EINTR) return;
            if (both[1].revents != 0) return;
            if (both[0].revents == 0 || inBackground()) continue;
            char bytes[4096];
            const ssize_t count = ::read(STDIN_FILENO, bytes, sizeof bytes);
            if (count > 0 && onLine) take({bytes, static_cast<std::size_t>(count)});
            if (count > 0 || (count < 0 && (errno == EINTR || errno == EAGAIN))) continue;
            return onEnd();
        }
    }
};

InputReader::InputReader(std::function<void()> onEnd, std::function<void(const std::string&)> onLine)
    : impl_(std::make_unique<Impl>()) {
    impl_->onLine = std::move(onLine);
    impl_->onEnd = std::move(onEnd);
    impl_->thread = std::thread([impl = impl_.get()] { impl->serve(); });
}

InputReader::~InputReader() {
    impl_->closing.wake();
    impl_->thread.join();
}

}  // namespace rondo::cli
