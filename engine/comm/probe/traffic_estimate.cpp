#include "engine/comm/probe/traffic_estimate.h"

#include <algorithm>
#include <array>
#include <limits>
#include <map>
#include <numeric>
#include <set>

#include "engine/base/ids.h"

namespace rondo {

namespace {

/// A link explains a backlog above this fraction of its capacity. Acknowledgements alone can cost a quarter.
constexpr double kBusyLink = 0.6;
/// The backlog that it takes to conclude anything.
constexpr double kMinEvidenceSeconds = 0.4;
constexpr double kSliceSeconds = std::chrono::duration<double>(kTransferSlice).count();
constexpr std::int64_t kRecentSlices = 100;
/// A token bucket lets short transfers exceed its rate.
constexpr double kAboveCapacity = 1.5;

double secondsOfUs(std::int64_t microseconds) {
    return static_cast<double>(microseconds) * 1e-6;
}

/// One direction of a link in one slice.
struct PortLoad {
    TransferCounts all;
    std::int64_t longestActiveUs = 0, longestBacklogUs = 0;
    bool carriesRelay = false;  ///< the relay's transfers are not measured, so the load is unknown

    /// If its transfers were concurrent.
    double backlogRate() const {
        return static_cast<double>(all.backlogBytes) /
               secondsOfUs(std::max<std::int64_t>(1, longestBacklogUs));
    }
    double highestRate() const {
        return std::max(backlogRate(), static_cast<double>(all.bytes) /
                                           secondsOfUs(std::max<std::int64_t>(1, longestActiveUs)));
    }
    /// If they took turns.
    double lowestRate() const {
        const double seconds =
            std::max(secondsOfUs(longestActiveUs), std::min(kSliceSeconds, secondsOfUs(all.activeUs)));
        return seconds > 0 ? static_cast<double>(all.bytes) / seconds : 0;
    }
};

struct WeightedRate {
    double sum = 0, seconds = 0;
    void add(double rate, double weight) {
        sum += rate * weight;
        seconds += weight;
    }
    double mean() const { return seconds > 0 ? sum / seconds : 0; }
};

/// One direction of a machine's link.
struct TrafficPort {
    double capacity = 0, loss = 0;
    std::map<std::int64_t, PortLoad> loads;  ///< by slice

    bool isFull(std::int64_t slice) const {
        const PortLoad& load = loads.at(slice);
        return load.carriesRelay || load.highestRate() >= kBusyLink * capacity;
    }
    /// Its queue then also delays the acknowledgements of the other direction.
    bool isCongested(std::int64_t slice) const {
        const auto load = loads.find(slice);
        return load != loads.end() && isFull(slice) &&
               secondsOfUs(load->second.longestBacklogUs) > 0.7 * kSliceSeconds;
    }
    /// The rate that a quarter of its bytes since that slice have reached, in slices of at least `minBytes`.
    double shownRate(std::int64_t since, double minBytes = 0) const {
        std::vector<std::pair<double, std::int64_t>> rates;
        std::int64_t bytes = 0;
        for (auto load = loads.lower_bound(since); load != loads.end(); ++load) {
            const std::int64_t carried = load->second.all.bytes;
            if (static_cast<double>(carried) >= minBytes)
                rates.emplace_back(load->second.lowestRate(), carried);
            bytes += carried;
        }
        std::ranges::sort(rates, std::greater());
        std::int64_t faster = 0;
        for (const auto& [rate, carried] : rates)
            if (faster += carried; 4 * faster >= bytes) return rate;
        return 0;
    }
    /// The same if no burst can explain it, and it is `factor` times the capacity; otherwise 0.
    double excessRate(std::int64_t since, double factor) const {
        const double shown = shownRate(since, kBusyLink * factor * capacity * kSliceSeconds);
        return shown > factor * capacity ? shown : 0;
    }
};

/// Transfers between two machines that neither link explains. Arrays have the sender first.
struct SlowFlow {
    std::array<int, 2> machines;
    std::int64_t since = 0;
    std::array<double, 2> rates = {};  ///< of each link, if it is the cause
    std::array<bool, 2> suspects = {};

