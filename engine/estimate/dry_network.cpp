#include "engine/estimate/dry_network.h"

#include <algorithm>
#include <cstring>
#include <limits>
#include <stdexcept>

#include "engine/comm/link_loads.h"
#include "engine/comm/ring_shortcut.h"
#include "engine/comm/transfer_log.h"
#include "engine/spec/link_sharing.h"

namespace rondo {

class DryNetwork::Endpoint final : public Communicator, public RingShortcut, public LogsTransfers {
  public:
    Endpoint(DryNetwork& network, Rank rank, Lane lane)
        : network_(network), comm_(network.runtime_.communicator(rank, lane)), lane_(lane) {}

    Rank rank() const override { return comm_.rank(); }
    int worldSize() const override { return comm_.worldSize(); }
    SendTicket beginSend(Rank to, const Parcel& parcel) override {
        network_.addCost(1);
        return comm_.beginSend(to, parcel);
    }
    void finishSend(SendTicket ticket) override { comm_.finishSend(ticket); }
    void sendBuffered(Rank to, const Parcel& parcel) override {
        network_.addCost(1);
        comm_.sendBuffered(to, parcel);
    }
    void flushSends() override { comm_.flushSends(); }
    std::int64_t receive(Rank from, Tag tag, FunctionRef<void(ReceivedBytes)> consume) override {
        return comm_.receive(from, tag, consume);
    }
    Rank receiveAny(Tag tag, FunctionRef<void(Rank, ReceivedBytes)> consume) override {
        return comm_.receiveAny(tag, consume);
    }
    void setDeadline(std::optional<std::chrono::nanoseconds> deadline) override {
        comm_.setDeadline(deadline);
    }

    TransferLog& openTransferLog(Picoseconds now) override {
        log_ = &dynamic_cast<LogsTransfers&>(comm_).openTransferLog(now);
        return *log_;
    }

    bool offersShortcut() const override { return !network_.sendsRings_; }
    /// No member can finish before all have entered. So the last one to enter computes when each finishes,
    /// and tells them in control messages, which take no time.
    void passAround(std::span<const Rank> members, double bytes) override {
        constexpr Tag kRingEnds = 0x7FFF'FFFF;
        if (members.empty()) members = network_.allRanks_;
        Runtime& runtime = network_.runtime_;
        const auto entry = network_.rings_.try_emplace({members[0], members[1], lane_}).first;
        Ring& ring = entry->second;
        ring.clocks.resize(members.size());
        const auto position = static_cast<std::size_t>(std::ranges::find(members, rank()) - members.begin());
        const Picoseconds entered = runtime.now();
        ring.clocks[position] = secondsOf(entered);
        if (++ring.entered == members.size()) {
            ComputedRing computed{{members.begin(), members.end()}, ring.clocks, {}, {}, bytes};
            network_.advance(ring.clocks, members, bytes);
            if (network_.isTraced_) keep(std::move(computed), ring.clocks);
            for (std::size_t i = 0; i < members.size(); ++i)
                beginSend(members[i], {.tag = kRingEnds,
                                       .bytes = std::as_bytes(std::span(&ring.clocks[i], 1)),
                                       .traffic = Traffic::Control});
            network_.rings_.erase(entry);
        }
        double end = 0;
        receiveAny(kRingEnds, [&](Rank, ReceivedBytes told) { std::memcpy(&end, told.data(), sizeof end); });
        runtime.charge(picosecondsOf(end - secondsOf(runtime.now())));
        if (log_) logRing(members, position, bytes, entered);
    }

  private:
    void keep(ComputedRing ring, const std::vector<double>& ended) {
        ring.ended = ended;
        for (std::size_t i = 0; i < ring.members.size(); ++i)
            ring.links.push_back(
                network_.linkOfRing(ring.members[i], ring.members[(i + 1) % ring.members.size()]));
        network_.computed_.push_back(std::move(ring));
    }
    /// In each of the N−1 ring steps a rank transfers for as long as the slower of its two links takes.
    void logRing(std::span<const Rank> members, std::size_t position, double bytes, Picoseconds entered) {
        const std::size_t n = members.size();
        const Rank left = members[(position + n - 1) % n], right = members[(position + 1) % n];
        const double each = std::max(network_.linkOfRing(left, rank()).seconds(bytes),
                                     network_.linkOfRing(rank(), right).seconds(bytes));
        const Picoseconds end = network_.runtime_.now();
        const Picoseconds begin = end - picosecondsOf(each * static_cast<double>(n - 1));
        // The two sums round differently.
        log_->received(begin - entered < Nanoseconds{1} ? entered : begin, end, left);
    }

