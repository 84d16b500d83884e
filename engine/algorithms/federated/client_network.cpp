#include "engine/algorithms/federated/client_network.h"

#include <algorithm>
#include <cmath>
#include <deque>
#include <map>
#include <tuple>

#include "engine/algorithms/federated/client_timeline.h"
#include "engine/algorithms/updates/client_choice.h"
#include "engine/comm/virtual_time/shared_links.h"
#include "engine/spec/link_sharing.h"
#include "engine/spec/sites.h"

namespace rondo {

namespace {

/// A download or an upload. That of a client that drops out may be incomplete or empty.
struct ClientTransfer {
    double bytes = 0;
    Picoseconds delay{0};  ///< the time that does not depend on the bandwidth

    ClientTransfer(const ClientNetwork::NewTask& own, bool upload, double latency) {
        const double alone = secondsOf(upload ? own.task->durations.upload : own.task->durations.download);
        if (alone == 0) return;
        const double rate = upload ? own.device->upPerSecond : own.device->downPerSecond;
        bytes = std::min(upload ? own.load->bytesUp : own.load->bytesDown, alone * rate);
        delay = picosecondsOf(std::max(0.0, alone - bytes / rate + latency - own.device->latency));
    }
};

/// `owner` is a client, the worker that hosts it, or −1 minus the site of an aggregator.
CongestionWindow& windowOf(CongestionWindows& windows, std::int64_t owner, bool upload) {
    return windows[2 * owner + (upload ? 1 : 0)];
}

/// Racks have no effect on clients, and overrides only on those that the workers host.
ClusterLinks linksForClients(const RunSpec& spec) {
    ClusterSpec cluster = spec.cluster;
    cluster.groups.size = 0;
    if (!cluster.clientsOnWorkers) cluster.overrides.clear();
    return ClusterLinks(cluster, static_cast<int>(spec.workers), traitsOf(spec).siteRounds > 0);
}

}  // namespace

/// Plays one round, with a fiber for each device.
class ClientNetwork::Round final : private SharedLinks::Sender {
  public:
    Round(const ClientNetwork& network, Picoseconds begin, std::span<const NewTask> tasks,
          const ClientFaults& faults, CongestionWindows& windows)
        : network_(network),
          faults_(faults),
          windows_(windows),
          tasks_(tasks.begin(), tasks.end()),
          scheduler_(nullptr, begin),
          server_(deviceOfRank(network.server_)) {}
    virtual ~Round() = default;

    void playOnOwnDevices() {
        const auto linkOf = [this](const NewTask& own) {
            return std::tuple(network_.sites_[homeOfTask(own).index()], own.device->latency,
                              own.device->downPerSecond, own.device->upPerSecond, own.task->answers());
        };
        std::ranges::stable_sort(
            tasks_, {}, [&](const NewTask& own) { return std::pair(linkOf(own), trainingOf(*own.task)); });
        const std::size_t maxSize = (tasks_.size() + kMaxFlows - 1) / kMaxFlows;
        for (std::span<const NewTask> rest = tasks_; !rest.empty();) {
            std::size_t size = 1;
            while (size < std::min(maxSize, rest.size()) && linkOf(rest[size]) == linkOf(rest[0])) ++size;
            scheduler_.spawn([this, alike = rest.first(size)] { playTogether(alike); }, "clients");
            rest = rest.subspan(size);
        }
        scheduler_.run();
    }

    void playOnWorkers() {
        std::map<int, std::deque<NewTask>> queues;
        const auto queueOf = [&](Rank worker) -> std::deque<NewTask>& {
            return queues[network_.clientsStay_ ? worker.value : network_.sites_[worker.index()]];
        };
        for (const NewTask& own : tasks_) queueOf(homeOfTask(own)).push_back(own);
        for (Rank worker{0}; worker.value < network_.server_; ++worker.value)
            scheduler_.spawn([&, worker] { work(worker, queueOf(worker)); }, "worker");
        scheduler_.run();
    }

