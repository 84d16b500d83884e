#include "engine/comm/local/local_network.h"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <condition_variable>
#include <deque>
#include <mutex>
#include <optional>
#include <thread>

#include "engine/base/pulse.h"
#include "engine/comm/transfer_log.h"

namespace rondo {

namespace {

/// Lets a thread wait until another one changes something and calls ring(). If there is a core for every
/// thread, it spins for up to 1 ms first. A thread that has slept starts its next step late and with cold
/// caches, which makes its peers wait and sleep in turn.
class Doorbell {
  public:
    explicit Doorbell(bool spin) : spin_(spin) {}

    void ring() {
        rings_.fetch_add(1, std::memory_order_seq_cst);
        if (sleeping_.load(std::memory_order_seq_cst)) {
            // Taken so that the sleeper either hasn't checked yet or is inside wait().
            { const std::lock_guard lock(mutex_); }
            rung_.notify_all();
        }
    }

    /// Returns true as soon as `ready()` does, which is called again after each ring; false if the deadline
    /// passes first.
    template <class Ready>
    bool wait(Ready&& ready, std::optional<std::chrono::steady_clock::time_point> deadline) {
        std::uint32_t seen = rings_.load(std::memory_order_acquire);
        if (ready()) return true;
        const auto waiting = Pulse::waiting();
        if (spin_) {
            const auto until = std::chrono::steady_clock::now() + std::chrono::milliseconds(1);
            do {
                for (int i = 0; i < 64; ++i) {
                    pauseCpu();
                    const std::uint32_t now = rings_.load(std::memory_order_acquire);
                    if (now == seen) continue;
                    seen = now;
                    if (ready()) return true;
                }
                // The awaited thread may need this core.
                std::this_thread::yield();
            } while (std::chrono::steady_clock::now() < until);
        }
        std::unique_lock lock(mutex_);
        sleeping_.store(true, std::memory_order_seq_cst);
        bool done = false;
        for (;;) {
            seen = rings_.load(std::memory_order_seq_cst);
            lock.unlock();
            done = ready();
            lock.lock();
            if (done) break;
            const auto rang = [&] { return rings_.load(std::memory_order_seq_cst) != seen; };
            if (!deadline)
                rung_.wait(lock, rang);
            else if (!rung_.wait_until(lock, *deadline, rang))
                break;
        }
        sleeping_.store(false, std::memory_order_relaxed);
        return done;
    }

  private:
    static void pauseCpu() {
#if defined(__x86_64__) || defined(__i386__)
        __builtin_ia32_pause();
#endif
    }
    std::atomic<std::uint32_t> rings_ = 0;
    std::atomic<bool> sleeping_ = false;
    std::mutex mutex_;
    std::condition_variable rung_;
    bool spin_;
};

using SteadyTime = std::chrono::steady_clock::time_point;

/// A send that the receiver has not finished reading. The sender owns it and waits for `done`; the receiver
/// reads the sender's memory through it.
struct PendingSend {
    Parcel parcel;
    Rank from;
    Nanoseconds begin{0};
    Nanoseconds readBegin{0}, readEnd{0};  ///< set by the receiver before `done`
    std::uint64_t id = 0;
    std::atomic<bool> done = false;
};

std::string words(Rank rank) {
    return "rank " + std::to_string(rank.value);
}

}  // namespace

class LocalCommunicator final : public Communicator, public LogsTransfers {
  public:
    LocalCommunicator(LocalNetwork& network, Rank rank, int worldSize, Lane lane, bool spin)
        : network_(network), rank_(rank), worldSize_(worldSize), lane_(lane), bell_(spin) {}

    Rank rank() const override { return rank_; }
    int worldSize() const override { return worldSize_; }
    void setDeadline(std::optional<std::chrono::nanoseconds> deadline) override { deadline_ = deadline; }

    SendTicket beginSend(Rank to, const Parcel& parcel) override {
        throwIfCancelled();
        if (parcel.traffic == Traffic::Data) meter.count(to, parcel.payloadBytes, parcel.payloadBytes);
        PendingSend& send = unusedSend();
        send.parcel = parcel;
        send.from = rank_;
        send.begin = network_.now_();
        send.id = ++lastTicket_;
        send.done.store(false, std::memory_order_relaxed);
        LocalCommunicator& receiver = peer(to);
        {
            const std::lock_guard lock(receiver.mutex_);
            receiver.inbox_.push_back(&send);
        }
        receiver.bell_.ring();
        pending_.push_back({&send, to});
        return {send.id};
    }

