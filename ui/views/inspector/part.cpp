#include "ui/views/inspector/part.h"

#include <algorithm>

#include "engine/comm/cluster_links.h"
#include "engine/estimate/memory/memory_ledger.h"
#include "engine/spec/link_sharing.h"
#include "engine/spec/sites.h"
#include "ui/kit/rank_words.h"
#include "ui/run/settings/site_edits.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

bool canShapeLinks(const RunSpec& spec) {
    return (spec.runOn == RunOn::Processes || spec.runOn == RunOn::Lab) && !clientsOf(spec);
}

void makeLinksModelled(RunSpec& spec) {
    spec.cluster.times.messageMs.reset();
    if (canShapeLinks(spec) && (spec.cluster.sites.empty() || spec.runOn == RunOn::Processes))
        spec.cluster.shaped = true;
    else if (!spec.cluster.shaped)
        spec = asSimulation(spec);
}

/// The fault that slows a real worker down for the whole run.
bool slowsThroughout(const FaultSpec& fault, int worker) {
    return fault.kind == FaultKind::Slow && fault.worker == worker && fault.atStep == 0 && !fault.forSeconds;
}

WorkerOverride overrideOfWorker(const RunSpec& spec, int worker) {
    const auto found = std::ranges::find(spec.cluster.overrides, worker, &WorkerOverride::worker);
    return found == spec.cluster.overrides.end() ? WorkerOverride{.worker = worker} : *found;
}

/// An override without any values is left out.
void storeOverride(RunSpec& spec, const WorkerOverride& own) {
    std::vector<WorkerOverride>& all = spec.cluster.overrides;
    const auto found = std::ranges::find(all, own.worker, &WorkerOverride::worker);
    if (found == all.end())
        all.push_back(own);
    else
        *found = own;
    std::erase(all, WorkerOverride{.worker = own.worker});
}

double speedOfWorker(const RunSpec& spec, int worker) {
    double speed = hasModelledCompute(spec) ? overrideOfWorker(spec, worker).speed : 1;
    for (const FaultSpec& fault : spec.faults)
        if (slowsThroughout(fault, worker)) speed /= fault.factor;
    return speed;
}

void setSpeedOfWorker(RunSpec& spec, int worker, double speed) {
    std::erase_if(spec.faults, [&](const FaultSpec& fault) { return slowsThroughout(fault, worker); });
    if (hasModelledCompute(spec)) {
        WorkerOverride own = overrideOfWorker(spec, worker);
        own.speed = speed;
        storeOverride(spec, own);
    } else if (speed < 1) {
        spec.faults.push_back({.kind = FaultKind::Slow, .worker = worker, .atStep = 0, .factor = 1 / speed});
    }
}

double usualMemoryGb(const RunSpec& spec) {
    const auto bytes = usualCapacity(spec);
    return bytes ? static_cast<double>(*bytes) / 1e9 : kUnlimitedMemoryGb;
}

void setMemoryOfWorker(RunSpec& spec, int worker, double gigabytes) {
    WorkerOverride own = overrideOfWorker(spec, worker);
    own.memoryGb = gigabytes == usualMemoryGb(spec) ? std::nullopt : std::optional(gigabytes);
    storeOverride(spec, own);
}

template <class Link>
auto& valueOfLink(Link& link, PartSetting quantity) {
    return quantity == PartSetting::Latency ? link.latencyUs : link.gbitPerS;
}

}  // namespace

bool linksAreModelled(const RunSpec& spec) {
    return hasModelledLinks(spec) && !spec.cluster.times.messageMs && !traitsOf(spec).represented;
}

bool hasWorkerForEachClient(const RunSpec& spec) {
    return clientsOf(spec) && clientsOf(spec)->clients == spec.workers && !spec.cluster.clientsOnWorkers &&
           spec.runOn != RunOn::Lab && hasModelledCompute(spec);
}

QString linkAdjustmentIn(const RunSpec& spec) {
    if (linksAreModelled(spec)) return {};
    if (spec.cluster.times.messageMs) return tr("Changing a link replaces the fixed message time.");
    return canShapeLinks(spec)
               ? tr("Real links run at their own speed. Changing a link turns on traffic shaping.")
               : tr("Changing a link switches to a simulated cluster.");
}

Part Part::ofRank(const RunSpec& shown, int rank) {
    const RankNames names = RankNames::of(shown).ofClients();
    if (names.clients && !names.isServer(rank))
        return {.kind = Kind::Client, .worker = rank, .title = rankName(rank, names)};
    if (names.clients && shown.runOn == RunOn::Virtual)
        return {.kind = Kind::ServerLink, .worker = rank, .title = tr("Link of the server")};
    if (names.clients)
        return {.kind = Kind::AllClients, .worker = kNone, .title = tr("Links of all clients")};
    if (rank >= shown.workers && rank < shown.workers + serversOf(shown)) return ofLink(shown, {rank, rank});
    return {.kind = Kind::Worker, .worker = rank, .title = rankName(rank, names)};
}

