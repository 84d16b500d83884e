#pragma once

#include <QFile>
#include <QRegularExpression>
#include <boost/json/value.hpp>
#include <map>
#include <optional>

#include "engine/algorithms/robustness/robust_aggregation.h"
#include "engine/spec/run_spec.h"
#include "tests/support/places.h"

namespace rondo::test {

/// Compares the report of a finished training run on this computer with the manual's report reference.
class PromisedKeys {
  public:
    PromisedKeys() {
        QFile page(sourcePath("resources/manual/reference-report.md"));
        if (!page.open(QIODevice::ReadOnly)) return;
        const QRegularExpression row(R"((?m)^\| `([^`]+)` \|.*\| ([^|]*) \|$)");
        const QRegularExpression absence(R"(\b(absent|only)\b|^as for)"), null("null|^as for");
        for (const auto& match : row.globalMatch(QString::fromUtf8(page.readAll())))
            keys_.push_back({.path = match.captured(1),
                             .mayBeAbsent = match.captured(2).contains(absence),
                             .mayBeNull = match.captured(2).contains(null)});
    }
    std::size_t size() const { return keys_.size(); }

    /// The keys that the reference promises for these settings, and the report lacks.
    QStringList missingFrom(const boost::json::value& report, const RunSpec& spec) const {
        const auto conditions = conditionsFor(spec);
        QStringList missing;
        for (const auto& [path, mayBeAbsent, mayBeNull] : keys_) {
            const auto condition = conditions.find(path);
            const bool isPromised = condition != conditions.end() ? condition->second : !mayBeAbsent;
            // Their sections say that each key may be absent.
            const bool isOptional = path.startsWith("phases.") || path.startsWith("predicted.");
            if (isPromised && !isOptional && !has(report, path.split('.'), mayBeNull)) missing << path;
        }
        return missing;
    }

  private:
    struct Key {
        QString path;
        bool mayBeAbsent = false, mayBeNull = false;
    };

    /// The keys whose presence follows from the settings, by what their rows or sections say.
    static std::map<QString, bool> conditionsFor(const RunSpec& spec) {
        const AlgorithmTraits traits = traitsOf(spec);
        const bool hasServers = traits.layout == RankLayout::Servers;
        const bool hasNoise = std::holds_alternative<DifferentialPrivacySpec>(spec.privacy);
        const bool hasBackdoor = std::holds_alternative<BackdoorAttack>(spec.attack);
        const bool splitsUnevenly =
            !std::holds_alternative<IidSplit>(spec.split) && !std::holds_alternative<SameSplit>(spec.split);
        const std::int64_t owners = traits.hasClients() ? clientsOf(spec)->clients : traits.mesh.data;
        std::map<QString, bool> conditions{
            {"slowest_step_seconds", spec.runOn == RunOn::Virtual},
            {"notices", true},
            {"memory", true},
            {"time_split", true},
            {"staleness", hasServers},
            {"clock_spread_max", hasServers},
            {"batch_sizes", spec.batchSplit == BatchSplit::Speed},
            {"second_eigenvalue", traits.layout == RankLayout::Neighbours},
            {"compression", !std::holds_alternative<NoCompression>(spec.compression)},
            {"clients", traits.hasClients()},
            {"left_out", rejectsUpdates(spec.defence)},
            {"backdoor_accuracy", hasBackdoor},
            {"history[].backdoor_accuracy", hasBackdoor},
            {"epsilon", hasNoise},
            {"history[].epsilon", hasNoise},
            {"privacy", !std::holds_alternative<NoPrivacy>(spec.privacy)},
            {"history[].consensus_distance", !traits.replicasAgree && !spec.weights.modelled},
            {"data_skew", splitsUnevenly && owners > 1 && !hasNoise},
            {"large_model", traits.represented.has_value()}};
        for (const char* key : {"bubble_fraction", "peak_activations", "weight_versions", "weight_delay"})
            conditions[key] = cutsModel(spec);
        for (const char* key : {"latency_ms", "wait_ms", "answers_per_second", "utilisation", "mean_batch",
                                "mean_queue", "machine_seconds", "answered", "asked_again"})
            conditions[key] = false;
        return conditions;
    }

    /// A key inside an absent object is not missing: the object has a row of its own.
    static bool has(const boost::json::value& value, const QStringList& path, bool mayBeNull) {
        if (const auto* list = value.if_array())
            return std::ranges::all_of(*list, [&](const auto& item) { return has(item, path, mayBeNull); });
        if (!value.is_object()) return true;
        const auto* inside = value.get_object().if_contains(QString(path[0]).remove("[]").toStdString());
        if (path.size() > 1) return !inside || has(*inside, path.mid(1), mayBeNull);
        return inside && (mayBeNull || !inside->is_null());
    }

    std::vector<Key> keys_;
};

}  // namespace rondo::test