    bool hasSuspect() const { return suspects[0] || suspects[1]; }
    bool maybeDueTo(int machine) const {
        return (suspects[0] && machines[0] == machine) || (suspects[1] && machines[1] == machine);
    }
};

class TrafficAnalysis {
  public:
    TrafficAnalysis(const NetworkEstimate& probe, std::span<const TransferSlice> transfers)
        : probe_(probe),
          typical_(typicalLinkRate(probe.machines)),
          ports_(probe.machines.size()),
          uplinkPorts_(probe.uplinks.size()),
          uplinks_(probe.uplinks),
          losses_(probe.losses) {
        for (std::size_t machine = 0; machine < ports_.size(); ++machine) {
            const LinkEstimate& link = probe.machines[machine];
            findings_.push_back({link});
            ports_[machine][0].capacity = link.up > 0 ? link.up : typical_;
            ports_[machine][1].capacity = link.down > 0 ? link.down : typical_;
        }
        for (std::size_t site = 0; site < uplinks_.size(); ++site)
            for (const std::size_t side : {0U, 1U})
                uplinkPorts_[site][side].capacity = uplinks_[site].rates[side];
        mediumPort_.capacity = probe.medium.value_or(0);
        for (const TransferSlice& transfer : transfers) add(transfer);
    }

    NetworkFindings findings(std::int64_t latestChange) {
        findPacketLoss();
        std::vector<SlowFlow> slow;
        for (const auto& [ends, backlogged] : flows_)
            if (const auto flow = slowFlowOf(backlogged, latestChange)) slow.push_back(*flow);
        std::optional<std::int64_t> slowSince;
        for (const SlowFlow& flow : slow)
            if (!isLossy(flow)) slowSince = std::min(slowSince.value_or(flow.since), flow.since);
        for (std::size_t site = 0; site < uplinks_.size(); ++site) raiseUplink(site);
        for (int machine = 0; machine < std::ssize(ports_); ++machine) refine(machine);
        for (std::size_t site = 0; site < uplinks_.size(); ++site) blameUplink(site, slow);
        nameConnections(slow);
        const auto ofNeitherEnd = std::ranges::stable_partition(slow, &SlowFlow::hasSuspect);
        const std::vector<SlowFlow> inBetween(ofNeitherEnd.begin(), ofNeitherEnd.end());
        slow.erase(ofNeitherEnd.begin(), ofNeitherEnd.end());
        while (!slow.empty()) blameLikeliest(slow);
        for (const SlowFlow& flow : inBetween)
            if (std::ranges::count(lowered_, workerAmong(flow), &Lowered::machine) == 0)
                lowered_.push_back({workerAmong(flow), flow.rates[0], flow.since});
        groupSlowWorkers();
        return {findings_, uplinks_, medium(), slowSince};
    }

  private:
    using Flow = std::vector<const TransferSlice*>;
    /// A worker whose transfers with the host are slow.
    struct Lowered {
        int machine = 0;
        double rate = 0;
        std::int64_t since = std::numeric_limits<std::int64_t>::max();
    };

    TrafficPort& portOf(int machine, std::size_t side) {
        return ports_.at(static_cast<std::size_t>(machine)).at(side);
    }
    LinkFinding& findingOf(int machine) { return findings_.at(static_cast<std::size_t>(machine)); }
    double& rateOf(int machine, std::size_t side) {
        return side == 0 ? findingOf(machine).link.up : findingOf(machine).link.down;
    }

    int host() const { return static_cast<int>(ports_.size()) - 1; }
    bool isLossy(const SlowFlow& flow) {
        return portOf(flow.machines[0], 0).loss > 0 || portOf(flow.machines[1], 1).loss > 0;
    }
    std::int64_t firstRecentSlice() const {
        return totalRates_.empty() ? 0 : totalRates_.rbegin()->first - kRecentSlices;
    }

