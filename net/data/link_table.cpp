#include "net/data/link_table.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <limits>
#include <system_error>
#include <thread>
#include <tuple>

#include "engine/comm/communicator.h"

namespace rondo::net {

// Zeros are the initial state of both structs.
struct LinkTable::Header {
    SettledTime settled;
    std::uint64_t added;
    std::uint32_t slotsUsed;
    bool changed;  ///< a transfer was added since the last prediction
};

struct LinkTable::Slot {
    static constexpr std::uint8_t kSender = 1, kReceiver = 2;

    FairFlow flow;  ///< as it is at the settled time; its id is the slot's index
    std::uint64_t number;
    std::int64_t ready;  ///< in nanoseconds
    double begin, end;
    std::atomic<std::uint8_t> holders;  ///< the ends that may still ask for its times
    bool underWay, claimed;

    bool isFree() const { return !underWay && holders == 0; }
};

/// A stopped process may keep the lock, so it is given up after a while. Transfers then keep the times that
/// they have, until the coordinator notices that process.
class LinkTable::Lock {
  public:
    explicit Lock(LinkTable& table) : threads_(table.mutex_), file_(table.file_) {
        const auto until = std::chrono::steady_clock::now() + std::chrono::seconds(5);
        while (::flock(file_, LOCK_EX | LOCK_NB) != 0) {
            if (std::chrono::steady_clock::now() > until) return;
            std::this_thread::sleep_for(std::chrono::microseconds(20));
        }
        held_ = true;
    }
    ~Lock() {
        if (held_) ::flock(file_, LOCK_UN);
    }
    Lock(const Lock&) = delete;
    Lock& operator=(const Lock&) = delete;

    explicit operator bool() const { return held_; }

  private:
    const std::lock_guard<std::mutex> threads_;
    const int file_;
    bool held_ = false;
};

/// One end's view of a slot. Its `end` is a prediction that is renewed whenever it has come.
class LinkTable::Transfer final : public TransferTimes {
  public:
    /// The caller has the lock.
    Transfer(std::shared_ptr<LinkTable> table, Slot& slot, std::uint8_t holder)
        : table_(std::move(table)), slot_(slot), holder_(holder) {
        readTimes();
    }
    ~Transfer() override { slot_.holders &= static_cast<std::uint8_t>(~holder_); }
    Transfer(const Transfer&) = delete;
    Transfer& operator=(const Transfer&) = delete;

    bool update(Nanoseconds now) override {
        const Nanoseconds predicted = end;
        if (hasEnded_ || predicted > now) return false;
        if (const Lock lock(*table_); lock) {
            table_->predict();
            readTimes();
        }
        hasEnded_ = end.load() <= now;
        return end.load() > predicted;
    }

  private:
    void readTimes() {
        begin = nanosecondsOf(picosecondsOf(slot_.begin));
        end = nanosecondsOf(picosecondsOf(slot_.end));
    }