    void playExchange(std::span<SiteTransfer> transfers, double bytes) {
        for (SiteTransfer& transfer : transfers)
            scheduler_.spawn(
                [&] {
                    const Device& site = serverOfSite(transfer.site);
                    const Route route = transfer.upload ? routeOf(site, server_) : routeOf(server_, site);
                    carry(route, {{-1 - transfer.site, bytes}}, transfer.upload);
                    transfer.end =
                        std::min(scheduler_.now() + picosecondsOf(route.terms.latency), kLongestRun);
                },
                "aggregator");
        scheduler_.run();
    }

  private:
    struct Device {
        int out, in;  ///< among links_
        double latency;
        double upPerSecond, downPerSecond;  ///< of one client, if the device stands for several
        int rank;                           ///< whose place in the network it has
    };

    Rank homeOfTask(const NewTask& own) const {
        return Rank{static_cast<std::int32_t>(homeOf(own.task->client, network_.server_))};
    }
    /// The number among links_ of an uplink or a medium.
    int sharedLink(LinkDirection direction) {
        const auto [link, isNew] = shared_.try_emplace(direction);
        if (isNew) link->second = links_.addLink(network_.links_.terms(direction).bytesPerSecond);
        return link->second;
    }

    Device deviceOfRank(int rank) {
        const LinkTerms out = network_.links_.nic(rank), in = network_.links_.terms({{.index = rank}, false});
        return {links_.addLink(out.bytesPerSecond),
                links_.addLink(in.bytesPerSecond),
                out.latency,
                out.bytesPerSecond,
                in.bytesPerSecond,
                rank};
    }
    Picoseconds trainingOf(const ClientTask& task) const {
        const Picoseconds now = scheduler_.now();
        return faults_.endsOf(task.client, now, {.training = task.durations.training}).trained - now;
    }
    void sleep(Picoseconds time) { scheduler_.sleepUntil(scheduler_.now() + time, 0); }
    void suspend() {
        scheduler_.suspend([] { return std::string("the server"); });
    }

    /// The site's aggregator, if it has one.
    const Device& serverOfSite(int site) {
        const int rank = aggregatorOf(site, network_.server_);
        if (!network_.links_.isAggregator(rank)) return server_;
        const auto known = aggregators_.find(site);
        return known != aggregators_.end() ? known->second
                                           : aggregators_.emplace(site, deviceOfRank(rank)).first->second;
    }
    struct Route {
        SharedLinks::Path path;
        LinkTerms terms;
    };
    Route routeOf(const Device& sender, const Device& receiver) {
        const double uplinks = network_.links_.uplinkLatency(sender.rank, receiver.rank);
        Route route{{sender.out, receiver.in},
                    {std::max({sender.latency, receiver.latency, uplinks}),
                     std::min(sender.upPerSecond, receiver.downPerSecond)}};
        for (const LinkDirection direction : network_.links_.path(sender.rank, receiver.rank)) {
            if (direction.link.kind == NetworkLink::Kind::Machine) continue;
            route.path.push_back(sharedLink(direction));
            route.terms = LinkTerms::slower(route.terms, network_.links_.terms(direction));
        }
        return route;
    }
    struct OwnBytes {
        std::int64_t owner;  ///< as in windowOf()
        double bytes;
    };
    /// Sends the messages as one flow, and returns when the last byte of all has left.
    void carry(const Route& route, const std::vector<OwnBytes>& messages, bool upload) {
        const Picoseconds begin = scheduler_.now();
        double bytes = 0;
        for (const OwnBytes& message : messages) bytes += message.bytes;
        links_.start(route.path, bytes, *this, scheduler_.current());
        suspend();
        if (!network_.isFair_ || !startsSlowly(route.terms.latency)) return;
        Picoseconds sent = scheduler_.now();
        for (const OwnBytes& message : messages) {
            if (message.bytes == 0) continue;
            CongestionWindow& window = windowOf(windows_, message.owner, upload);
            sent = std::max(sent, window.send(begin, message.bytes, route.terms));
            window.keepBusyUntil(scheduler_.now());
            window.endRoundTrip();
        }
        scheduler_.sleepUntil(sent, 0);
    }

