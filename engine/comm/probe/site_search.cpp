#include "engine/comm/probe/site_search.h"

#include <algorithm>
#include <cmath>
#include <iterator>
#include <map>
#include <numeric>
#include <set>
#include <tuple>
#include <utility>

namespace rondo {

namespace {

/// Rates whose ratio is closer to 1 may differ by chance.
constexpr double kClearlyLess = 0.8;
constexpr double kFarSlower = 0.5, kSlowLink = 0.6;

using Workers = std::set<int>;
using Purpose = SiteRoundPurpose;

const ProbeFlow* flowOf(const ProbeRound& round, int worker) {
    const auto found = std::ranges::find_if(
        round.flows, [worker](const ProbeFlow& flow) { return flow.from == worker || flow.to == worker; });
    return found == round.flows.end() ? nullptr : &*found;
}

double rateIn(const ProbeRound& round, int worker) {
    const ProbeFlow* flow = flowOf(round, worker);
    return flow ? flow->bytesPerSecond : 0;
}

ProbeRound reversed(ProbeRound round) {
    for (ProbeFlow& flow : round.flows) std::swap(flow.from, flow.to);
    return round;
}

/// Searches one direction. It is written for flows from the host, and sees all flows reversed if it searches
/// upwards.
class SiteSearch {
  public:
    SiteSearch(int machines, std::span<const ProbeRound> rounds, PlayRound play, bool isUpwards)
        : host_(machines - 1),
          rounds_(rounds.begin(), rounds.end()),
          play_(play),
          isUpwards_(isUpwards),
          received_(static_cast<std::size_t>(machines)) {
        if (isUpwards) {
            std::ranges::transform(rounds, rounds_.begin(), reversed);
            std::swap(rounds_[0], rounds_[1]);
        }
        for (const ProbeRound& round : rounds_) noteLoads(round);
    }

    /// How many of these workers are much slower in this direction than in the other.
    std::ptrdiff_t lagging(std::span<const int> workers) {
        return std::ranges::count_if(workers, [this](int worker) {
            const ProbeFlow* flow = flowOf(rounds_[0], worker);
            return flow && flow->saturated &&
                   (flow->bytesPerSecond < kFarSlower * rateIn(rounds_[1], worker) ||
                    receivedBy(worker) < kSlowLink * mostSentBy(worker));
        });
    }
    /// True if a flow between two of these workers was slow, which either direction of an uplink may cause.
    bool hasSlowFlowAmong(std::span<const int> workers) {
        return !inSlowFlows({workers.begin(), workers.end()}).empty();
    }

    /// Sets this direction of a site that a search of the other one has found.
    void measure(ProbedSite& site) {
        constexpr double kAsymmetric = 1.3;
        const Workers members(site.workers.begin(), site.workers.end());
        const auto round = site.uplink.isCertain ? sendTo(members) : std::nullopt;
        const auto sumIn = [&members](const ProbeRound& star) {
            double sum = 0;
            for (const int worker : members) sum += rateIn(star, worker);
            return sum;
        };
        const std::size_t side = isUpwards_ ? 0 : 1;
        const double other = site.uplink.rates[1 - side];
        // Among all workers, the host's link may have held them up, so that is only a lower bound.
        const double rate = round ? sumIn(*round) : std::max(other, sumIn(rounds_[0]));
        if (site.uplink.isCertain && !round) site.uplink.isLimit[side] = false;  // the time is up
        if (std::max(rate, other) < kAsymmetric * std::min(rate, other)) return;
        site.uplink.rates[side] = rate;
        const double ownLinks = static_cast<double>(members.size()) * bestLink_;
        site.uplink.isLimit[side] =
            rate < other || (round && !fillsHost(rate) && rate < kClearlyLess * ownLinks);
    }

    /// Its sites have the same rate in both directions.
    ProbedSites run(std::span<const int> eligible, bool knowsOfASite) {
        groups_.clear();
        isThorough_ = knowsOfASite;
        const std::vector<int> suspects = isThorough_ ? unprovenAmong(eligible) : suspectsAmong(eligible);
        Workers untried = classifyAll(suspects);
        // Once a worker is known to share a limit, those that looked healthy may share it too.
        if (!groups_.empty() && !isThorough_) {
            std::vector<int> others;
            std::ranges::copy_if(eligible, std::back_inserter(others), [&](int worker) {
                return std::ranges::count(suspects, worker) == 0 &&
                       rateAmongAll(worker) < kClearlyLess * bestLink_;
            });
            untried.merge(classifyAll(std::move(others)));
        }
        std::vector<ProbedSite> sites;
        Workers placed;
        for (const Group& group : groups_) {
            Workers members = withNeighbours(group);
            std::erase_if(members, [&](int worker) { return placed.contains(worker); });
            const auto rate = confirm(members, group.capacity);
            if (isOutOfTime_ && !rate && members.size() > 1) untried.insert(members.begin(), members.end());
            if (!rate) continue;
            sites.push_back({{members.begin(), members.end()}, {{*rate, *rate}}});
            placed.merge(members);
        }
        ProbedSite unsure{{}, {.isCertain = false}};
        for (const int worker : untried) {
            if (placed.contains(worker) || !isSlow(worker)) continue;
            unsure.workers.push_back(worker);
            for (double& rate : unsure.uplink.rates) rate += rateIn(rounds_[0], worker);
        }
        if (sites.empty() && !isThorough_) untried.clear();
        if (unsure.workers.size() > 1) sites.push_back(std::move(unsure));
        std::erase_if(untried, [&](int worker) { return placed.contains(worker); });
        return {sites, {untried.begin(), untried.end()}};
    }