Part Part::ofLink(const RunSpec& shown, LinkId link) {
    if (clientsOf(shown)) return ofRank(shown, std::min(link.from, link.to));
    const RankNames names = RankNames::of(shown);
    const auto [low, high] = std::minmax(link.from, link.to);
    const auto titleOf = [&](int rank) { return tr("Link of %1").arg(rankWord(rank, names)); };
    // Workers that joined during the run come after the servers.
    if (const auto joined = shown.workers + serversOf(shown); low >= shown.workers && high >= joined)
        return {Kind::WorkerLink, high, link, titleOf(high)};
    if (low >= shown.workers) return {Kind::ServerLink, low, link, titleOf(low)};
    if (high >= shown.workers) return {Kind::WorkerLink, low, link, titleOf(low)};
    const ClusterLinks links = ClusterLinks::of(shown);
    if (const int site = links.slowerSite(link.from, link.to); site != kNone) {
        // The racks of a class or a large model cannot become sites, so they keep one uplink for all.
        if (shown.cluster.sites.empty() && !canHaveSites(shown))
            return {Kind::Uplink, 0, link, tr("Uplinks between racks")};
        const QString name = ofSite(shown, site).title;
        return {.kind = Kind::Uplink,
                .link = link,
                .title = tr("Uplink of %1").arg(name),
                .site = static_cast<std::size_t>(site)};
    }
    const int owner = machineBehind(link, links, static_cast<int>(shown.workers));
    return {Kind::WorkerLink, owner, link, titleOf(owner)};
}

Part Part::ofSite(const RunSpec& shown, int site) {
    const auto index = static_cast<std::size_t>(site);
    const std::vector<SiteSpec> sites = withRacksAsSites(shown).cluster.sites;
    const QString name =
        index < sites.size() ? QString::fromStdString(sites[index].name) : QString();  // after an undo
    return {.kind = Kind::Uplink, .title = name, .site = index, .isInMap = true};
}

Part Part::ofServer(const RunSpec& shown, int rank) {
    const std::optional<LinkId> link = clientsOf(shown) ? std::nullopt : std::optional(LinkId{rank, rank});
    return {.kind = Kind::ServerLink,
            .worker = rank,
            .link = link,
            .title = serversOf(shown) > 1 ? tr("Servers") : tr("Server"),
            .isInMap = true};
}

std::optional<QString> Part::nameIn(const RunSpec& spec) const {
    if (!isInMap || !canHaveSites(spec)) return std::nullopt;
    if (kind == Kind::Worker && worker < spec.workers)
        return QString::fromStdString(overrideOfWorker(spec, worker).name);
    if (site && whyFixed(spec).isEmpty()) return ofSite(spec, static_cast<int>(*site)).title;
    return std::nullopt;
}

QString Part::renameIn(RunSpec& spec, const QString& name) const {
    const std::string text = name.simplified().toStdString();
    if (!site) {
        WorkerOverride own = overrideOfWorker(spec, worker);
        own.name = text;
        storeOverride(spec, own);
        return {};
    }
    if (text.empty()) return tr("A site needs a name.");
    spec = withRacksAsSites(std::move(spec));
    std::vector<SiteSpec>& sites = spec.cluster.sites;
    if (sites.at(*site).name != text && std::ranges::count(sites, text, &SiteSpec::name) > 0)
        return tr("Another site is already called %1.").arg(name.simplified());
    if (spec.cluster.serverSite == sites.at(*site).name) spec.cluster.serverSite = text;
    sites.at(*site).name = text;
    return {};
}

QString Part::whyFixed(const RunSpec& spec) const {
    const bool ofClients = kind == Kind::Client || kind == Kind::AllClients || hasClients;
    if (kind == Kind::ServerLink ? serversOf(spec) == 0 : !site && ofClients != (clientsOf(spec) != nullptr))
        return tr("The current settings use another strategy than this run.");
    if (ofClients && !spec.cluster.devices.empty())
        return tr("Each client has the speed and link of its device type.");
    if (ofClients && hasOwner() && (spec.runOn == RunOn::Lab || !hasModelledCompute(spec)))
        return tr("Real workers take turns with the clients, so no client has a speed or link of its own.");
    if (kind == Kind::Client && !hasWorkerForEachClient(spec))
        return tr("It has the speed and link of worker %1, as other clients do. The Map can change that "
                  "worker.")
            .arg(worker % spec.workers);
    if (hasOwner() && worker >= spec.workers)
        return tr("The current settings have no worker %1.").arg(worker);
    if (site)
        return *site < withRacksAsSites(spec).cluster.sites.size()
                   ? QString()
                   : tr("The current settings do not have this site.");
    if (kind == Kind::Uplink && !hasUplinks(spec.cluster)) return tr("The current settings have no racks.");
    return {};
}

