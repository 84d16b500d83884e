#include <map>
#include <set>

#include "engine/base/phrases.h"
#include "engine/base/plain_words.h"
#include "engine/base/text.h"
#include "engine/settings/rules.h"
#include "engine/spec/link_sharing.h"
#include "engine/spec/sites.h"

namespace rondo {

namespace {

constexpr std::size_t kMaxNameLength = 60;

/// Names appear in sentences, tables and terminals, so each is one short line. Returns true if this one is.
bool checkName(std::string_view name, const std::string& where, RuleCheck& check) {
    const bool isPlain = arePlainWords(name);
    std::size_t length = 0;
    for (; !name.empty(); ++length) takeCharacter(name);
    check.require(isPlain, where, "a name cannot contain line breaks or other control characters");
    check.require(length <= kMaxNameLength, where, counted(length, "character"), ", expected at most ",
                  kMaxNameLength);
    return isPlain && length <= kMaxNameLength;
}

/// Returns true if messages can quote all names.
bool checkNamesOfSites(const ClusterSpec& cluster, RuleCheck& check) {
    bool arePlain = checkName(cluster.serverSite, "cluster.server_site", check);
    std::set<std::string_view> taken;
    for (std::size_t i = 0; i < cluster.sites.size(); ++i) {
        const std::string& name = cluster.sites[i].name;
        const std::string where = "cluster.sites." + std::to_string(i) + ".name";
        if (!checkName(name, where, check))
            arePlain = false;
        else if (name.find_first_not_of(' ') == std::string::npos)
            check.problems.push_back({where, "a site needs a name"});
        else
            check.require(taken.insert(name).second, where, "another site is already called ", name);
    }
    return arePlain;
}

void checkMembers(const ClusterSpec& cluster, RuleCheck& check) {
    std::map<std::int64_t, const SiteSpec*> homes;
    for (std::size_t i = 0; i < cluster.sites.size(); ++i)
        for (const std::int64_t worker : cluster.sites[i].workers) {
            const SiteSpec* home = homes.try_emplace(worker, &cluster.sites[i]).first->second;
            if (home == &cluster.sites[i]) continue;
            check.require(false, "cluster.sites." + std::to_string(i) + ".workers", "worker ", worker,
                          " is already in the site ", home->name, "; a worker can be in only one site");
            break;
        }
    if (cluster.serverSite.empty() || siteOfServers(cluster) != kNone) return;
    constexpr std::size_t kMaxListed = 8;
    std::vector<std::string> names;
    for (const SiteSpec& site : cluster.sites)
        if (cluster.sites.size() <= kMaxListed) names.push_back(site.name);
    check.require(false, "cluster.server_site", "no site is called ", cluster.serverSite,
                  names.empty() ? "; use a name from cluster.sites, or remove it"
                                : "; cluster.sites has " + joinedWithAnd(names));
}

}  // namespace

void checkSites(const RunSpec& spec, RuleCheck& check) {
    const ClusterSpec& cluster = spec.cluster;
    for (std::size_t i = 0; i < cluster.overrides.size(); ++i)
        checkName(cluster.overrides[i].name, "cluster.overrides." + std::to_string(i) + ".name", check);
    if (!checkNamesOfSites(cluster, check)) return;
    checkMembers(cluster, check);
    if (cluster.sites.empty()) return;
    check.require(cluster.link.sharing == LinkSharing::Fair, "cluster.link.sharing",
                  "the workers of a site share its uplink, which fifo cannot describe; use fair");
    const bool isHierarchical = traitsOf(spec).collective == Collective::Hierarchical;
    check.require(cluster.groups.size == 0 || isHierarchical, "cluster.groups.size",
                  "racks cannot be combined with cluster.sites; describe each rack as a site, and use 0");
    const SiteGroups groups = groupsOfSites(cluster, spec.workers);
    check.require(!isHierarchical || !sitesGroupWorkers(cluster) || groups.size > 0, "algorithm.collective",
                  "hierarchical all-reduce needs equally many workers in each site; ", groups.whyNot);
    if (!sitesHaveEffect(spec)) return;
    const std::string_view whyNot = whyShapingCannotShare(spec);
    check.require(whyNot.empty(), "cluster.shaped", whyNot, "; use run_on simulated, or turn shaping off");
    const ClientsSpec* clients = clientsOf(spec);
    if (!clients) return;
    const char* const why = " lets rounds overlap, which is not supported with cluster.sites; use ";
    check.require(traitsOf(spec).updateBuffer == 0, "algorithm.buffer", "a buffer", why, "0");
    check.require(clients->late == LateUpdates::Drop, "algorithm.late_updates", "accept", why, "drop");
}

}  // namespace rondo