    /// The directions of the uplinks on the way from one machine to another.
    std::vector<TrafficPort*> uplinksBetween(int from, int to) {
        const std::array sites{findingOf(from).link.site, findingOf(to).link.site};
        std::vector<TrafficPort*> crossed;
        for (const std::size_t side : {0U, 1U})
            if (sites[side] && sites[0] != sites[1]) crossed.push_back(&uplinkPorts_.at(*sites[side])[side]);
        return crossed;
    }

    void add(const TransferSlice& transfer) {
        const TransferCounts& counts = transfer.counts;
        std::vector<TrafficPort*> ports = uplinksBetween(transfer.from, transfer.to);
        ports.insert(ports.end(), {&portOf(transfer.from, 0), &portOf(transfer.to, 1)});
        if (probe_.medium) ports.push_back(&mediumPort_);
        for (TrafficPort* port : ports) {
            PortLoad& load = port->loads[transfer.slice];
            load.carriesRelay = load.carriesRelay || transfer.relayed;
            if (transfer.relayed) continue;
            load.all += counts;
            load.longestActiveUs = std::max(load.longestActiveUs, counts.activeUs);
            load.longestBacklogUs = std::max(load.longestBacklogUs, counts.backlogUs);
        }
        if (transfer.relayed) {
            for (TrafficPort& host : ports_.back()) host.loads[transfer.slice].carriesRelay = true;
            return;
        }
        totalRates_[transfer.slice] += static_cast<double>(counts.bytes) / secondsOfUs(counts.activeUs);
        losses_[{transfer.from, transfer.to}] += counts;
        if (counts.backlogUs > 0) flows_[{transfer.from, transfer.to}].push_back(&transfer);
    }

    /// A link loses packets if all of its transfers in one direction do. It takes two peers to tell which end
    /// it is.
    void findPacketLoss() {
        constexpr std::int64_t kMinSegments = 100, kMinLost = 20;
        constexpr double kNotableLoss = 0.01;
        struct Tally {
            TransferCounts counts;
            int lossy = 0, clean = 0;
        };
        const auto lossOf = [](const TransferCounts& counts) {
            return static_cast<double>(counts.lost) / static_cast<double>(counts.segments);
        };
        std::map<std::pair<int, std::size_t>, Tally> tallies;
        for (const auto& [ends, counts] : losses_) {
            if (counts.segments < kMinSegments) continue;
            for (Tally* tally : {&tallies[{ends.first, 0}], &tallies[{ends.second, 1}]}) {
                tally->counts += counts;
                ++(lossOf(counts) >= kNotableLoss ? tally->lossy : tally->clean);
            }
        }
        for (const auto& [port, tally] : tallies) {
            if (tally.lossy < 2 || tally.lossy <= 2 * tally.clean || tally.counts.lost < kMinLost) continue;
            portOf(port.first, port.second).loss = lossOf(tally.counts);
            findingOf(port.first).loss = std::max(findingOf(port.first).loss, lossOf(tally.counts));
        }
    }

    bool isExplained(const TransferSlice& transfer) {
        const std::int64_t slice = transfer.slice;
        for (const TrafficPort* uplink : uplinksBetween(transfer.from, transfer.to))
            if (uplink->isFull(slice)) return true;
        for (const TrafficPort* opposite : uplinksBetween(transfer.to, transfer.from))
            if (opposite->isCongested(slice)) return true;
        return portOf(transfer.from, 0).isFull(slice) || portOf(transfer.to, 1).isFull(slice) ||
               portOf(transfer.from, 1).isCongested(slice) || portOf(transfer.to, 0).isCongested(slice) ||
               (probe_.medium && totalRates_.at(slice) >= kBusyLink * *probe_.medium / 2);
    }