    /// Returns the time that it took.
    Picoseconds transfer(std::span<const NewTask> alike, const Device& device, bool upload) {
        const Picoseconds begin = scheduler_.now();
        const Device& server = serverOfSite(network_.sites_[static_cast<std::size_t>(device.rank)]);
        const Route route = upload ? routeOf(device, server) : routeOf(server, device);
        std::vector<OwnBytes> messages;
        for (const NewTask& own : alike)
            messages.push_back({network_.speeds_.empty() ? own.task->client : device.rank,
                                ClientTransfer(own, upload, route.terms.latency).bytes});
        carry(route, messages, upload);
        sleep(ClientTransfer(alike.front(), upload, route.terms.latency).delay);
        return scheduler_.now() - begin;
    }
    void flowEnded(std::uint32_t fiber, Picoseconds /*begin*/) override {
        scheduler_.wakeAt(scheduler_.now(), 0, fiber);
    }
    void flowCarried(std::uint32_t /*fiber*/, Picoseconds /*begin*/, double /*bytesPerSecond*/) override {}

    void playTogether(std::span<const NewTask> alike) {
        const DeviceProfile& each = *alike.front().device;
        const auto count = static_cast<double>(alike.size());
        const Device device{links_.addLink(count * each.upPerSecond),
                            links_.addLink(count * each.downPerSecond),
                            each.latency,
                            each.upPerSecond,
                            each.downPerSecond,
                            homeOfTask(alike.front()).value};
        const Picoseconds download = transfer(alike, device, false);
        std::vector<Picoseconds> training;
        for (const NewTask& own : alike) training.push_back(trainingOf(*own.task));
        sleep(training.front());
        const Picoseconds returned = training.front() + transfer(alike, device, true);
        for (std::size_t i = 0; i < alike.size(); ++i) {
            TaskDurations& durations = alike[i].task->durations;
            durations.download = std::max(durations.download, download);
            if (durations.upload.count() > 0)
                durations.upload = std::max(durations.upload, returned - training[i]);
        }
    }

    /// Follows RoundServer: a worker hears that the last round is over and asks for work, and the server
    /// reads the updates in the order in which they began.
    void work(Rank worker, std::deque<NewTask>& waiting) {
        const Device device = deviceOfRank(worker.value);
        double roundTrip = 0;
        for (int rank = 0; rank <= network_.server_; ++rank)
            roundTrip = std::max(roundTrip, 2 * network_.links_.nic(rank).latency);
        sleep(picosecondsOf(roundTrip));
        while (!waiting.empty()) {
            const NewTask own = waiting.front();
            waiting.pop_front();
            TaskDurations& durations = own.task->durations;
            own.task->begin = scheduler_.now();
            durations.download = transfer({&own, 1}, device, false);
            durations.training =
                picosecondsOf(secondsOf(durations.training) / network_.speeds_[worker.index()]);
            sleep(trainingOf(*own.task));
            Upload& upload = uploads_.emplace_back(Upload{scheduler_.current()});
            durations.upload = transfer({&own, 1}, device, true);
            upload.arrived = true;
            for (; !uploads_.empty() && uploads_.front().arrived; uploads_.pop_front())
                scheduler_.wakeAt(scheduler_.now(), 0, uploads_.front().fiber);
            suspend();
        }
    }