  private:
    struct Group {
        std::map<int, double> basis;  ///< the members whose rates add up, with those rates
        Workers members;
        double capacity = 0;
    };

    double& receivedBy(int machine) { return received_[static_cast<std::size_t>(machine)]; }
    void noteLoads(const ProbeRound& round) {
        std::map<int, double> loads;
        double fromHost = 0;
        for (const ProbeFlow& flow : round.flows) {
            loads[flow.to] += flow.bytesPerSecond;
            if (flow.from == host_) fromHost += flow.bytesPerSecond;
        }
        for (const auto& [machine, load] : loads) receivedBy(machine) = std::max(receivedBy(machine), load);
        hostSent_ = std::max(hostSent_, fromHost);
        bestLink_ = *std::max_element(received_.begin(), received_.end() - 1);
    }
    std::optional<ProbeRound> sendTo(const Workers& workers, Purpose purpose = Purpose::Check) {
        ProbeRound star;
        for (const int worker : workers) star.flows.push_back({host_, worker});
        auto round = play_(isUpwards_ ? reversed(star) : star, purpose);
        isOutOfTime_ = !round;
        if (!round) return std::nullopt;
        if (isUpwards_) round = reversed(*std::move(round));
        noteLoads(*round);
        return round;
    }
    bool fillsHost(double rate) const { return rate >= kClearlyLess * hostSent_; }
    /// The lower of its rates while all workers received from the host, or sent to it.
    double rateAmongAll(int worker) const {
        return std::min(rateIn(rounds_[0], worker), rateIn(rounds_[1], worker));
    }

    double mostSentBy(int worker) const {
        double most = 0;
        for (const ProbeRound& round : rounds_) {
            double sent = 0;
            for (const ProbeFlow& flow : round.flows) sent += flow.from == worker ? flow.bytesPerSecond : 0;
            most = std::max(most, sent);
        }
        return most;
    }
    bool isSlow(int worker) {
        const ProbeFlow* flow = flowOf(rounds_[0], worker);
        return flow && flow->saturated &&
               std::min(receivedBy(worker), mostSentBy(worker)) < kSlowLink * bestLink_;
    }

    /// The ends of the ring's slow flows among these workers and the host.
    Workers inSlowFlows(Workers among) {
        constexpr double kSlowInRing = 0.4;
        among.insert(host_);
        Workers ends;
        for (const ProbeRound& round : rounds_)
            for (const ProbeFlow& flow : round.flows)
                if (round.disjoint && flow.saturated && among.contains(flow.from) &&
                    among.contains(flow.to) &&
                    flow.bytesPerSecond < kSlowInRing * std::min(receivedBy(flow.from), receivedBy(flow.to)))
                    ends.insert({flow.from, flow.to});
        return ends;
    }

    /// The workers that the regular rounds have seen held up by something.
    std::vector<int> suspectsAmong(std::span<const int> eligible) {
        const Workers slowInRing = inSlowFlows({eligible.begin(), eligible.end()});
        const auto lagsIn = [this](const ProbeRound& star, int worker) {
            const double fastest =
                std::ranges::max(star.flows, {}, &ProbeFlow::bytesPerSecond).bytesPerSecond;
            const ProbeFlow* flow = flowOf(star, worker);
            return flow && flow->saturated &&
                   flow->bytesPerSecond < kFarSlower * std::min(fastest, receivedBy(worker));
        };
        std::vector<int> suspects;
        for (const int worker : eligible)
            if (isSlow(worker) || slowInRing.contains(worker) ||
                (lagsIn(rounds_[0], worker) && (lagsIn(rounds_[1], worker) || lagging({&worker, 1}) > 0)))
                suspects.push_back(worker);
        if (!suspects.empty()) return suspects;
        // If all workers are in sites and have never met a neighbour, they all look alike.
        const int slowest = std::ranges::min(eligible, {}, [this](int worker) { return receivedBy(worker); });
        const ProbeFlow* flow = flowOf(rounds_[0], slowest);
        const auto alone = flow && flow->saturated ? sendTo({slowest}) : std::nullopt;
        const double rate = alone ? rateIn(*alone, slowest) : 0;
        if (!fillsHost(rate) && rateIn(rounds_[0], slowest) < kClearlyLess * rate)
            suspects.assign(eligible.begin(), eligible.end());
        return suspects;
    }