double Part::valueIn(const RunSpec& spec, PartSetting quantity) const {
    if (quantity == PartSetting::Speed) return speedOfWorker(spec, worker);
    if (quantity == PartSetting::Memory)
        return overrideOfWorker(spec, worker).memoryGb.value_or(usualMemoryGb(spec));
    if (quantity == PartSetting::SiteRounds) return static_cast<double>(traitsOf(spec).siteRounds);
    const bool hasSite = site && *site < spec.cluster.sites.size();
    if (quantity == PartSetting::Medium)
        return hasSite ? spec.cluster.sites[*site].mediumGbitPerS.value_or(kNoMedium) : kNoMedium;
    if (hasSite) {
        const SiteSpec& own = spec.cluster.sites[*site];
        if (quantity == PartSetting::Download) return own.downGbitPerS.value_or(own.gbitPerS);
        return quantity == PartSetting::Bandwidth ? own.gbitPerS
                                                  : own.latencyUs.value_or(spec.cluster.link.latencyUs);
    }
    if (kind == Kind::Uplink) return valueOfLink(spec.cluster.groups, quantity);
    const double standard = valueOfLink(spec.cluster.link, quantity);
    if (kind == Kind::ServerLink) return valueOfLink(spec.cluster.serverLink, quantity).value_or(standard);
    const WorkerOverride own = overrideOfWorker(spec, worker);
    return hasOwner() ? valueOfLink(own, quantity).value_or(standard) : standard;
}

void Part::setIn(RunSpec& spec, PartSetting quantity, double value) const {
    if (quantity == PartSetting::Speed) return setSpeedOfWorker(spec, worker, value);
    if (quantity == PartSetting::Memory) return setMemoryOfWorker(spec, worker, value);
    if (quantity == PartSetting::SiteRounds) {
        std::get<FederatedAlgorithm>(spec.algorithm).siteRounds = std::llround(value);
        return;
    }
    // A server with a link of its own would leave its rack.
    if (site || kind == Kind::ServerLink) spec = withRacksAsSites(std::move(spec));
    makeLinksModelled(spec);
    if (site && quantity == PartSetting::Medium) {
        spec.cluster.sites.at(*site).mediumGbitPerS = value < kNoMedium ? std::optional(value) : std::nullopt;
    } else if (site && quantity == PartSetting::Bandwidth) {
        spec.cluster.sites.at(*site).gbitPerS = value;
    } else if (site && quantity == PartSetting::Download) {
        SiteSpec& own = spec.cluster.sites.at(*site);
        own.downGbitPerS = value == own.gbitPerS ? std::nullopt : std::optional(value);
    } else if (site) {
        spec.cluster.sites.at(*site).latencyUs = value;
    } else if (kind == Kind::Uplink) {
        valueOfLink(spec.cluster.groups, quantity) = value;
    } else if (kind == Kind::ServerLink) {
        valueOfLink(spec.cluster.serverLink, quantity) = value;
        if (quantity == PartSetting::Bandwidth) spec.cluster.serverLink.downGbitPerS.reset();
    } else if (hasOwner()) {
        WorkerOverride own = overrideOfWorker(spec, worker);
        const bool isStandard = value == valueOfLink(spec.cluster.link, quantity);
        valueOfLink(own, quantity) = isStandard ? std::nullopt : std::optional(value);
        if (quantity == PartSetting::Bandwidth) own.downGbitPerS.reset();
        storeOverride(spec, own);
    } else {
        valueOfLink(spec.cluster.link, quantity) = value;
    }
}

std::string Part::pathIn(const RunSpec& spec, PartSetting quantity) const {
    if (quantity == PartSetting::Speed && !hasModelledCompute(spec)) return "faults";
    if (quantity == PartSetting::SiteRounds) return "algorithm.site_rounds";
    if (hasOwner()) return "cluster.overrides";
    if (site) return "cluster.sites." + std::to_string(*site);
    if (kind == Kind::Uplink) return "cluster.groups";
    return std::string(kind == Kind::ServerLink ? "cluster.server_link." : "cluster.link.") +
           (quantity == PartSetting::Bandwidth ? "gbit_per_s" : "latency_us");
}

bool Part::isStruckBy(const FaultSpec& fault) const {
    if (kind == Kind::Worker) return fault.worker == worker && !fault.peer && !hasClients;
    if (kind == Kind::Client) return fault.worker == worker;
    if (!link || !fault.peer) return false;
    return (fault.worker == link->from && fault.peer == link->to) ||
           (fault.worker == link->to && fault.peer == link->from);
}

void Part::resetIn(RunSpec& spec) const {
    std::erase_if(spec.faults, [this](const FaultSpec& fault) { return isStruckBy(fault); });
    if (kind == Kind::ServerLink) spec.cluster.serverLink = {};
    if (!hasOwner() || (kind == Kind::Client && !hasWorkerForEachClient(spec))) return;
    // A link's reset leaves the device as it is.
    WorkerOverride own = overrideOfWorker(spec, worker);
    if (kind != Kind::WorkerLink) own = {.worker = worker, .name = own.name};
    own.latencyUs = own.gbitPerS = own.downGbitPerS = std::nullopt;
    own.relayed = false;
    storeOverride(spec, own);
}

}  // namespace rondo::ui