    struct Upload {
        FiberId fiber;
        bool arrived = false;
    };
    const ClientNetwork& network_;
    const ClientFaults& faults_;
    CongestionWindows& windows_;
    std::vector<NewTask> tasks_;
    Scheduler scheduler_;
    SharedLinks links_{scheduler_, LinkSharing::Fair};
    const Device server_;
    std::map<int, Device> aggregators_;  ///< by site
    std::map<LinkDirection, int> shared_;
    std::deque<Upload> uploads_;
};

ClientNetwork::ClientNetwork(const RunSpec& spec)
    : links_(linksForClients(spec)),
      sites_(sitesOfWorkers(spec.cluster, spec.workers)),
      server_(static_cast<int>(spec.workers)),
      clientsStay_(clientsRemember(spec) || usesSecureAggregation(spec.privacy)),
      isFair_(sharesFairly(spec.cluster)) {
    if (!spec.cluster.clientsOnWorkers) return;
    speeds_.assign(static_cast<std::size_t>(spec.workers), 1);
    for (const WorkerOverride& own : spec.cluster.overrides)
        speeds_.at(static_cast<std::size_t>(own.worker)) = own.speed;
}

void ClientNetwork::share(std::span<const NewTask> tasks, const ClientFaults& faults,
                          CongestionWindows& windows) const {
    if (tasks.empty()) return;
    Round round(*this, tasks.front().task->begin, tasks, faults, windows);
    speeds_.empty() ? round.playOnOwnDevices() : round.playOnWorkers();
}

void ClientNetwork::exchange(std::span<SiteTransfer> transfers, double bytes,
                             CongestionWindows& windows) const {
    if (transfers.empty()) return;
    const ClientFaults noFaults;
    Round(*this, transfers.front().begin, {}, noFaults, windows).playExchange(transfers, bytes);
}

void ClientNetwork::addSlowStart(std::span<const NewTask> tasks, CongestionWindows& windows) const {
    if (!isFair_) return;
    for (const NewTask& own : tasks) {
        const double latency = std::max(own.device->latency, links_.nic(server_).latency);
        if (!startsSlowly(latency)) continue;
        TaskDurations& times = own.task->durations;
        for (const bool upload : {false, true}) {
            const ClientTransfer transfer(own, upload, own.device->latency);
            if (transfer.bytes == 0) continue;
            const Picoseconds begin =
                own.task->begin + (upload ? times.download + times.training : Picoseconds{0});
            const LinkTerms path{latency, upload ? own.device->upPerSecond : own.device->downPerSecond};
            const Picoseconds sent =
                windowOf(windows, own.task->client, upload).send(begin, transfer.bytes, path);
            Picoseconds& duration = upload ? times.upload : times.download;
            duration = std::max(duration, sent - begin + transfer.delay);
        }
    }
}

// A message holds the server's link during the last S/β of its transfer, so the tasks' own times say when the
// link is taken.
void ClientNetwork::queue(std::span<const NewTask> tasks, std::span<const ClientTask> running) const {
    for (const bool upload : {false, true}) {
        const LinkTerms link = LinkTerms::slower(links_.terms({{.index = server_}, !upload}),
                                                 links_.terms({{NetworkLink::Kind::Medium}}));
        const auto endOf = [upload](const ClientTask& task) {
            const TaskDurations& times = task.durations;
            return task.begin + times.download + (upload ? times.training + times.upload : Picoseconds{0});
        };
        std::vector<Picoseconds> taken;
        for (const ClientTask& task : running)
            if (!upload || task.answers()) taken.push_back(endOf(task));
        std::ranges::sort(taken);
        std::vector<NewTask> ordered(tasks.begin(), tasks.end());
        std::ranges::stable_sort(ordered, {}, [&](const NewTask& own) { return endOf(*own.task); });

        auto next = taken.begin();
        Picoseconds free{0};
        for (const NewTask& own : ordered) {
            const ClientTransfer transfer(own, upload, std::max(own.device->latency, link.latency));
            if (transfer.bytes == 0) continue;
            Picoseconds& duration = upload ? own.task->durations.upload : own.task->durations.download;
            const double ownRate = upload ? own.device->upPerSecond : own.device->downPerSecond;
            const Picoseconds begin = endOf(*own.task) - duration,
                              holds = picosecondsOf(transfer.bytes / link.bytesPerSecond);
            free = std::max(free + holds, begin + transfer.delay +
                                              std::max(holds, picosecondsOf(transfer.bytes / ownRate)));
            for (; next != taken.end() && *next - holds < free; ++next) free = std::max(free, *next + holds);
            free = std::min(free, kLongestRun);
            duration = std::max(duration, free - begin);
        }
    }
}

}  // namespace rondo
