#include "engine/comm/virtual_time/shared_links.h"

#include <algorithm>
#include <limits>
#include <queue>
#include <utility>

#include "engine/base/invariant.h"

namespace rondo {

namespace {
constexpr std::uint32_t kRecomputeRates = std::numeric_limits<std::uint32_t>::max();
}  // namespace

int SharedLinks::addLink(double bytesPerSecond) {
    links_.push_back({bytesPerSecond});
    return static_cast<int>(links_.size()) - 1;
}

SharedLinks::FlowId SharedLinks::start(const Path& path, double bytes, Sender& sender, std::uint32_t label) {
    if (unused_.empty()) {
        unused_.push_back(static_cast<FlowId>(flows_.size()));
        flows_.emplace_back();
    }
    const FlowId id = unused_.back();
    unused_.pop_back();
    Flow& flow =
        flows_[id] = {.path = path, .sender = &sender, .label = label, .order = order_++, .bytes = bytes};
    for (const int link : path) {
        flow.slots.push_back(links_[link].flows.size());
        links_[link].flows.push_back(id);
    }
    if (!isAlone(path, 1)) {
        changed(path);
        return id;
    }
    double rate = std::numeric_limits<double>::infinity();
    for (const int link : path) rate = std::min(rate, links_[link].bytesPerSecond);
    continueAt(id, rate);
    return id;
}

void SharedLinks::cancel(FlowId id) {
    Flow& flow = flows_[id];
    setRate(flow, 0);
    flow.sender = nullptr;
    for (std::size_t i = 0; i < flow.path.size(); ++i) {
        std::vector<FlowId>& others = links_[flow.path[i]].flows;
        Flow& last = flows_[others.back()];
        last.slots[std::ranges::find(last.path, flow.path[i]) - last.path.begin()] = flow.slots[i];
        others[flow.slots[i]] = others.back();
        others.pop_back();
    }
    unused_.push_back(id);
    if (!isAlone(flow.path, 0)) changed(flow.path);
}

bool SharedLinks::isAlone(const Path& path, std::size_t ownFlows) const {
    return std::ranges::all_of(path, [&](int link) { return links_[link].flows.size() == ownFlows; });
}

void SharedLinks::changed(const Path& path) {
    if (changed_.empty())
        scheduler_.callAt(scheduler_.now(), Scheduler::kAfterFibers, *this, kRecomputeRates);
    changed_.insert(changed_.end(), path.begin(), path.end());
}

void SharedLinks::happen(std::uint32_t id) {
    if (id == kRecomputeRates) return recompute();
    const Flow& flow = flows_[id];
    if (!flow.sender || flow.rate == 0 || flow.end != scheduler_.now()) return;  // its rate has changed since
    Sender& sender = *flow.sender;
    cancel(id);
    sender.flowEnded(flow.label, flow.begin);
}

void SharedLinks::setRate(Flow& flow, double rate) {
    const Picoseconds now = scheduler_.now();
    if (flow.rate == 0) flow.begin = now;
    if (flow.rate > 0 && now > flow.since) {
        flow.bytes = std::max(0.0, flow.bytes - flow.rate * secondsOf(now - flow.since));
        flow.sender->flowCarried(flow.label, flow.since, flow.rate);
    }
    flow.since = now;
    flow.rate = rate;
}

void SharedLinks::findAffected() {
    ++visit_;
    affected_.clear();
    touched_.clear();
    const auto touch = [&](int index) {
        Link& link = links_[index];
        if (std::exchange(link.visit, visit_) == visit_) return;
        link.left = link.bytesPerSecond;
        link.unfixed = static_cast<int>(link.flows.size());
        touched_.push_back(index);
    };
    std::ranges::for_each(changed_, touch);
    changed_.clear();
    for (std::size_t next = 0; next < touched_.size();)
        for (const FlowId id : links_[touched_[next++]].flows) {
            Flow& flow = flows_[id];
            if (std::exchange(flow.visit, visit_) == visit_) continue;
            flow.newRate = 0;
            affected_.push_back(id);
            std::ranges::for_each(flow.path, touch);
        }
}

// Progressive filling: the link with the smallest equal share fixes the rate of its flows, and what they use
// is taken from their other links. A link's share only grows, so an outdated entry is put back.
void SharedLinks::shareFairly() {
    using Entry = std::pair<double, int>;
    std::priority_queue<Entry, std::vector<Entry>, std::greater<>> shares;
    for (const int index : touched_)
        if (const Link& link = links_[index]; link.unfixed > 0)
            shares.emplace(link.left / link.unfixed, index);
    while (!shares.empty()) {
        const auto [listed, index] = shares.top();
        shares.pop();
        const Link& link = links_[index];
        if (link.unfixed == 0) continue;
        if (const double share = link.left / link.unfixed; share > listed) {
            shares.emplace(share, index);
            continue;
        }
        for (const FlowId id : link.flows) {
            Flow& flow = flows_[id];
            if (flow.newRate > 0) continue;
            flow.newRate = listed;
            for (const int other : flow.path) {
                links_[other].left -= listed;
                --links_[other].unfixed;
            }
        }
    }
}

void SharedLinks::shareInTurns() {
    std::ranges::sort(affected_, {},
                      [&](FlowId id) { return std::pair(flows_[id].rate == 0, flows_[id].order); });
    for (const FlowId id : affected_) {
        Flow& flow = flows_[id];
        flow.newRate = std::numeric_limits<double>::infinity();
        for (const int link : flow.path) flow.newRate = std::min(flow.newRate, links_[link].left);
        if (flow.newRate > 0)
            for (const int link : flow.path) links_[link].left = 0;
    }
}

void SharedLinks::recompute() {
    findAffected();
    sharing_ == LinkSharing::Fair ? shareFairly() : shareInTurns();
    for (const FlowId id : affected_)
        if (const Flow& flow = flows_[id]; flow.newRate != flow.rate) continueAt(id, flow.newRate);
    assertCapacities();
}

void SharedLinks::continueAt(FlowId id, double rate) {
    Flow& flow = flows_[id];
    setRate(flow, rate);
    flow.end = scheduler_.now() + picosecondsOf(flow.bytes / flow.rate);
    scheduler_.callAt(flow.end, 0, *this, id);
}

void SharedLinks::assertCapacities() const {
    constexpr double kRounding = 1 + 1e-6;
    for (const int index : touched_) {
        double carried = 0;
        for (const FlowId id : links_[index].flows) carried += flows_[id].rate;
        checkInvariant(carried <= kRounding * links_[index].bytesPerSecond,
                       "no simulated link carries more than its capacity");
    }
}

}  // namespace rondo