    const std::shared_ptr<LinkTable> table_;
    Slot& slot_;
    const std::uint8_t holder_;
    bool hasEnded_ = false;
};

LinkTable::LinkTable(const std::string& name, ClusterLinks links, int ranks)
    : links_(std::move(links)),
      ranks_(static_cast<std::uint32_t>(ranks)),
      sites_(static_cast<std::uint32_t>(links_.sitesOf(ranks))),
      slotCount_(16'384 + 2 * ranks_ * ranks_),
      capacities_(2 * ranks_ + 3 * sites_ + 1),
      name_("/rondo-links-" + name) {
    const auto describe = [this](NetworkLink::Kind kind, std::uint32_t count) {
        for (int index = 0; index < static_cast<int>(count); ++index)
            for (const bool outgoing : {true, false})
                capacities_[indexOf({{kind, index}, outgoing})] =
                    links_.terms({{kind, index}, outgoing}).bytesPerSecond;
    };
    describe(NetworkLink::Kind::Machine, ranks_);
    describe(NetworkLink::Kind::Uplink, sites_);
    describe(NetworkLink::Kind::Medium, sites_ + 1);

    const auto fail = [this](int error) {
        if (file_ >= 0) ::close(file_);
        removeName();
        throw CommError(
            CommError::Kind::PeerGone,
            "the processes cannot share their uplinks, because there is no shared memory in /dev/shm (" +
                std::generic_category().message(error) + "); use run_on simulated");
    };
    const std::size_t bytes = sizeof(Header) + slotCount_ * sizeof(Slot);
    file_ = ::shm_open(name_.c_str(), O_RDWR | O_CREAT, S_IRUSR | S_IWUSR);
    struct stat status {};
    if (file_ < 0 || ::fstat(file_, &status) != 0) fail(errno);
    if (status.st_uid != ::geteuid()) fail(EACCES);
    // Unlike ftruncate, this fails now if the memory is missing, instead of at the first use.
    if (const int error = ::posix_fallocate(file_, 0, static_cast<off_t>(bytes))) fail(error);
    void* const memory = ::mmap(nullptr, bytes, PROT_READ | PROT_WRITE, MAP_SHARED, file_, 0);
    if (memory == MAP_FAILED) fail(errno);
    header_ = static_cast<Header*>(memory);
}

LinkTable::~LinkTable() {
    removeName();
    ::munmap(header_, sizeof(Header) + slotCount_ * sizeof(Slot));
    ::close(file_);
}

void LinkTable::removeName() {
    if (!name_.empty()) ::shm_unlink(std::exchange(name_, {}).c_str());
}

std::uint32_t LinkTable::indexOf(LinkDirection direction) const {
    const auto index = static_cast<std::uint32_t>(direction.link.index), side = direction.outgoing ? 0U : 1U;
    if (direction.link.kind == NetworkLink::Kind::Machine) return 2 * index + side;
    if (direction.link.kind == NetworkLink::Kind::Uplink) return 2 * (ranks_ + index) + side;
    return 2 * (ranks_ + sites_) + index;
}

std::span<LinkTable::Slot> LinkTable::usedSlots() const {
    static_assert(sizeof(Header) % alignof(Slot) == 0 && std::atomic<std::uint8_t>::is_always_lock_free);
    return {reinterpret_cast<Slot*>(header_ + 1), header_->slotsUsed};
}

std::shared_ptr<TransferTimes> LinkTable::add(Rank from, Rank to, double bytes, double maxRate,
                                              Nanoseconds ready) {
    const Lock lock(*this);
    if (!lock) return nullptr;
    const auto index =
        static_cast<std::uint32_t>(std::ranges::find_if(usedSlots(), &Slot::isFree) - usedSlots().begin());
    if (index == slotCount_)
        throw CommError(CommError::Kind::Deadlock,
                        "more than " + std::to_string(slotCount_) +
                            " messages are on the shared links at once; use run_on simulated");
    header_->slotsUsed = std::max(header_->slotsUsed, index + 1);
    FairFlow flow{
        index,           from.value * static_cast<std::int32_t>(ranks_) + to.value, 0, {}, bytes, maxRate,
        secondsOf(ready)};
    for (const LinkDirection direction : links_.path(from.value, to.value))
        flow.links.at(flow.linkCount++) = indexOf(direction);

    Slot& slot = usedSlots()[index];
    slot.flow = flow;
    slot.number = header_->added++;
    slot.ready = ready.count();
    slot.begin = flow.ready;
    slot.end = flow.ready + bytes / maxRate;
    slot.claimed = false;
    slot.holders = Slot::kSender | Slot::kReceiver;  // and only now is the slot taken
    slot.underWay = true;
    header_->settled.add(flow.ready);
    header_->changed = true;
    return std::make_shared<Transfer>(shared_from_this(), slot, Slot::kSender);
}

std::shared_ptr<TransferTimes> LinkTable::claim(Rank from, Rank to, Nanoseconds ready) {
    const Lock lock(*this);
    if (!lock) return nullptr;
    const std::int32_t connection = from.value * static_cast<std::int32_t>(ranks_) + to.value;
    Slot* earliest = nullptr;
    for (Slot& slot : usedSlots()) {
        const bool matches = slot.flow.connection == connection && slot.ready == ready.count() &&
                             !slot.claimed && (slot.holders & Slot::kReceiver) != 0;
        if (matches && (!earliest || slot.number < earliest->number)) earliest = &slot;
    }
    if (!earliest) return nullptr;
    earliest->claimed = true;
    return std::make_shared<Transfer>(shared_from_this(), *earliest, Slot::kReceiver);
}

void LinkTable::predict() {
    if (!header_->changed) return;
    const std::span<Slot> slots = usedSlots();
    std::vector<FairFlow> flows;
    for (const Slot& slot : slots)
        if (slot.underWay) flows.push_back(slot.flow);
    std::ranges::sort(flows, {},
                      [&](const FairFlow& flow) { return std::tuple(flow.ready, slots[flow.id].number); });

    const auto begins = [&](std::uint32_t id, double at) { slots[id].begin = at; };
    const auto willEnd = [&](std::uint32_t id, double at) { slots[id].end = at; };
    const auto hasEnded = [&](std::uint32_t id, double at) {
        willEnd(id, at);
        slots[id].underWay = false;
    };
    const double before = header_->settled.reached(), settled = header_->settled.advance();
    advanceFlows(flows, capacities_, before, settled, {begins, hasEnded});
    for (const FairFlow& flow : flows) slots[flow.id].flow = flow;
    advanceFlows(flows, capacities_, settled, std::numeric_limits<double>::infinity(), {begins, willEnd});
    header_->changed = false;
}

}  // namespace rondo::net