    void finishSend(SendTicket ticket) override {
        const auto place = std::find_if(pending_.begin(), pending_.end(),
                                        [&](const Pending& u) { return u.send->id == ticket.id; });
        if (place == pending_.end()) return;
        const Pending pending = *place;
        const Nanoseconds called = network_.now_();
        const auto received = [&] { return pending.send->done.load(std::memory_order_acquire); };
        if (!waitFor(received, [&] { return network_.left(pending.to); }) && !received()) {
            const bool gone = network_.left(pending.to);
            throwAfterTakingBack(
                gone ? CommError::Kind::PeerGone : CommError::Kind::Deadline,
                gone ? words(pending.to) + " exited without receiving from " + words(rank_)
                     : words(rank_) + " timed out waiting for " + words(pending.to) + " to receive");
        }
        transfers_.waited(called, pending.send->readBegin, pending.to);
        if (pending.send->parcel.traffic == Traffic::Data)
            transfers_.sent(pending.send->readBegin, pending.send->readEnd, pending.to);
        std::erase_if(pending_, [&](const Pending& u) { return u.send == pending.send; });
        free_.push_back(pending.send);
    }

    std::int64_t receive(Rank from, Tag tag, FunctionRef<void(ReceivedBytes)> consume) override {
        PendingSend* found =
            await([&](const PendingSend& send) { return send.from == from && send.parcel.tag == tag; },
                  [&] { return network_.left(from); }, words(from));
        return take(*found, [&](Rank, ReceivedBytes bytes) { consume(bytes); });
    }

    Rank receiveAny(Tag tag, FunctionRef<void(Rank, ReceivedBytes)> consume) override {
        PendingSend* found = await([&](const PendingSend& send) { return send.parcel.tag == tag; },
                                   [&] { return network_.allOthersLeft(rank_); }, "any rank");
        const Rank from = found->from;
        take(*found, consume);
        return from;
    }

    void wake() { bell_.ring(); }

    /// Takes back all pending sends: no peer may read this rank's memory once its thread unwinds.
    void takeBackEverything() {
        for (const Pending& pending : std::exchange(pending_, {})) takeBack(pending);
    }

    TrafficMeter meter;
    DeliveryObserver* observer = nullptr;

  private:
    struct Pending {
        PendingSend* send;
        Rank to;
    };

    LocalCommunicator& peer(Rank rank) {
        return *network_.ends_[rank.index() * 2 + static_cast<std::size_t>(lane_)];
    }
    PendingSend& unusedSend() {
        if (free_.empty()) {
            all_.emplace_back();
            return all_.back();
        }
        PendingSend* send = free_.back();
        free_.pop_back();
        return *send;
    }
    void throwIfCancelled() {
        if (!network_.cancelled(rank_)) return;
        takeBackEverything();
        throw CommError(CommError::Kind::Cancelled, "the run was cancelled");
    }

    [[noreturn]] void throwAfterTakingBack(CommError::Kind kind, const std::string& what) {
        throwIfCancelled();
        takeBackEverything();
        throw CommError(kind, what);
    }

    /// Waits until `ready()`. False if the run is cancelled, the deadline passes, or `hopeless()` says that
    /// it never will be; `ready()` is checked once more after that.
    template <class Ready, class Hopeless>
    bool waitFor(Ready&& ready, Hopeless&& hopeless) {
        std::optional<SteadyTime> deadline;
        if (deadline_) deadline = std::chrono::steady_clock::now() + *deadline_;
        bool success = false;
        bell_.wait(
            [&] {
                const bool over = network_.cancelled(rank_) || hopeless();
                success = ready();
                return success || over;
            },
            deadline);
        return success;
    }

    template <class Matches, class Hopeless>
    PendingSend* await(Matches&& matches, Hopeless&& hopeless, const std::string& sender) {
        throwIfCancelled();
        const Nanoseconds called = network_.now_();
        PendingSend* found = nullptr;
        const bool arrived = waitFor(
            [&] {
                const std::lock_guard lock(mutex_);
                auto place = inbox_.end();
                for (auto i = inbox_.begin(); i != inbox_.end(); ++i)
                    if (matches(**i)) {
                        place = i;
                        break;
                    }
                if (place == inbox_.end()) return false;
                found = *place;
                inbox_.erase(place);
                return true;
            },
            hopeless);
        if (arrived) {
            found->readBegin = network_.now_();
            transfers_.waited(called, found->readBegin, found->from);
            return found;
        }
        const bool gone = hopeless();
        throwAfterTakingBack(gone ? CommError::Kind::PeerGone : CommError::Kind::Deadline,
                             words(rank_) + (gone ? " was waiting for " + sender + ", which has exited"
                                                  : " timed out waiting for " + sender));
    }

