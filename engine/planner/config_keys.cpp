#include "engine/planner/config_keys.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "engine/base/json/read_json.h"
#include "engine/base/result.h"
#include "engine/base/typed_input.h"

namespace rondo {

ConfigKeys::ConfigKeys(const boost::json::object& config, std::vector<std::string>& omitted,
                       std::string prefix)
    : config_(config), omitted_(omitted), prefix_(std::move(prefix)) {}

std::optional<ConfigKeys> ConfigKeys::inner(std::string_view key) const {
    const boost::json::value* value = given(key);
    if (!value || !value->is_object()) return std::nullopt;
    return ConfigKeys(value->get_object(), omitted_, prefix_ + std::string(key) + '.');
}

const boost::json::value* ConfigKeys::given(std::string_view key) const {
    asked_.emplace(key);
    const boost::json::value* value = config_.if_contains(key);
    return value && !value->is_null() ? value : nullptr;
}

double ConfigKeys::number(std::string_view key, double otherwise) const {
    const boost::json::value* value = given(key);
    if (value && value->is_string())
        if (const TypedNumber typed = typedNumber(value->as_string(), true); typed.sure())
            return typed.value();
    return value && value->is_number() ? value->to_number<double>() : otherwise;
}

std::optional<std::int64_t> ConfigKeys::size(Names keys, std::int64_t max, std::int64_t min) const {
    ignore(keys);
    for (const std::string_view key : keys) {
        if (!given(key)) continue;
        const double value = number(key, NAN);
        if (!(value >= static_cast<double>(min) && value <= static_cast<double>(max)) ||
            value != std::floor(value))
            refuse(key, shown(*given(key)) + ", expected a whole number from " + std::to_string(min) +
                            " to " + std::to_string(max));
        return static_cast<std::int64_t>(value);
    }
    return std::nullopt;
}

std::int64_t ConfigKeys::sizeOr(Names keys, std::int64_t usual, std::int64_t max, std::int64_t min) const {
    if (const auto value = size(keys, max, min)) return *value;
    const std::string entry = std::string(*keys.begin()) + " = " + std::to_string(usual);
    if (std::ranges::find(omitted_, entry) == omitted_.end()) omitted_.push_back(entry);
    return usual;
}

std::optional<LayerSet> ConfigKeys::layersOfType(std::string_view key, std::int64_t layers, Names wanted,
                                                 Names others) const {
    const boost::json::value* list = given(key);
    if (!list) return std::nullopt;
    const auto* entries = list->if_array();
    const std::size_t length = entries ? entries->size() : list->is_string() ? list->get_string().size() : 0;
    if (std::cmp_less(length, layers))
        refuse(key, shown(*list) + ", expected a list with an entry for each of the " +
                        std::to_string(layers) + " layers");
    return layersWhere(layers, [&](std::int64_t layer) {
        const auto at = static_cast<std::size_t>(layer);
        const boost::json::value entry =
            entries ? (*entries)[at] : boost::json::value(list->get_string().subview(at, 1));
        const std::string type = entry.is_string() ? std::string(entry.get_string()) : shown(entry);
        const bool isWanted = std::ranges::find(wanted, type) != wanted.end();
        if (!isWanted && std::ranges::find(others, type) == others.end())
            refuse(key, "layer " + std::to_string(layer) + " is " + shown(entry) + ", expected " +
                            std::string(*wanted.begin()) + " or " + std::string(*others.begin()));
        return isWanted;
    });
}

std::optional<LayerSet> ConfigKeys::listedLayers(std::string_view key, std::int64_t first) const {
    const boost::json::value* list = given(key);
    if (!list) return std::nullopt;
    if (!list->is_array()) refuse(key, shown(*list) + ", expected a list of layer numbers");
    LayerSet layers;
    for (const boost::json::value& entry : list->get_array()) {
        if (!entry.is_int64() || entry.get_int64() < first || entry.get_int64() >= first + kMaxDecoderLayers)
            refuse(key,
                   shown(entry) + ", expected the number of a layer, counted from " + std::to_string(first));
        layers.set(static_cast<std::size_t>(entry.get_int64() - first));
    }
    return layers;
}

bool ConfigKeys::flag(std::string_view key, bool otherwise) const {
    const boost::json::value* value = given(key);
    if (value && !value->is_bool()) refuse(key, shown(*value) + ", expected true or false");
    return value ? value->as_bool() : otherwise;
}

std::vector<std::string> ConfigKeys::unreadNumbers() const {
    std::vector<std::string> keys;
    for (const auto& [key, value] : config_)
        if (value.is_int64() && value.get_int64() > 1 && !asked_.contains(std::string_view(key)))
            keys.emplace_back(key);
    return keys;
}

void ConfigKeys::refuse(std::string_view key, std::string why) const {
    throw BadInput(Problem{prefix_ + std::string(key), std::move(why)});
}

}  // namespace rondo
