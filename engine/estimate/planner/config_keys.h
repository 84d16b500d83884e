#pragma once

#include <boost/json/object.hpp>
#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>

namespace rondo {

/// The values in one object of a config.json. A null value counts as missing. Every function throws BadInput,
/// with the key, for a value of the wrong type.
class ConfigKeys {
  public:
    using Names = std::initializer_list<std::string_view>;

    explicit ConfigKeys(const boost::json::object& config, std::string prefix = {});

    const boost::json::value* given(std::string_view key) const;
    bool isNull(std::string_view key) const { return config_.contains(key) && !given(key); }
    /// The value of the first of these keys that is given, from 1 to `max`.
    std::optional<std::int64_t> size(Names keys, std::int64_t max = std::int64_t{1} << 30) const;
    bool flag(std::string_view key, bool otherwise = false) const;
    /// `otherwise` for anything but a number.
    double number(std::string_view key, double otherwise = 0) const;
    [[noreturn]] void refuse(std::string_view key, std::string why) const;

  private:
    const boost::json::object& config_;
    std::string prefix_;
};

}  // namespace rondo
