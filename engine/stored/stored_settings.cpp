#include "engine/stored/stored_settings.h"

#include <algorithm>
#include <boost/json/array.hpp>
#include <boost/json/serialize.hpp>
#include <optional>
#include <utility>
#include <vector>

#include "engine/base/json/read_json.h"
#include "engine/base/typed_input.h"
#include "engine/base/version.h"
#include "engine/comm/slow_start.h"
#include "engine/spec/link_sharing.h"
#include "engine/spec/sites.h"
#include "engine/stored/released_names.h"

namespace rondo {

namespace json = boost::json;

namespace {

constexpr std::string_view kCodecsPath = "cluster.earlier_codecs", kSharingPath = "cluster.link.sharing";

bool hasWord(json::value& settings, std::string_view path, std::string_view word) {
    const json::value* found = findSetting(settings, path);
    return found && found->is_string() && sameName(found->get_string(), word);
}

bool isTurnedOn(const json::value* value) {
    return value && booleanOf(*value).value_or(false);
}

bool isGiven(json::value& settings, std::string_view path) {
    const json::value* found = findSetting(settings, path);
    return found && !found->is_null();
}

bool hasStoredClients(json::value& run) {
    return hasWord(run, "algorithm.kind", FederatedAlgorithm::kind) ||
           hasWord(run, "algorithm.kind", LargeBatchAlgorithm::kind);
}

bool hasStoredTable(json::value& run) {
    return hasWord(run, "data.kind", CsvData::kind);
}

bool hasStoredArrays(json::value& run) {
    return hasWord(run, "data.kind", NpyData::kind);
}

bool holdsOutStoredSamples(json::value& run) {
    return hasStoredTable(run) || hasStoredArrays(run) || hasWord(run, "data.kind", ImagesData::kind);
}

/// True for a simulation, or if the setting at `slowed` slows real workers down.
bool isModelled(json::value& run, std::string_view slowed) {
    return !findSetting(run, "origin") &&
           (hasWord(run, "run_on", "virtual") || hasWord(run, "run_on", "simulated") ||
            isTurnedOn(findSetting(run, slowed)));
}

/// With fifo, clients shared such a link fairly, and any other server's was unlimited.
bool hadLimitedServer(json::value& run) {
    return isGiven(run, "cluster.server_link.gbit_per_s") || isGiven(run, "cluster.server_link.latency_us") ||
           isGiven(run, "cluster.server_link.down_gbit_per_s") ||
           isTurnedOn(findSetting(run, "cluster.clients_on_workers"));
}

bool hasItem(json::value& run, std::string_view list, bool (*wanted)(json::value& item)) {
    json::value* items = findSetting(run, list);
    return items && items->is_array() && std::ranges::any_of(items->get_array(), wanted);
}

/// `sharing: auto` was fifo on equal links.
bool hadEqualLinks(json::value& run) {
    const auto hasOwnLink = [](json::value& own) {
        return isGiven(own, "gbit_per_s") || isGiven(own, "down_gbit_per_s") || isGiven(own, "latency_us") ||
               isTurnedOn(findSetting(own, "relayed"));
    };
    return !isGiven(run, "cluster.medium_gbit_per_s") && !hasItem(run, "cluster.overrides", hasOwnLink) &&
           !hasItem(run, "faults", [](json::value& fault) { return isGiven(fault, "peer"); });
}

struct FormerDefault {
    std::pair<int, int> changedIn;  ///< the first release whose files do not imply it
    std::string_view path;
    json::value value;
    bool (*applies)(json::value& settings);
};

/// A release that changes a default adds a row.
const std::vector<FormerDefault>& formerDefaults() {
    static const std::vector<FormerDefault> rows{
        {{0, 9},
         kSharingPath,
         "fifo",
         [](json::value& run) {
             return isModelled(run, "cluster.shaped") && !findSetting(run, "cluster.sites") &&
                    !(hasStoredClients(run) && hadLimitedServer(run));
         }},
        {{0, 9},
         "cluster.server_link.gbit_per_s",
         kFormerServerGbitPerS,
         [](json::value& run) {
             return hasStoredClients(run) && hasWord(run, kSharingPath, "fifo") && !hadLimitedServer(run);
         }},
        {{0, 9},
         "cluster.compression_cost",
         0,
         [](json::value& run) {
             return isModelled(run, "cluster.paced") && isGiven(run, "compression.kind") &&
                    !hasWord(run, "compression.kind", "none");
         }},
        {{0, 9},
         "cluster.pass_overhead_ms",
         0,
         [](json::value& run) {
             return isModelled(run, "cluster.paced") &&
                    (hasWord(run, "algorithm.kind", PipelineAlgorithm::kind) ||
                     hasWord(run, "algorithm.kind", HybridAlgorithm::kind));
         }},
        {{0, 9}, "data.hold_out", "random", hasStoredTable},
        {{0, 9}, "data.missing", "refuse", hasStoredTable},
        {{0, 9}, "data.standardise", false, hasStoredArrays},
        {{0, 9}, "data.group_copies", false, holdsOutStoredSamples},
        {{0, 9}, "data.test", kDefaultTestFraction, holdsOutStoredSamples},
    };
    return rows;
}

/// Files that name no version are from Rondo 0.8 or earlier.
std::pair<int, int> releaseThatWrote(const json::value& stored) {
    const json::value* version = stored.is_object() ? stored.get_object().if_contains(kVersionKey) : nullptr;
    const auto release = version && version->is_string() ? releaseOf(version->get_string()) : std::nullopt;
    return release.value_or(std::pair(0, 8));
}

/// Creates the objects on the way. Changes nothing if something else is in their place.
void writeAt(json::value& settings, std::string_view path, const json::value& value) {
    const std::size_t dot = path.rfind('.');
    const std::string_view parent = dot == std::string_view::npos ? "" : path.substr(0, dot);
    if (!parent.empty() && !findSetting(settings, parent)) writeAt(settings, parent, json::object());
    json::value* object = parent.empty() ? &settings : findSetting(settings, parent);
    if (object && object->is_object()) object->get_object()[path.substr(dot + 1)] = value;
}

/// Removes a key whose value is a boolean, and returns true if it was on. The reader refuses other values.
bool takeSwitch(json::value& holder, std::string_view key) {
    json::key_value_pair* found = holder.is_object() ? findSetting(holder.get_object(), "", key) : nullptr;
    const std::optional<bool> isOn = found ? booleanOf(found->value()) : std::nullopt;
    if (isOn) holder.get_object().stable_erase(found);
    return isOn.value_or(false);
}

/// The second switch had the uplink of the racks, whose size then only grouped a hierarchical all-reduce.
void makeSiteOfSecondSwitch(json::value& settings) {
    json::value* overrides = findSetting(settings, "cluster.overrides");
    if (!overrides || !overrides->is_array()) return;
    json::array workers;
    for (json::value& own : overrides->get_array())
        if (takeSwitch(own, "second_switch")) {
            const json::value* worker = findSetting(own, "worker");
            workers.push_back(worker ? *worker : json::value(0));
        }
    if (workers.empty() ||
        (hasStoredClients(settings) && !isTurnedOn(findSetting(settings, "cluster.clients_on_workers"))))
        return;
    const auto ofRacks = [&](const std::string& key, double otherwise) {
        const json::value* given = findSetting(settings, "cluster.groups." + key);
        return given ? *given : json::value(otherwise);
    };
    json::object site{{"name", "Second switch"},
                      {"gbit_per_s", ofRacks("gbit_per_s", GroupsSpec().gbitPerS)},
                      {"latency_us", ofRacks("latency_us", GroupsSpec().latencyUs)}};
    site["workers"] = std::move(workers);
    if (json::value* racks = findSetting(settings, "cluster.groups");
        racks && !hasWord(settings, "algorithm.collective", "hierarchical"))
        racks->emplace_object();
    if (!findSetting(settings, "cluster.sites")) writeAt(settings, "cluster.sites", json::array());
    if (json::array* sites = findSetting(settings, "cluster.sites")->if_array())
        sites->emplace_back(std::move(site));
}

}  // namespace

json::object withCurrentKeys(json::object settings) {
    settings.stable_erase(kVersionKey);
    json::value all = std::move(settings);
    if (json::value* cluster = findSetting(all, "cluster")) takeSwitch(*cluster, "earlier_codecs");
    makeSiteOfSecondSwitch(all);
    if (hasWord(all, kSharingPath, "auto")) writeAt(all, kSharingPath, "fair");
    return std::move(all.get_object());
}

json::value withDefaultsOfTheirTime(json::value stored) {
    const std::pair<int, int> release = releaseThatWrote(stored);
    if (release < std::pair(0, 9)) {
        makeSiteOfSecondSwitch(stored);
        if (hasWord(stored, kSharingPath, "auto") && hadEqualLinks(stored))
            writeAt(stored, kSharingPath, nullptr);
    }
    for (const FormerDefault& former : formerDefaults())
        if (release < former.changedIn && !isGiven(stored, former.path) && former.applies(stored))
            writeAt(stored, former.path, former.value);
    if (findSetting(stored, kSharingPath) && !isGiven(stored, kSharingPath))
        writeAt(stored, kSharingPath, "fair");
    return stored;
}

std::vector<std::string> formerDataDefaults(json::value given, json::value saved) {
    std::vector<std::string> assignments;
    for (const FormerDefault& former : formerDefaults()) {
        const json::value* kept = findSetting(saved, former.path);
        if (former.path.starts_with("data.") && former.applies(given) && !isGiven(given, former.path) &&
            kept && *kept == former.value)
            assignments.push_back(std::string(former.path) + '=' + json::serialize(former.value));
    }
    return assignments;
}

json::value settingsOfReport(const json::object& report) {
    const json::value* written = report.if_contains("spec");
    if (!written) return nullptr;
    json::value settings = *written;
    if (const json::value* version = report.if_contains(kVersionKey))
        writeAt(settings, kVersionKey, *version);
    // The runs of a study keep the `auto` of its plan.
    if (const json::value* device = report.if_contains("device"); device && *device == "cuda")
        writeAt(settings, "device", *device);
    return withDefaultsOfTheirTime(std::move(settings));
}

std::string droppedSettingNotice(json::value settings) {
    if (!isTurnedOn(findSetting(settings, kCodecsPath))) return {};
    return "cluster.earlier_codecs is ignored, so compression takes the simulated time of today's faster "
           "codecs.";
}

std::string changedCostsNotice(json::value stored, const RunSpec& spec) {
    // Rondo 0.7 and 0.8 wrote this key whenever compression was charged, and Rondo 0.6 never did.
    const json::value* key = findSetting(stored, kCodecsPath);
    const bool hasSlowCodecs = key ? isTurnedOn(key) : releaseThatWrote(stored) < std::pair(0, 9);
    if (hasSlowCodecs && chargesCompression(spec))
        return "The stored run was simulated with the slower codecs of Rondo 0.6 (cluster.earlier_codecs). "
               "From "
               "here on, compression takes the time of today's codecs.";
    if (releaseThatWrote(stored) >= std::pair(0, 9) || spec.runOn != RunOn::Virtual) return {};
    const ClusterSpec cluster = linksInEffect(spec);
    const bool hasDistantClients = clientsOf(spec) && !cluster.devices.empty() && sharesFairly(cluster);
    if (hasLongPaths(cluster) || hasDistantClients)
        return "The stored run was simulated without TCP's slow start. From here on, long links have it.";
    const bool crossesTwoUplinks = sitesHaveEffect(spec) && cluster.sites.size() > 1 &&
                                   (serversOf(spec) == 0 || siteOfServers(cluster) != kNone);
    if (!crossesTwoUplinks) return {};
    return "In the stored run, only the higher latency of two sites counted. From here on, both add up.";
}

}  // namespace rondo