    /// The end of the flow in which unexplained backlog most outweighs the rest; empty if it never does.
    std::span<const TransferSlice* const> slowPartOf(const Flow& flow, bool isLossy) {
        constexpr double kWeightOfExplained =
            0.4;  // a slow worker's transfer also competes for a server's link
        double balance = 0, best = kMinEvidenceSeconds;
        std::size_t begin = flow.size();
        for (std::size_t i = flow.size(); i-- > 0;) {
            // A retransmission timeout after a queue has overflowed is no property of either link.
            if (flow[i]->counts.backlogBytes == 0 && !isLossy) continue;
            balance +=
                secondsOfUs(flow[i]->counts.backlogUs) * (isExplained(*flow[i]) ? -kWeightOfExplained : 1);
            if (balance <= best) continue;
            best = balance;
            begin = i;
        }
        if (begin == flow.size()) return {};
        const auto busySlices = std::distance(totalRates_.lower_bound(flow[begin]->slice), totalRates_.end());
        constexpr double kMinFractionOfTime = 0.1;
        if (best < kMinFractionOfTime * kSliceSeconds * static_cast<double>(busySlices)) return {};
        return std::span(flow).subspan(begin);
    }

    std::optional<SlowFlow> slowFlowOf(const Flow& flow, std::int64_t latestChange) {
        SlowFlow slow{{flow.front()->from, flow.front()->to}};
        const std::array ends{&portOf(slow.machines[0], 0), &portOf(slow.machines[1], 1)};
        const bool isLossy = this->isLossy(slow);
        const auto part = slowPartOf(flow, isLossy);
        if (part.empty() || part.front()->slice > latestChange) return std::nullopt;
        slow.since = part.front()->slice;
        // The later half shows whether it is still slow, and TCP has adapted by then.
        const std::int64_t middle = std::midpoint(slow.since, totalRates_.rbegin()->first);
        WeightedRate own;
        std::array<WeightedRate, 2> ofLinks;
        for (const TransferSlice* transfer : part) {
            // Its last acknowledgement may wait behind the next message in the other direction.
            if (transfer->slice < middle || (transfer->counts.backlogBytes == 0 && !isLossy)) continue;
            const double seconds = secondsOfUs(transfer->counts.backlogUs);
            own.add(static_cast<double>(transfer->counts.backlogBytes) / seconds, seconds);
            if (isExplained(*transfer)) continue;
            for (const std::size_t side : {0U, 1U})
                ofLinks[side].add(ends[side]->loads.at(transfer->slice).backlogRate(), seconds);
        }
        if (!(own.mean() > 0) || ofLinks[0].seconds == 0) return std::nullopt;
        constexpr double kClearlyFaster = 1.7, kFarSlower = 0.25;
        std::array<bool, 2> wasFaster{};
        for (const std::size_t side : {0U, 1U}) {
            slow.rates[side] = std::max(own.mean(), ofLinks[side].mean());
            const auto isFasterSince = [&](std::int64_t slice) {
                return ends[side]->shownRate(slice) > kClearlyFaster * slow.rates[side];
            };
            const bool isRuledOut = isLossy ? ends[side]->loss == 0 : isFasterSince(middle);
            slow.suspects[side] = !isRuledOut && slow.rates[side] < kBusyLink * ends[side]->capacity;
            wasFaster[side] = isFasterSince(slow.since + 2);
        }
        // The earlier half may include time before the change, so it only decides between two suspects.
        if (slow.suspects[0] && slow.suspects[1] && wasFaster[0] != wasFaster[1])
            slow.suspects = {wasFaster[1], wasFaster[0]};
        // If both ends are faster at times, the flow takes turns with others on a link between them.
        const bool isFarSlower = slow.rates[0] < kFarSlower * std::min(ends[0]->capacity, ends[1]->capacity);
        return slow.hasSuspect() || (isFarSlower && !isLossy) ? std::optional(slow) : std::nullopt;
    }

    /// The recent rate of a link while it alone has held up a transfer.
    WeightedRate rateAsOnlyLimit(int machine, std::size_t side, std::int64_t since) {
        WeightedRate rate;
        const TrafficPort& own = portOf(machine, side);
        for (const auto& [ends, flow] : flows_) {
            if ((side == 0 ? ends.first : ends.second) != machine) continue;
            if (!uplinksBetween(ends.first, ends.second).empty()) continue;
            const TrafficPort& other = portOf(side == 0 ? ends.second : ends.first, 1 - side);
            for (const TransferSlice* transfer : flow) {
                const std::int64_t slice = transfer->slice;
                if (slice >= since && own.isFull(slice) && !own.loads.at(slice).carriesRelay &&
                    !other.isFull(slice))
                    rate.add(own.loads.at(slice).backlogRate(), secondsOfUs(transfer->counts.backlogUs));
            }
        }
        return rate;
    }

