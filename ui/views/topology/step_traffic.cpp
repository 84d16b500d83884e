#include "ui/views/topology/step_traffic.h"

#include <algorithm>

#include "ui/run/store/run_store.h"

namespace rondo::ui {

namespace {

double sumOverNode(const std::map<int, double>& byRank, const DiagramNode& node) {
    double sum = 0;
    for (auto entry = byRank.lower_bound(node.rank); entry != byRank.end() && node.holds(entry->first);
         ++entry)
        sum += entry->second;
    return sum;
}

/// A report has exact totals even if messages were dropped. A prediction has only its messages.
std::map<LinkId, double> bytesPerStepByLink(const RunStore& store) {
    std::map<LinkId, double> links;
    if (const auto& report = store.result()) {
        const std::int64_t steps = traitsOf(store.spec()).hasClients() ? report->rounds : report->steps;
        for (const LinkReport& link : report->links)
            if (steps > 0)
                links[{link.from.value, link.to.value}] =
                    static_cast<double>(link.traffic.payloadBytes) / static_cast<double>(steps);
        return links;
    }
    // A prediction without step events covers a single step.
    const auto steps = static_cast<double>(std::max<std::size_t>(1, store.steps().size()));
    const std::int64_t period = store.steps().empty() ? traitsOf(store.spec()).siteRounds : 0;
    for (const auto& [link, counter] : store.links()) {
        // It has one exchange between the sites and the server, which serves several rounds.
        const bool isOfSites = period > 0 && std::min(link.from, link.to) >= store.workers();
        links[link] =
            static_cast<double>(counter.payloadBytes) / (isOfSites ? static_cast<double>(period) : steps);
    }
    return links;
}

}  // namespace

StepTraffic::StepTraffic(const RunStore& store) {
    const AlgorithmTraits traits = traitsOf(store.spec());
    if (!traits.trains || !traits.lockStep() || !store.faults().empty() || store.state() == RunState::Failed)
        return;
    links_ = bytesPerStepByLink(store);
    for (const auto& [link, bytes] : links_) {
        sent_[link.from] += bytes;
        received_[link.to] += bytes;
    }
}

double StepTraffic::sentBy(const DiagramNode& node) const {
    return sumOverNode(sent_, node);
}

double StepTraffic::receivedBy(const DiagramNode& node) const {
    return sumOverNode(received_, node);
}

double StepTraffic::between(LinkId link) const {
    const auto found = links_.find(link);
    return found == links_.end() ? 0 : found->second;
}

double StepTraffic::over(const DiagramLink& link, const DiagramLayout& layout) const {
    const auto [from, to] = link.link;
    const DiagramNode* node = layout.nodeOf(from);
    if (node && layout.linkOf({to, to})) return sentBy(*node) + receivedBy(*node);
    return between({from, to}) + (link.twoWay ? between({to, from}) : 0);
}

double StepTraffic::total() const {
    double sum = 0;
    for (const auto& entry : sent_) sum += entry.second;
    return sum;
}

}  // namespace rondo::ui