    /// The workers that have not yet received fast from the host, or from one that has.
    std::vector<int> unprovenAmong(std::span<const int> eligible) const {
        Workers proven{host_};
        for (std::size_t known = 0; std::exchange(known, proven.size()) != proven.size();)
            for (const ProbeRound& round : rounds_)
                for (const ProbeFlow& flow : round.flows)
                    if (proven.contains(flow.from) &&
                        flow.bytesPerSecond >= kClearlyLess * std::min(bestLink_, hostSent_))
                        proven.insert(flow.to);
        std::vector<int> unproven;
        std::ranges::copy_if(eligible, std::back_inserter(unproven),
                             [&](int worker) { return !proven.contains(worker); });
        return unproven;
    }

    /// In a healthy room, chance makes some workers look slow. Their first few rounds show that.
    bool looksHealthy() const {
        constexpr std::ptrdiff_t kMaxCleared = 3, kMoreForEachSign = 3;
        const auto signs = std::ranges::count_if(groups_, [this](const Group& group) {
            return group.members.size() > 1 || 2 * group.capacity < bestLink_;
        });
        return !isThorough_ && cleared_ >= kMaxCleared + kMoreForEachSign * signs;
    }

    /// Tries the slowest first. Returns the workers about which it has learnt nothing.
    Workers classifyAll(std::vector<int> workers) {
        std::ranges::stable_sort(workers, {}, [this](int worker) {
            return (rateIn(rounds_[0], worker) + rateIn(rounds_[1], worker)) * receivedBy(worker);
        });
        Workers untried;
        for (const int worker : workers)
            if (!looksHealthy() && !isNearAGroup(worker) && !classify(worker)) untried.insert(worker);
        return untried;
    }

    /// False if the round has shown nothing.
    bool classify(int worker) {
        Workers receivers{worker};
        for (const Group& group : groups_)
            for (const auto& [member, rate] : group.basis) receivers.insert(member);
        const auto round = sendTo(receivers, Purpose::Search);
        if (!round || !flowOf(*round, worker)->saturated) return false;
        const double rate = rateIn(*round, worker);

        const auto rateOf = [&](const Group& group) {
            double now = 0;
            for (const auto& [member, before] : group.basis) now += rateIn(*round, member);
            return now;
        };
        const auto hasDropped = [&](const Group& group) {
            return rateOf(group) < kClearlyLess * group.capacity;
        };
        Group joint;
        for (const Group& group : groups_) {
            if (!hasDropped(group)) continue;
            joint.basis.insert(group.basis.begin(), group.basis.end());
            joint.members.insert(group.members.begin(), group.members.end());
            joint.capacity += group.capacity;
        }
        const double together = rate + rateOf(joint);
        const bool displaces = !joint.basis.empty() && kClearlyLess * together < joint.capacity;

        // On a full link of the host, TCP takes from the flows by chance.
        constexpr double kUnchanged = 0.92;
        const bool isHostFull = fillsHost(totalGoodput(*round));
        const auto disturbed = std::ranges::count_if(
            groups_, [&](const Group& group) { return rateOf(group) < kUnchanged * group.capacity; });
        if (displaces && !fillsHost(together) && (!isHostFull || disturbed == 1)) {
            std::erase_if(groups_, hasDropped);
            joint.members.insert(worker);
            groups_.push_back(std::move(joint));
            return true;
        }
        cleared_ += isHostFull ? 1 : 0;
        const bool isHeldUp = rateAmongAll(worker) < kClearlyLess * rate;
        if (isHeldUp && !displaces && (!isHostFull || (disturbed == 0 && !isCutByHost(worker, rate))))
            groups_.push_back({{{worker, rate}}, {worker}, rate});
        return true;
    }

    /// Such a rate would make later workers look like its neighbours.
    bool isCutByHost(int worker, double rate) {
        if (fillsHost(rate) || (2 * rate >= hostSent_ && rate < kClearlyLess * receivedBy(worker)))
            return true;
        const auto alone = sendTo({worker}, Purpose::Search);
        return !alone || rate < kClearlyLess * rateIn(*alone, worker);
    }

    /// What the group's uplink carries in the other direction. Infinite if that is not known, or if the host
    /// may have been the limit.
    double otherDirectionOf(const Group& group) {
        for (const int member : group.members)
            if (otherDirection_.contains(member)) return otherDirection_[member];
        const int member = *group.members.begin();
        const ProbeRound alone{{{member, host_}}};
        const auto round = play_(isUpwards_ ? reversed(alone) : alone, Purpose::Check);
        const double rate = round ? totalGoodput(*round) : HUGE_VAL;
        return otherDirection_[member] = rate < kClearlyLess * receivedBy(host_) ? rate : HUGE_VAL;
    }