    /// In Wi-Fi, the traffic of a wired host crosses the air once, and that between stations twice.
    std::optional<double> medium() const {
        if (!probe_.medium) return std::nullopt;
        return std::max(*probe_.medium, mediumPort_.excessRate(firstRecentSlice(), 2 * kAboveCapacity));
    }

    /// True if the transfers that exceed this direction of an uplink still wait for it, and not for their
    /// ends.
    bool stillLimits(const TrafficPort& uplink) {
        double unexplained = 0, all = 0;
        for (const auto& [ends, flow] : flows_) {
            if (std::ranges::count(uplinksBetween(ends.first, ends.second), &uplink) == 0) continue;
            for (const TransferSlice* transfer : flow) {
                const std::int64_t slice = transfer->slice;
                if (slice < firstRecentSlice() ||
                    uplink.loads.at(slice).highestRate() < kAboveCapacity * uplink.capacity)
                    continue;
                const double seconds = secondsOfUs(transfer->counts.backlogUs);
                all += seconds;
                if (!portOf(ends.first, 0).isFull(slice) && !portOf(ends.second, 1).isFull(slice))
                    unexplained += seconds;
            }
        }
        return unexplained >= kMinEvidenceSeconds && 2 * unexplained > all;
    }

    void raiseUplink(std::size_t site) {
        SharedUplink& uplink = uplinks_[site];
        for (const std::size_t side : {0U, 1U}) {
            const TrafficPort& port = uplinkPorts_[site][side];
            const double shown = port.excessRate(firstRecentSlice(), kAboveCapacity);
            if (shown == 0) continue;
            uplink.rates[side] = shown;
            if (!uplink.isLimit[side]) continue;
            uplink.isCertain = false;
            uplink.isLimit[side] = stillLimits(port);
        }
        fastestUplink_ = std::max(fastestUplink_, uplink.fastestLimit());
    }

    /// Raises what the probe has understated, and settles its lower bounds.
    void refine(int machine) {
        if (totalRates_.empty()) return;
        const std::int64_t since = firstRecentSlice();
        LinkEstimate& link = findingOf(machine).link;
        const LinkEstimate probed = link;
        for (const std::size_t side : {0U, 1U}) {
            const TrafficPort& port = portOf(machine, side);
            const double shown = port.shownRate(since);
            if (port.loss > 0 || 2 * shown < typical_ || shown < 2 * fastestUplink_) continue;
            if (probed.up == 0)
                link.up = link.down = std::max(link.up, shown);
            else if (shown > kAboveCapacity * port.capacity)
                rateOf(machine, side) = shown;
        }
        const bool wasUnderstated = std::min(link.up, link.down) > std::min(probed.up, probed.down);
        link.atLeast = link.atLeast || wasUnderstated;
        if (!link.atLeast || probe_.medium) return;
        const std::array limits{rateAsOnlyLimit(machine, 0, since), rateAsOnlyLimit(machine, 1, since)};
        const WeightedRate& limit = std::ranges::max(limits[0], limits[1], {}, &WeightedRate::seconds);
        const double bound = std::min(link.up, link.down);
        if (limit.seconds < kMinEvidenceSeconds || limit.mean() < kBusyLink * bound) return;
        link.up = link.down = std::max(bound, limit.mean());
        link.atLeast = false;
    }

    /// One of several workers and the host, as when the others have finished an asynchronous run.
    bool isLoneWorker(const std::set<int>& machines) const {
        return ports_.size() > 2 && machines.size() == 2 && *machines.rbegin() == host();
    }

    /// The receiver, unless that is the host.
    int workerAmong(const SlowFlow& flow) const { return flow.machines[flow.machines[1] == host() ? 0 : 1]; }

