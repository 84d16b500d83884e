#pragma once

#include <span>

#include "engine/algorithms/federated/client_devices.h"
#include "engine/base/clock.h"
#include "engine/comm/cluster_links.h"
#include "engine/comm/slow_start.h"

namespace rondo {

class ClientFaults;
struct ClientLoad;
struct ClientTask;

/// A model on its way between a site's aggregator and the server.
struct SiteTransfer {
    int site = 0;
    bool upload = false;
    Picoseconds begin{0}, end{0};
};

/// Lengthens the transfers of simulated clients that compete for their server's link, and for the uplinks
/// and media of their sites. With fair sharing, slow start lengthens them too, and `windows` are those of all
/// connections of the run.
class ClientNetwork {
  public:
    /// A task that begins now, with the durations that it would have alone.
    struct NewTask {
        ClientTask* task;
        const DeviceProfile* device;
        const ClientLoad* load;
    };
    /// In a larger round, similar clients of the same site are combined into about this many flows.
    static constexpr std::size_t kMaxFlows = 48;

    explicit ClientNetwork(const RunSpec& spec);

    /// For a round that overlaps with no other: its transfers get max-min fair shares. With
    /// `cluster.clients_on_workers`, a task also waits for a free worker of its site, and has that worker's
    /// speed and link.
    void share(std::span<const NewTask> tasks, const ClientFaults& faults, CongestionWindows& windows) const;
    /// Only slow start, for tasks that have their links to themselves or are queued afterwards.
    void addSlowStart(std::span<const NewTask> tasks, CongestionWindows& windows) const;
    /// For fifo, and for overlapping rounds, in which the times of `running` tasks are already fixed: the
    /// server's link carries one message at a time, at its full rate.
    void queue(std::span<const NewTask> tasks, std::span<const ClientTask> running) const;
    /// Sets the ends of transfers that begin together, and have the network to themselves.
    void exchange(std::span<SiteTransfer> transfers, double bytes, CongestionWindows& windows) const;

  private:
    class Round;

    ClusterLinks links_;
    std::vector<int> sites_;  ///< of the workers, by `cluster.sites`
    int server_;
    std::vector<double> speeds_;  ///< of the workers, if they host the clients
    bool clientsStay_;            ///< on one worker, which has their memory
    bool isFair_;
};

}  // namespace rondo
