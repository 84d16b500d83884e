#include "engine/comm/gloo/cancellable_wait.h"

#include <gloo/common/error.h>

#include <algorithm>
#include <stdexcept>

#include "engine/base/pulse.h"

namespace rondo {

namespace {
/// Gloo doesn't fail a wait if its peer was lost in the middle of a message, so waits check for that this
/// often.
constexpr std::chrono::milliseconds kLookEvery{50};
/// Passed as Gloo's time limit, which would close all connections if it were reached. (Its clock can't hold
/// "for ever".)
constexpr std::chrono::hours kForever{24 * 365};
}  // namespace

Watchdog::Watchdog(std::vector<Look> looks) : looks_(std::move(looks)), thread_([this] { watch(); }) {}

Watchdog::~Watchdog() {
    {
        const std::lock_guard lock(mutex_);
        ending_ = true;
    }
    called_.notify_one();
    thread_.join();
}

void Watchdog::expect(Time at) {
    const Time::rep until = sleepsUntil_.load(std::memory_order_seq_cst);
    if (until != 0 && until <= at.time_since_epoch().count()) return;
    {
        const std::lock_guard lock(mutex_);
        pending_ = true;
    }
    called_.notify_one();
}

void Watchdog::watch() {
    std::unique_lock lock(mutex_);
    while (!ending_) {
        pending_ = false;
        lock.unlock();
        // A wait that begins from here on calls expect(), since its look may be over already.
        sleepsUntil_.store(0, std::memory_order_seq_cst);
        Time next = Time::max();
        for (const Look& look : looks_) next = std::min(next, look(std::chrono::steady_clock::now()));
        sleepsUntil_.store(next.time_since_epoch().count(), std::memory_order_seq_cst);
        lock.lock();
        const auto called = [this] { return pending_ || ending_; };
        if (next == Time::max())
            called_.wait(lock, called);
        else
            called_.wait_until(lock, next, called);
    }
}

CancellableWait::Outcome CancellableWait::await(GlooBuffer& buffer, Direction direction, int* peer, Time due,
                                                FunctionRef<bool()> hopeless) {
    const auto waiting = Pulse::waiting();
    words_.clear();
    bool lastLook = false;
    for (;;) {
        const Time lookAt = std::min(due, std::chrono::steady_clock::now() + kLookEvery);
        {
            const std::lock_guard lock(mutex_);
            if (cancelled()) return Outcome::Cancelled;
            buffer_ = &buffer;
            direction_ = direction;
            lookAt_ = lookAt;
        }
        watchdog_->expect(lookAt);
        bool done = false, failed = false;
        try {
            done = direction == Direction::Send ? buffer.waitSend(peer, kForever)
                                                : buffer.waitRecv(peer, kForever);
        } catch (const gloo::Exception& error) {
            failed = true;
            words_ = error.what();
        }
        {
            const std::lock_guard lock(mutex_);
            buffer_ = nullptr;
        }
        if (done) return Outcome::Done;
        if (cancelled()) return Outcome::Cancelled;
        if (failed || lastLook) return Outcome::Gone;
        if (std::chrono::steady_clock::now() >= due) return Outcome::Deadline;
        lastLook = hopeless();
    }
}

CancellableWait::Time CancellableWait::look(Time now) {
    const std::lock_guard lock(mutex_);
    if (!buffer_) return Time::max();
    if (now < lookAt_) return lookAt_;
    wake();
    lookAt_ = now + kLookEvery;
    return lookAt_;
}

void CancellableWait::cancel() {
    const std::lock_guard lock(mutex_);
    cancelled_.store(true, std::memory_order_release);
    if (buffer_) wake();
}

void CancellableWait::wake() {
    if (direction_ == Direction::Send)
        buffer_->abortWaitSend();
    else
        buffer_->abortWaitRecv();
}

namespace {

using Milliseconds = std::chrono::milliseconds;

class WatchedBuffer final : public GlooBuffer {
  public:
    WatchedBuffer(std::unique_ptr<GlooBuffer> inner, const CancellableContext::Wait& wait)
        : GlooBuffer(inner->ptr, inner->size), inner_(std::move(inner)), wait_(wait) {}
    bool waitRecv(int* peer, Milliseconds) override {
        wait_(*inner_, CancellableWait::Direction::Receive, peer);
        return true;
    }
    bool waitSend(int* peer, Milliseconds) override {
        wait_(*inner_, CancellableWait::Direction::Send, peer);
        return true;
    }
    void abortWaitRecv() override { inner_->abortWaitRecv(); }
    void abortWaitSend() override { inner_->abortWaitSend(); }
    void send(int to, std::uint64_t slot, std::size_t offset, std::size_t bytes) override {
        inner_->send(to, slot, offset, bytes);
    }
    void recv(int from, std::uint64_t slot, std::size_t offset, std::size_t bytes) override {
        inner_->recv(from, slot, offset, bytes);
    }
    void recv(std::vector<int> from, std::uint64_t slot, std::size_t offset, std::size_t bytes) override {
        inner_->recv(std::move(from), slot, offset, bytes);
    }

  private:
    std::unique_ptr<GlooBuffer> inner_;
    const CancellableContext::Wait& wait_;
};

class WatchedTransport final : public gloo::transport::Context {
  public:
    WatchedTransport(std::shared_ptr<gloo::Context> inner, CancellableContext::Wait wait)
        : Context(inner->rank, inner->size), inner_(std::move(inner)), wait_(std::move(wait)) {}
    std::unique_ptr<gloo::transport::Pair>& getPair(int rank) override { return inner_->getPair(rank); }
    std::unique_ptr<gloo::transport::Pair>& createPair(int) override {
        throw std::logic_error("the connections belong to another Gloo context");
    }
    std::unique_ptr<GlooBuffer> createUnboundBuffer(void* memory, std::size_t bytes) override {
        return std::make_unique<WatchedBuffer>(inner_->createUnboundBuffer(memory, bytes), wait_);
    }

  private:
    std::shared_ptr<gloo::Context> inner_;
    CancellableContext::Wait wait_;
};

}  // namespace

CancellableContext::CancellableContext(std::shared_ptr<gloo::Context> inner, Wait wait)
    : Context(inner->rank, inner->size) {
    setTimeout(inner->getTimeout());
    transportContext_ = std::make_shared<WatchedTransport>(std::move(inner), std::move(wait));
}

}  // namespace rondo