    /// If the transfers of several of a site's workers across its uplink are slow, so is that uplink.
    void blameUplink(std::size_t site, std::vector<SlowFlow>& slow) {
        const auto isInside = [&](int machine) { return findingOf(machine).link.site == site; };
        const auto crosses = [&](const SlowFlow& flow) {
            return isInside(flow.machines[0]) != isInside(flow.machines[1]);
        };
        std::set<int> inside, outside;
        std::array<double, 2> rates{};
        for (const SlowFlow& flow : slow) {
            if (!crosses(flow)) continue;
            const std::size_t side = isInside(flow.machines[0]) ? 0 : 1;
            inside.insert(flow.machines[side]);
            outside.insert(flow.suspects[1 - side] ? flow.machines[1 - side] : kNone);
            rates[side] += flow.rates[side];
        }
        const bool mayBeOneOutsider = outside.size() == 1 && !outside.contains(kNone);
        if (inside.size() < 2 || mayBeOneOutsider) return;
        for (const std::size_t side : {0U, 1U}) {
            if (rates[side] == 0) continue;
            uplinks_[site].rates[side] = std::min(uplinks_[site].rates[side], rates[side]);
            uplinks_[site].isLimit[side] = true;
        }
        std::erase_if(slow, crosses);
    }

    /// Removes the flows between workers that point to no machine. The receiver stands for each of them in
    /// the simulation.
    void nameConnections(std::vector<SlowFlow>& slow) {
        constexpr std::size_t kNeighboursInRing = 2;
        std::map<int, std::set<int>> peers;  // by suspect
        for (const SlowFlow& flow : slow)
            for (const std::size_t side : {0U, 1U})
                if (flow.suspects[side]) peers[flow.machines[side]].insert(flow.machines[1 - side]);
        std::set<int> culprits;
        for (const auto& [machine, others] : peers) {
            const auto isDueToIt = [one = machine](const SlowFlow& flow) { return flow.maybeDueTo(one); };
            if (others.size() > kNeighboursInRing || std::ranges::all_of(slow, isDueToIt))
                culprits.insert(machine);
        }
        const auto connections = std::ranges::stable_partition(slow, [&](const SlowFlow& flow) {
            return std::ranges::max(flow.machines) == host() || isLossy(flow) ||
                   std::ranges::any_of(culprits, [&](int machine) { return flow.maybeDueTo(machine); });
        });
        for (SlowFlow& flow : connections) {
            flow.suspects = {true, true};
            lowerLink(flow.machines[1], {flow});
        }
        slow.erase(connections.begin(), connections.end());
    }

    void groupSlowWorkers() {
        constexpr double kSimilarRates = 2.5;
        constexpr std::int64_t kSameTimeSlices = 50;
        while (!lowered_.empty()) {
            const Lowered first = lowered_.front();
            const auto others = std::ranges::stable_partition(lowered_, [&](const Lowered& one) {
                return std::abs(one.since - first.since) <= kSameTimeSlices &&
                       std::max(one.rate, first.rate) <= kSimilarRates * std::min(one.rate, first.rate);
            });
            const std::span together(lowered_.begin(), others.begin());
            if (together.size() > 1) {
                SharedUplink& uplink = uplinks_.emplace_back(SharedUplink{.isCertain = false});
                for (const Lowered& one : together) {
                    for (double& rate : uplink.rates) rate += one.rate;
                    findingOf(one.machine) = {probe_.machines[static_cast<std::size_t>(one.machine)]};
                    findingOf(one.machine).link.site = uplinks_.size() - 1;
                }
            }
            lowered_.erase(lowered_.begin(), others.begin());
        }
    }