    /// A worker that has exchanged data with a member much faster than the uplink could carry it in that
    /// direction is behind it too.
    Workers withNeighbours(const Group& group) {
        constexpr double kMuchFaster = 1.6;
        Workers members = group.members;
        const auto staysInside = [&](const ProbeFlow& flow) {
            if (std::max(flow.from, flow.to) == host_ ||
                members.contains(flow.from) == members.contains(flow.to) ||
                flow.bytesPerSecond <= kMuchFaster * group.capacity)
                return false;
            return members.contains(flow.to) || flow.bytesPerSecond > kMuchFaster * otherDirectionOf(group);
        };
        for (std::size_t known = 0; std::exchange(known, members.size()) != members.size();)
            for (const ProbeRound& round : rounds_)
                for (const ProbeFlow& flow : round.flows)
                    if (staysInside(flow)) members.insert({flow.from, flow.to});
        return members;
    }
    bool isNearAGroup(int worker) {
        return std::ranges::any_of(groups_, [&](const Group& group) {
            return group.members.size() > 1 && withNeighbours(group).contains(worker);
        });
    }

    /// The rate of the uplink that these workers share, if they do. It removes one that is not behind it.
    std::optional<double> confirm(Workers& members, double expected) {
        const auto measure = [&](const Workers& receivers) {
            return receivers.size() > 1 ? sendTo(receivers) : std::nullopt;
        };
        auto round = measure(members);
        if (round && kClearlyLess * totalGoodput(*round) > expected) {
            members.erase(std::ranges::max(round->flows, {}, &ProbeFlow::bytesPerSecond).to);
            round = measure(members);
        }
        if (!round) return std::nullopt;
        const double total = totalGoodput(*round);
        if (fillsHost(total) || kClearlyLess * total > expected ||
            2 * std::ranges::count(round->flows, true, &ProbeFlow::saturated) < std::ssize(members))
            return std::nullopt;
        const auto isShared = [&] {
            constexpr double kFarMore = 1.4;
            const auto add = [this](double sum, int worker) { return sum + receivedBy(worker); };
            return std::accumulate(members.begin(), members.end(), 0.0, add) >= kFarMore * total;
        };
        // The member that has carried least may never have had the uplink to itself.
        if (!isShared())
            sendTo({std::ranges::min(members, {}, [this](int worker) { return receivedBy(worker); })});
        return isShared() ? std::optional(total) : std::nullopt;
    }

    const int host_;
    std::vector<ProbeRound> rounds_;
    const PlayRound play_;
    const bool isUpwards_;
    std::vector<double> received_;  ///< by machine, the most in one round
    double hostSent_ = 0, bestLink_ = 0;
    std::vector<Group> groups_;
    std::map<int, double> otherDirection_;  ///< by the member that was tried
    std::ptrdiff_t cleared_ = 0;  ///< the rounds that have filled the host's link without finding a neighbour
    bool isOutOfTime_ = false, isThorough_ = false;
};

}  // namespace

ProbedSites findSites(int machines, std::span<const ProbeRound> rounds, std::span<const int> eligible,
                      PlayRound play) {
    if (eligible.size() < 2 || rounds.size() < 2) return {};
    SiteSearch down(machines, rounds, play, false), up(machines, rounds, play, true);
    const bool beginsUpwards = up.lagging(eligible) > down.lagging(eligible);
    const auto [first, second] = beginsUpwards ? std::tie(up, down) : std::tie(down, up);
    ProbedSites sites;
    std::vector<int> rest(eligible.begin(), eligible.end());
    const auto search = [&](SiteSearch& along, SiteSearch& against) {
        const bool knowsOfASite = !sites.found.empty();
        ProbedSites more = along.run(rest, knowsOfASite);
        std::ranges::copy(more.untried, std::back_inserter(sites.untried));
        for (ProbedSite& site : more.found) {
            if (knowsOfASite && !site.uplink.isCertain) continue;
            against.measure(site);
            for (std::vector<int>* workers : {&rest, &sites.untried})
                std::erase_if(*workers,
                              [&](int worker) { return std::ranges::count(site.workers, worker) > 0; });
            sites.found.push_back(std::move(site));
        }
    };
    search(first, second);
    if (rest.size() > 1 &&
        (!sites.found.empty() || second.lagging(rest) > 1 || second.hasSlowFlowAmong(rest)))
        search(second, first);
    if (rest.size() > 1 && !sites.found.empty()) search(first, second);
    return sites;
}

}  // namespace rondo
