#pragma once

#include <boost/json/object.hpp>
#include <cstdint>
#include <initializer_list>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "engine/spec/model_spec.h"

namespace rondo {

/// The values in one object of a config.json. A null value counts as missing. Every function throws BadInput,
/// with the key, for a value of the wrong type.
class ConfigKeys {
  public:
    using Names = std::initializer_list<std::string_view>;

    /// The keys for which sizeOr() had to use a default are added to `omitted`, as "key = value".
    ConfigKeys(const boost::json::object& config, std::vector<std::string>& omitted, std::string prefix = {});

    /// The keys of the object at `key`, if there is one.
    std::optional<ConfigKeys> inner(std::string_view key) const;
    const boost::json::value* given(std::string_view key) const;
    bool isNull(std::string_view key) const { return config_.contains(key) && !given(key); }
    /// The value of the first of these keys that is given.
    std::optional<std::int64_t> size(Names keys, std::int64_t max = std::int64_t{1} << 30,
                                     std::int64_t min = 1) const;
    std::int64_t sizeOr(Names keys, std::int64_t usual, std::int64_t max, std::int64_t min = 1) const;
    /// The layers whose entry in the list at `key` is one of `wanted`. Any other entry must be one of
    /// `others`. Entries are written as in JSON, but without quotes. The list may also be a text with a
    /// letter per layer.
    std::optional<LayerSet> layersOfType(std::string_view key, std::int64_t layers, Names wanted,
                                         Names others) const;
    /// The layers in a list of their numbers, which count from `first`.
    std::optional<LayerSet> listedLayers(std::string_view key, std::int64_t first = 0) const;
    bool flag(std::string_view key, bool otherwise = false) const;
    /// `otherwise` for anything but a number.
    double number(std::string_view key, double otherwise = 0) const;
    /// Marks keys as known although their values do not matter.
    void ignore(Names keys) const {
        for (const std::string_view key : keys) asked_.emplace(key);
    }
    /// The keys that nobody has asked for so far, although they have a whole number above 1.
    std::vector<std::string> unreadNumbers() const;
    [[noreturn]] void refuse(std::string_view key, std::string why) const;

  private:
    const boost::json::object& config_;
    std::vector<std::string>& omitted_;
    std::string prefix_;
    mutable std::set<std::string, std::less<>> asked_;
};

/// The layers below `layers` for whose number, counted from 0, `holds` is true.
LayerSet layersWhere(std::int64_t layers, const auto& holds) {
    LayerSet set;
    for (std::int64_t layer = 0; layer < layers; ++layer) set[static_cast<std::size_t>(layer)] = holds(layer);
    return set;
}
inline LayerSet firstLayers(std::int64_t count) {
    return layersWhere(count, [](std::int64_t) { return true; });
}

}  // namespace rondo