    TransferLog* log_ = nullptr;
    DryNetwork& network_;
    Communicator& comm_;
    const Lane lane_;
};

namespace {

/// True if the messages of rings may share a link or start slowly, which the recurrence only estimates.
bool ringsMayCompete(const ClusterSpec& cluster) {
    return sharesFairly(cluster) &&
           (hasUplinks(cluster) || !cluster.sites.empty() || needsFairSharing(cluster) ||
            hasUnequalNics(cluster) || hasLongPaths(cluster));
}

/// Sites have no effect under fifo sharing, which a large ring has only so that it is computed.
ClusterSpec withSitesInEffect(ClusterSpec cluster) {
    if (!cluster.sites.empty()) cluster.link.sharing = LinkSharing::Fair;
    return cluster;
}

/// In a ring whose links are all long, two messages follow each other within a round trip. True if they use
/// at most half of the window, which then neither delays them nor grows.
bool isAmpleFor(double bytes, const CongestionWindow& window, const LinkTerms& path) {
    return 4 * bytes <= static_cast<double>(window.bytes) &&
           (window.bytes < CongestionWindow::kMaxBytes || !CongestionWindow::limits(path));
}

/// The N−1 steps of a ring in linear time: t'[i] = (N−1)·S/β + the maximum over k < N of t[i−k] + kα.
void advanceOverEqualLinks(std::vector<double>& clocks, double sending, double latency) {
    constexpr double kNoRank = -std::numeric_limits<double>::infinity();
    const std::size_t n = clocks.size();
    const auto hops = [latency](std::size_t count) { return static_cast<double>(count) * latency; };
    std::vector<double> later(n + 1, kNoRank);
    for (std::size_t i = n; i-- > 0;) later[i] = std::max(later[i + 1], clocks[i] - hops(i));
    double earlier = kNoRank;
    for (std::size_t i = 0; i < n; ++i) {
        earlier = std::max(earlier, clocks[i] - hops(i));
        clocks[i] =
            static_cast<double>(n - 1) * sending + hops(i) + std::max(earlier, later[i + 1] + hops(n));
    }
}

}  // namespace

DryNetwork::DryNetwork(Runtime& runtime, const ClusterSpec& cluster, std::int64_t maxCost,
                       const DrySteps& steps)
    : runtime_(runtime),
      links_(withSitesInEffect(cluster)),
      sendsRings_(steps.sendsRings || ringsMayCompete(cluster)),
      ringsStartSlowly_(steps.ringsStartSlowly),
      isTraced_(steps.trace != nullptr),
      jitter_(cluster.times.messageMs ? 0 : cluster.link.jitterUs * 1e-6),
      maxCost_(maxCost) {
    for (int rank = 0; rank < runtime.worldSize(); ++rank) {
        allRanks_.push_back(Rank{rank});
        for (const Lane lane : {Lane::Compute, Lane::Communication})
            endpoints_.push_back(std::make_unique<Endpoint>(*this, Rank{rank}, lane));
    }
    if (!sendsRings_ && !cluster.sites.empty()) sharesOfRing_ = sharesOfRing(links_, runtime.worldSize());
}

DryNetwork::~DryNetwork() = default;

Communicator& DryNetwork::communicator(Rank rank, Lane lane) {
    return *endpoints_[rank.index() * 2 + static_cast<std::size_t>(lane)];
}

void DryNetwork::addCost(std::int64_t cost) {
    cost_ += cost;
    if (cost_ > maxCost_) throw std::runtime_error("the dry run is too expensive");
}

std::vector<DryNetwork::LongLink> DryNetwork::longLinksOf(std::span<const Rank> members, double bytes) {
    std::vector<LongLink> found;
    if (!ringsStartSlowly_) return found;
    for (std::size_t i = 0; i < members.size(); ++i) {
        const Rank from = members[i], to = members[(i + 1) % members.size()];
        if (const LinkTerms path = links_.between(from.value, to.value); startsSlowly(path.latency))
            found.push_back({i, path, &windows_[{from, to}]});
    }
    if (found.size() == members.size() && isAmpleFor(bytes, {}, found[0].path)) found.clear();
    return found;
}

// A rank finishes a ring step when its own message has left and that of its left neighbour has arrived:
// t'[i] = max(t[i] + S/β[i], t[i−1] + α[i−1] + S/β[i−1]).
void DryNetwork::advance(std::vector<double>& clocks, std::span<const Rank> members, double bytes) {
    constexpr std::size_t kUpdatesPerMessage = 200;
    constexpr std::ptrdiff_t kSendsPerMessage = 50;
    const std::size_t n = members.size();
    addCost(static_cast<std::int64_t>(n * n / kUpdatesPerMessage));
    std::vector<double> sending(n), arriving(n);
    for (std::size_t i = 0; i < n; ++i) {
        const LinkTerms link = linkOfRing(members[i], members[(i + 1) % n]);
        sending[i] = bytes / link.bytesPerSecond;
        arriving[i] = link.seconds(bytes);
    }
    const auto allEqual = [](const std::vector<double>& times) {
        return std::ranges::count(times, times[0]) == std::ssize(times);
    };
    const std::vector<LongLink> longLinks = longLinksOf(members, bytes);
    if (jitter_ == 0 && longLinks.empty() && allEqual(sending) && allEqual(arriving))
        return advanceOverEqualLinks(clocks, sending[0], arriving[0] - sending[0]);
    const auto jitter = [this] { return jitter_ > 0 ? jitter_ * random_.uniform() : 0.0; };
    double* const clock = clocks.data();
    const double *const send = sending.data(), *const arrive = arriving.data();
    std::vector<LongLink> growing = longLinks;
    for (std::size_t step = 1; step < n; ++step) {
        std::erase_if(growing, [&](const LongLink& link) {
            const std::size_t i = link.member;
            const bool hasRoom =
                step > 1 && longLinks.size() == n && isAmpleFor(bytes, *link.window, link.path);
            const double held =
                hasRoom ? 0
                        : secondsOf(link.window->send(picosecondsOf(clock[i]), bytes, link.path)) - clock[i];
            arriving[i] = std::max(sending[i], held) + link.path.latency;
            return hasRoom;
        });
        addCost(std::ssize(growing) / kSendsPerMessage);
        double fromLeft = clock[n - 1] + arrive[n - 1];
        for (std::size_t i = 0; i < n; ++i) {
            const double began = clock[i];
            clock[i] = std::max(began + send[i], fromLeft + jitter());
            fromLeft = began + arrive[i];
        }
    }
    for (const LongLink& link : longLinks)
        link.window->keepBusyUntil(picosecondsOf(clock[link.member] - link.path.latency));
}

}  // namespace rondo