    std::int64_t take(PendingSend& send, FunctionRef<void(Rank, ReceivedBytes)> consume) {
        // The sender may reuse all of this once `done` is set, so copy it first.
        const Parcel parcel = send.parcel;
        const Rank from = send.from;
        const Nanoseconds begin = send.begin;
        struct Release {  // even if `consume` throws: the sender must not wait for ever
            PendingSend& send;
            LocalCommunicator& sender;
            ~Release() {
                send.done.store(true, std::memory_order_release);
                sender.bell_.ring();
            }
        };
        Nanoseconds end{0};
        try {
            const Release release{send, peer(from)};
            consume(from, parcel.bytes);
            end = send.readEnd = network_.now_();
        } catch (...) {
            takeBackEverything();
            throw;
        }
        if (observer && parcel.traffic == Traffic::Data)
            observer->delivered({from, rank_, parcel.payloadBytes, parcel.payloadBytes, parcel.bucket,
                                 parcel.chunk, begin, end, parcel.microBatch, parcel.carries});
        return parcel.payloadBytes;
    }

    void takeBack(const Pending& pending) {
        LocalCommunicator& receiver = peer(pending.to);
        bool unread = false;
        {
            const std::lock_guard lock(receiver.mutex_);
            unread = std::erase(receiver.inbox_, pending.send) > 0;
        }
        // If it isn't in the inbox, the receiver is reading it right now and will set `done`, cancelled or
        // not.
        if (!unread) bell_.wait([&] { return pending.send->done.load(std::memory_order_acquire); }, {});
        free_.push_back(pending.send);
    }

    LocalNetwork& network_;
    const Rank rank_;
    const int worldSize_;
    const Lane lane_;
    Doorbell bell_;
    std::optional<std::chrono::nanoseconds> deadline_;

    std::mutex mutex_;
    std::deque<PendingSend*> inbox_;  // guarded by mutex_; everything else belongs to the lane's thread

    std::deque<PendingSend> all_;
    std::vector<PendingSend*> free_;
    std::vector<Pending> pending_;
    std::uint64_t lastTicket_ = 0;
};

LocalNetwork::LocalNetwork(int worldSize, bool spin, std::function<Nanoseconds()> now)
    : left_(static_cast<std::size_t>(worldSize)), cancelled_(left_.size()), now_(std::move(now)) {
    for (int rank = 0; rank < worldSize; ++rank)
        for (const Lane lane : {Lane::Compute, Lane::Communication})
            ends_.push_back(std::make_unique<LocalCommunicator>(*this, Rank{rank}, worldSize, lane, spin));
}

LocalNetwork::~LocalNetwork() = default;

Communicator& LocalNetwork::communicator(Rank rank, Lane lane) {
    return *ends_[rank.index() * 2 + static_cast<std::size_t>(lane)];
}

const TrafficMeter& LocalNetwork::meter(Rank rank, Lane lane) const {
    return ends_[rank.index() * 2 + static_cast<std::size_t>(lane)]->meter;
}

void LocalNetwork::observe(Rank rank, Lane lane, DeliveryObserver* observer) {
    ends_[rank.index() * 2 + static_cast<std::size_t>(lane)]->observer = observer;
}

bool LocalNetwork::left(Rank rank) const {
    return left_[rank.index()].load(std::memory_order_acquire);
}

bool LocalNetwork::cancelled(Rank rank) const {
    return cancelled_[rank.index()].load(std::memory_order_acquire);
}

bool LocalNetwork::allOthersLeft(Rank rank) const {
    for (std::size_t other = 0; other < left_.size(); ++other)
        if (other != rank.index() && !left_[other].load(std::memory_order_acquire)) return false;
    return true;
}

void LocalNetwork::leave(Rank rank) {
    left_[rank.index()].store(true, std::memory_order_release);
    for (const auto& end : ends_) end->wake();
}

void LocalNetwork::cancel() {
    for (std::atomic<bool>& cancelled : cancelled_) cancelled.store(true, std::memory_order_release);
    for (const auto& end : ends_) end->wake();
}

void LocalNetwork::cancel(Rank rank) {
    cancelled_[rank.index()].store(true, std::memory_order_release);
    for (const auto& end : ends_)
        if (end->rank() == rank) end->wake();
}

}  // namespace rondo
