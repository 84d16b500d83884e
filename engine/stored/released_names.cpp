#include "engine/stored/released_names.h"

#include <algorithm>
#include <array>
#include <boost/json/array.hpp>
#include <charconv>
#include <utility>

#include "engine/base/typed_input.h"

namespace rondo {

namespace json = boost::json;

namespace {

constexpr SettingAlias kSettingAliases[]{
    {"run_on=simulated", "virtual"},
    {"run_on=class", "lab"},
    {"serving.max_batch", "most_batch"},
    {"serving.max_wait_ms", "longest_wait_ms"},
    {"serving.max_queue", "most_waiting"},
    {"serving.mtbf_seconds", "vanish_seconds"},
    {"serving.autoscaling", "elastic"},
    {"serving.autoscaling.min_replicas", "least"},
    {"serving.autoscaling.metric", "by"},
    {"serving.autoscaling.target_queue", "waiting"},
    {"data.vocab_size", "symbols"},
    {"data.missing=drop", "leave_out"},
    {"model.weights=shape_only", "modelled"},
    {"distill.teacher", "from"},
    {"optimizer.kind=nesterov", "accelerated"},
    {"algorithm.schedule=manual", "hand"},
    {"algorithm.partition", "cut"},
    {"algorithm.partition=manual", "hand"},
    {"algorithm.split_points", "cut_at"},
    {"algorithm.correction=fednova", "nova"},
    {.standard = "algorithm.outer.kind=sgd", .alias = "average", .released = false},
    {"compression.kind=fp16", "half"},
    {"compression.clipping_norm", "clip"},
    {"attack.kind=label_flip", "flip_labels"},
    {"attack.kind=sign_flip", "flip_sign"},
    {"attack.kind=alie", "little"},
    {"attack.fraction", "share"},
    {"attack.poison_fraction", "marked"},
    {"attack.target_label", "label"},
    {.standard = "defence", .alias = "defense", .released = false},
    {"defence.kind=norm_clipping", "clip"},
    {"defence.clipping_norm", "length"},
    {"defence.fraction", "share"},
    {"privacy.kind=dp", "noise"},
    {"privacy.kind=secure_aggregation", "masks"},
    {"privacy.clipping_range", "clip", "secure_aggregation"},
    {"privacy.clipping_norm", "clip"},
    {"privacy.noise_multiplier", "multiplier"},
    {"privacy.added_by", "at"},
    {"privacy.max_epsilon", "budget"},
    {"privacy.secure_mode", "secure"},
    {.standard = "cluster.groups", .alias = "racks", .released = false},
    {"cluster.devices.fraction", "share"},
};

constexpr std::pair<std::string_view, std::string_view> kPresetAliases[]{
    {"byzantine-clients", "liars"},
    {"secure-aggregation", "masks"},
    {"differential-privacy", "private-clients"},
    {"gradient-inversion", "curious-server"},
    {"simulated-ring-8", "virtual-ring-8"},
    {"serve-model-parallel", "serve-parts"},
    {"local-epochs", "local-work"},
    {"gossip-non-iid", "gossip-own-digits"},
    {"pipeline-unbalanced", "pipeline-badly-cut"},
    {"on-device-inference", "phones-offline"},
};

/// Removes the first key and its dot from `path` and returns that key.
std::string_view takeKey(std::string_view& path) {
    const std::string_view key = path.substr(0, path.find('.'));
    path.remove_prefix(std::min(key.size() + 1, path.size()));
    return key;
}

/// Where the last key or the value begins in each row of kSettingAliases.
constexpr auto kAliasSplits = [] {
    std::array<std::size_t, std::size(kSettingAliases)> splits{};
    for (std::size_t row = 0; row < splits.size(); ++row)
        splits[row] = kSettingAliases[row].standard.find_last_of(".=") + 1;
    return splits;
}();

struct Spellings {
    std::string_view standard, alias, released;
};

Spellings spellingsOf(std::string_view stem, std::string_view name, std::string_view kind = {}) {
    if (stem.ends_with('.'))  // all items of a list have the same keys
        stem = stem.substr(0, stem.find_last_not_of(".0123456789") + 2);
    for (const SettingAlias& row : kSettingAliases) {
        // The name is compared before the stem, because it mostly differs in its first letter.
        const std::string_view standard = row.standard.substr(kAliasSplits[&row - kSettingAliases]);
        if ((sameName(name, standard) ||
             (sameName(name, row.alias) && (row.kind.empty() || row.kind == kind))) &&
            sameName(stem, row.standard.substr(0, row.standard.size() - standard.size())))
            return {standard, row.alias, row.released ? row.alias : standard};
    }
    return {name, name, name};
}

using Spelling = std::string_view Spellings::*;

std::string respelledPath(std::string_view text, Spelling spelling, std::string_view kind) {
    const std::size_t equals = text.find('=');
    std::string stem, result;
    for (std::string_view rest = text.substr(0, equals); !rest.empty();) {
        const Spellings key = spellingsOf(stem, takeKey(rest), kind);
        stem.append(key.standard) += rest.empty() ? '=' : '.';
        result.append(key.*spelling) += rest.empty() ? "" : ".";
    }
    if (equals != std::string_view::npos)
        (result += '=') += spellingsOf(stem, text.substr(equals + 1)).*spelling;
    return result;
}

json::value respelledSettings(const json::value& value, const std::string& path, Spelling spelling) {
    if (value.is_string()) return json::value(spellingsOf(path + '=', value.get_string()).*spelling);
    if (value.is_array()) {
        json::array items;
        for (const json::value& item : value.get_array())
            items.push_back(respelledSettings(item, path, spelling));
        return items;
    }
    if (!value.is_object()) return value;
    const json::object& members = value.get_object();
    const std::string stem = path.empty() ? path : path + '.';
    std::string_view kind;
    for (const auto& [key, member] : members)
        if (member.is_string() && sameName(key, "kind"))
            kind = spellingsOf(stem + "kind=", member.get_string()).standard;
    json::object result;
    for (const auto& [key, member] : members) {
        const Spellings names = spellingsOf(stem, key, kind);
        // A setting given under both names keeps both, so that reading it still fails.
        const bool taken = members.contains(names.*spelling) || result.contains(names.*spelling);
        result[taken ? std::string_view(key) : names.*spelling] =
            respelledSettings(member, stem + std::string(names.standard), spelling);
    }
    return result;
}

}  // namespace

std::span<const SettingAlias> settingAliases() {
    return kSettingAliases;
}

std::string_view aliasOf(std::string_view stem, std::string_view name) {
    return spellingsOf(stem, name).alias;
}

std::string standardPath(std::string_view path, const PrivacySpec& privacy) {
    return respelledPath(path, &Spellings::standard, nameOf(privacy));
}

std::string releasedPath(std::string_view path) {
    return respelledPath(path, &Spellings::released, {});
}

json::value withStandardNames(const json::value& settings, std::string_view path) {
    return respelledSettings(settings, standardPath(path), &Spellings::standard);
}

json::value withReleasedNames(const json::value& settings, std::string_view path) {
    return respelledSettings(settings, standardPath(path), &Spellings::released);
}

json::key_value_pair* findSetting(json::object& object, std::string_view stem, std::string_view key) {
    const std::string_view alias = aliasOf(stem, key);
    auto* member = object.find(key);
    if (member == object.end())
        member = std::find_if(object.begin(), object.end(), [&](const json::key_value_pair& one) {
            return sameName(one.key(), key) || sameName(one.key(), alias) ||
                   sameName(aliasOf(stem, one.key()), key);
        });
    return member == object.end() ? nullptr : member;
}

json::value* findSetting(json::value& settings, std::string_view path) {
    json::value* place = &settings;
    for (std::string stem; place && !path.empty();) {
        const std::string_view key = takeKey(path);
        auto* member = place->is_object() ? findSetting(place->get_object(), stem, key) : nullptr;
        place = member ? &member->value() : nullptr;
        stem.append(spellingsOf(stem, key).standard) += '.';
    }
    return place;
}

Problems asWritten(Problems problems, json::value settings) {
    for (Problem& problem : problems) {
        const std::string path = problem.where;
        json::value* place = &settings;
        std::string stem;
        for (std::string_view rest = path; !rest.empty();) {
            const std::size_t fromEnd = rest.size();
            const std::string_view key = takeKey(rest);
            if (json::array* items = place->if_array()) {
                std::size_t index = items->size();
                std::from_chars(key.data(), key.data() + key.size(), index);
                if (index >= items->size()) break;
                place = &(*items)[index];
                continue;
            }
            auto* member = place->is_object() ? findSetting(place->get_object(), stem, key) : nullptr;
            if (!member) break;
            if (!sameName(member->key(), key))
                problem.where.replace(problem.where.size() - fromEnd, key.size(), aliasOf(stem, key));
            place = &member->value();
            stem.append(spellingsOf(stem, key).standard) += '.';
        }
    }
    return problems;
}

std::string standardPresetName(std::string_view name) {
    for (const auto& [standard, released] : kPresetAliases)
        if (sameName(name, released)) return std::string(standard);
    return std::string(name);
}

}  // namespace rondo