    /// Blames the machines that can explain the most flows, and removes these flows.
    void blameLikeliest(std::vector<SlowFlow>& slow) {
        std::map<int, int> counts;
        for (const SlowFlow& flow : slow)
            for (const std::size_t side : {0U, 1U})
                counts[flow.machines[side]] += flow.suspects[side] ? 1 : 0;
        const int most =
            std::ranges::max_element(counts, {}, [](const auto& entry) { return entry.second; })->second;
        std::set<int> likeliest, indispensable;
        for (const auto& [machine, count] : counts)
            if (count == most) likeliest.insert(machine);
        for (const SlowFlow& flow : slow) {
            const auto isCandidate = [&](int machine) {
                return likeliest.contains(machine) && flow.maybeDueTo(machine);
            };
            if (std::ranges::count_if(flow.machines, isCandidate) == 1)
                indispensable.insert(*std::ranges::find_if(flow.machines, isCandidate));
        }
        // One of a pair stands for both in the simulation.
        if (indispensable.empty() && (most == 1 || isLoneWorker(likeliest)))
            indispensable = {most > 1 ? *likeliest.begin() : workerAmong(slow.front())};
        const std::set<int>& blamed = indispensable.empty() ? likeliest : indispensable;
        for (const int machine : blamed) lowerLink(machine, slow);
        std::erase_if(slow, [&](const SlowFlow& flow) {
            return std::ranges::any_of(blamed, [&](int machine) { return flow.maybeDueTo(machine); });
        });
    }

    /// False if neither the probe nor the run has seen this direction of the link carry more. It may then
    /// have been slow all along.
    bool wasFasterBefore(const SlowFlow& flow, std::size_t side) {
        const double faster = flow.rates[side] / kBusyLink;
        const LinkEstimate& probed = probe_.machines.at(static_cast<std::size_t>(flow.machines[side]));
        return (probed.reached ? probed.reached->at(side) > faster : probed.up > 0) ||
               portOf(flow.machines[side], side).shownRate(0) > faster;
    }

    void lowerLink(int machine, const std::vector<SlowFlow>& slow) {
        LinkFinding& finding = findingOf(machine);
        std::set<int> peers;
        bool mayBePeer = false;
        Lowered lowered{machine};
        for (const std::size_t side : {0U, 1U}) {
            double rate = 0;
            for (const SlowFlow& flow : slow) {
                if (flow.machines[side] != machine || !flow.suspects[side]) continue;
                rate = std::max(rate, flow.rates[side]);
                lowered = {machine, std::max(lowered.rate, rate), std::min(lowered.since, flow.since)};
                peers.insert(flow.machines[1 - side]);
                mayBePeer = mayBePeer || flow.suspects[1 - side];
                if (wasFasterBefore(flow, side))
                    finding.slowSince = std::min(finding.slowSince.value_or(flow.since), flow.since);
            }
            if (rate > 0)
                rateOf(machine, side) = rate;
            else if (probe_.machines[static_cast<std::size_t>(machine)].up == 0)
                rateOf(machine, side) = portOf(machine, side).shownRate(0);  // all that is known of it
        }
        const double either = std::max(finding.link.up, finding.link.down);
        if (finding.link.up == 0 || finding.link.down == 0) finding.link.up = finding.link.down = either;
        finding.link.atLeast = false;
        if (lowered.rate > 0 && finding.loss == 0 && peers.contains(host())) lowered_.push_back(lowered);
        // Packet loss has been seen with several peers.
        if (peers.size() != 1 || finding.loss > 0) return;
        finding.onlyPeer = *peers.begin();
        finding.peerWasFaster = !mayBePeer;
    }

    const NetworkEstimate& probe_;
    const double typical_;
    std::vector<std::array<TrafficPort, 2>> ports_;        ///< by machine: up, down
    std::vector<std::array<TrafficPort, 2>> uplinkPorts_;  ///< by site: outwards, inwards
    TrafficPort mediumPort_;
    std::vector<SharedUplink> uplinks_;
    double fastestUplink_ = 0;
    std::vector<Lowered> lowered_;
    std::vector<LinkFinding> findings_;
    std::map<std::pair<int, int>, Flow> flows_;  ///< the slices with a backlog
    std::map<std::pair<int, int>, TransferCounts> losses_;
    std::map<std::int64_t, double> totalRates_;  ///< by slice
};

}  // namespace

NetworkFindings estimateFromTraffic(const NetworkEstimate& probe, std::span<const TransferSlice> transfers,
                                    std::int64_t latestChange) {
    return TrafficAnalysis(probe, transfers).findings(latestChange);
}

}  // namespace rondo
