#include "engine/spec/sites.h"

#include <algorithm>
#include <map>
#include <utility>

#include "engine/base/text.h"

namespace rondo {

namespace {

struct SiteMembers {
    int site = kNone;
    std::vector<Rank> workers = {};
};

/// Leaves out empty sites.
std::vector<SiteMembers> membersOfSites(const ClusterSpec& cluster, std::int64_t workers) {
    std::vector<SiteMembers> all;
    std::map<int, std::size_t> positions;
    for (Rank worker{0}; const int site : sitesOfWorkers(cluster, workers)) {
        const auto [position, isNew] = positions.try_emplace(site, all.size());
        if (isNew) all.push_back({site});
        all[position->second].workers.push_back(worker);
        ++worker.value;
    }
    return all;
}

}  // namespace

std::vector<int> sitesOfWorkers(const ClusterSpec& cluster, std::int64_t workers) {
    std::vector<int> sites(static_cast<std::size_t>(workers), kNone);
    for (int index = 0; const SiteSpec& site : cluster.sites) {
        for (const std::int64_t worker : site.workers)
            if (worker < workers) sites[static_cast<std::size_t>(worker)] = index;
        ++index;
    }
    return sites;
}

int siteOfServers(const ClusterSpec& cluster) {
    const auto found = std::ranges::find(cluster.sites, cluster.serverSite, &SiteSpec::name);
    if (cluster.serverSite.empty() || found == cluster.sites.end()) return kNone;
    return static_cast<int>(found - cluster.sites.begin());
}

std::string whySitesHaveNoEffect(const RunSpec& spec) {
    const AlgorithmTraits traits = traitsOf(spec);
    if (!traits.trains) return "in inference serving";
    if (traits.represented) return "with large_model, whose network is set in cluster.gpu";
    if (!hasModelledLinks(spec))
        return "with run_on " + std::string(nameOf(spec.runOn)) + ", where the network is not simulated";
    if (spec.cluster.times.messageMs) return "while cluster.times.message_ms sets the delay of every message";
    return {};
}

bool sitesHaveEffect(const RunSpec& spec) {
    return !spec.cluster.sites.empty() && whySitesHaveNoEffect(spec).empty();
}

std::vector<Rank> workersBySite(const ClusterSpec& cluster, std::int64_t workers) {
    std::vector<Rank> order;
    for (const SiteMembers& members : membersOfSites(cluster, workers))
        order.insert(order.end(), members.workers.begin(), members.workers.end());
    return order;
}

bool sitesGroupWorkers(const ClusterSpec& cluster) {
    return !cluster.sites.empty() && cluster.groups.size == 0;
}

SiteGroups groupsOfSites(const ClusterSpec& cluster, std::int64_t workers) {
    const std::vector<SiteMembers> all = membersOfSites(cluster, workers);
    if (all.empty()) return {};
    const auto placeOf = [&](const SiteMembers& members) {
        return members.site == kNone ? "the switch"
                                     : cluster.sites[static_cast<std::size_t>(members.site)].name;
    };
    const auto [smallest, largest] =
        std::ranges::minmax_element(all, {}, [](const SiteMembers& one) { return one.workers.size(); });
    if (smallest->workers.size() == largest->workers.size())
        return {static_cast<int>(largest->workers.size())};
    return {0, placeOf(*largest) + " has " + counted(largest->workers.size(), "worker") + ", but " +
                   placeOf(*smallest) + " has " + std::to_string(smallest->workers.size())};
}

RunSpec withoutSiteLinks(RunSpec spec) {
    constexpr double kUnlimitedGbitPerS = 1e6;
    ClusterSpec& cluster = spec.cluster;
    if (cluster.sites.empty()) return spec;
    cluster.serverSite.clear();
    if (traitsOf(spec).collective != Collective::Hierarchical || !sitesGroupWorkers(cluster)) {
        cluster.sites.clear();
    } else if (std::ranges::is_sorted(workersBySite(cluster, spec.workers))) {
        cluster.groups = {groupsOfSites(cluster, spec.workers).size, 0, kUnlimitedGbitPerS};
        cluster.sites.clear();
    }
    for (SiteSpec& site : cluster.sites) site = {site.name, site.workers, kUnlimitedGbitPerS, 0};
    return spec;
}

void renumberSites(ClusterSpec& cluster, FunctionRef<std::optional<std::int64_t>(std::int64_t)> newNumber) {
    for (SiteSpec& site : cluster.sites) {
        for (const std::int64_t worker : std::exchange(site.workers, {}))
            if (const auto number = newNumber(worker)) site.workers.push_back(*number);
        std::ranges::sort(site.workers);
    }
}

bool hasOwnMachines(const ClusterSpec& cluster) {
    return !cluster.sites.empty() || !cluster.overrides.empty();
}

ClusterSpec clusterOfClients(const RunSpec& spec) {
    const ClusterSpec& given = spec.cluster;
    const std::int64_t clients = clientsOf(spec)->clients;
    ClusterSpec cluster{.deviceGflops = given.deviceGflops,
                        .link = {.latencyUs = given.link.latencyUs,
                                 .gbitPerS = given.link.gbitPerS,
                                 .sharing = given.link.sharing},
                        .serverLink = given.serverLink,
                        .mediumGbitPerS = given.mediumGbitPerS,
                        .sites = given.sites,
                        .serverSite = given.serverSite};
    for (SiteSpec& site : cluster.sites) site.workers.clear();
    const std::vector<int> sites = sitesOfWorkers(given, spec.workers);
    for (std::int64_t client = 0; client < clients; ++client)
        if (const int site = sites[static_cast<std::size_t>(client % spec.workers)]; site != kNone)
            cluster.sites[static_cast<std::size_t>(site)].workers.push_back(client);
    if (given.clientsOnWorkers || !given.devices.empty()) return cluster;
    for (const WorkerOverride& own : given.overrides)
        for (std::int64_t client = own.worker; own.worker < spec.workers && client < clients;
             client += spec.workers)
            cluster.overrides.push_back({.worker = client,
                                         .speed = own.speed,
                                         .latencyUs = own.latencyUs,
                                         .gbitPerS = own.gbitPerS,
                                         .downGbitPerS = own.downGbitPerS});
    return cluster;
}

bool clientsAreProcesses(const RunSpec& spec) {
    if (!clientsOf(spec) || spec.runOn != RunOn::Processes || !isSlowed(spec)) return false;
    const auto differs = [](const WorkerOverride& own) {
        return own != WorkerOverride{.worker = own.worker, .name = own.name};
    };
    return sitesHaveEffect(spec) || std::ranges::any_of(spec.cluster.overrides, differs);
}

RunSpec withWorkerForEachClient(RunSpec spec) {
    ClusterSpec ofClients = clusterOfClients(spec);
    for (WorkerOverride& copy : ofClients.overrides)
        if (const auto own = std::ranges::find(spec.cluster.overrides, copy.worker, &WorkerOverride::worker);
            own != spec.cluster.overrides.end())
            copy.name = own->name;
    std::erase_if(ofClients.overrides,
                  [](const WorkerOverride& own) { return own == WorkerOverride{.worker = own.worker}; });
    std::ranges::sort(ofClients.overrides, {}, &WorkerOverride::worker);
    spec.cluster.sites = std::move(ofClients.sites);
    spec.cluster.overrides = std::move(ofClients.overrides);
    spec.workers = clientsOf(spec)->clients;
    return spec;
}

std::vector<int> aggregatingSites(const RunSpec& spec) {
    if (traitsOf(spec).siteRounds == 0) return {};
    std::vector<int> sites = sitesOfWorkers(spec.cluster, std::min(spec.workers, clientsOf(spec)->clients));
    std::erase(sites, kNone);
    std::ranges::sort(sites);
    sites.erase(std::unique(sites.begin(), sites.end()), sites.end());
    return sites;
}

std::vector<Rank> serversOfClients(const RunSpec& spec) {
    const auto clients = static_cast<int>(clientsOf(spec)->clients);
    std::vector<Rank> servers(static_cast<std::size_t>(clients), Rank{clients});
    if (traitsOf(spec).siteRounds == 0) return servers;
    const std::vector<int> sites = sitesOfWorkers(spec.cluster, spec.workers);
    for (std::size_t client = 0; client < servers.size(); ++client)
        servers[client] = Rank{aggregatorOf(sites[client % sites.size()], clients)};
    return servers;
}

std::int64_t evaluationPeriod(const RunSpec& spec) {
    const std::int64_t period = std::max<std::int64_t>(1, traitsOf(spec).siteRounds);
    return (spec.evaluateEvery + period - 1) / period * period;
}

std::vector<std::string> machineNamesOf(const RunSpec& spec) {
    if (spec.runOn == RunOn::Lab) return {};
    if (const ClientsSpec* clients = clientsOf(spec)) {
        const bool areWorkers = clients->clients == spec.workers && spec.runOn == RunOn::Virtual;
        if (!areWorkers || std::holds_alternative<ColumnSplit>(spec.split)) return {};
    }
    std::vector<std::string> names;
    for (const WorkerOverride& own : spec.cluster.overrides) {
        if (own.name.empty() || own.worker >= spec.workers) continue;
        names.resize(static_cast<std::size_t>(spec.workers));
        names[static_cast<std::size_t>(own.worker)] = own.name;
    }
    return names;
}

}  // namespace rondo
