#pragma once

#include <memory>
#include <mutex>
#include <span>
#include <string>
#include <vector>

#include "engine/comm/cluster_links.h"
#include "net/data/fair_flows.h"

namespace rondo::net {

/// The transfers of all ranks on this computer, in shared memory. With it, processes share uplinks and media
/// max-min fairly, as in a simulation. The sender adds a transfer, and both ends follow its times.
///
/// A process may die at any moment: its lock ends with it, and the table has no pointers. Any thread.
class LinkTable : public std::enable_shared_from_this<LinkTable> {
  public:
    /// Opens the table that has this name, or creates it. All ranks must give the same `links` and `ranks`.
    /// Throws CommError.
    LinkTable(const std::string& name, ClusterLinks links, int ranks);
    ~LinkTable();
    LinkTable(const LinkTable&) = delete;
    LinkTable& operator=(const LinkTable&) = delete;

    /// Call it once all ranks have opened the table, so that nothing is left if they are killed.
    void removeName();

    /// `maxRate` is in bytes per second. Throws CommError if too many messages are unread.
    std::shared_ptr<TransferTimes> add(Rank from, Rank to, double bytes, double maxRate, Nanoseconds ready);
    /// For the receiver: the sender's earliest transfer with that `ready` time. Null if there is none.
    std::shared_ptr<TransferTimes> claim(Rank from, Rank to, Nanoseconds ready);

  private:
    struct Header;
    struct Slot;
    class Lock;
    class Transfer;

    std::uint32_t indexOf(LinkDirection direction) const;
    std::span<Slot> usedSlots() const;
    /// Brings the times of all transfers up to date. The caller has the lock.
    void predict();

    const ClusterLinks links_;
    const std::uint32_t ranks_, sites_, slotCount_;
    std::vector<double> capacities_;
    std::string name_;  ///< empty once it is removed
    int file_ = -1;
    Header* header_ = nullptr;  ///< the slots follow it
    std::mutex mutex_;          ///< the file's lock does not exclude the threads of this process
};

}  // namespace rondo::net
