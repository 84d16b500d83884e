#pragma once

#include <boost/json/value.hpp>
#include <string>
#include <string_view>

// Dotted paths into settings, such as "cluster.overrides.0.speed".

namespace rondo::ui {

/// The value at a path; null if there is none.
boost::json::value valueAt(const boost::json::value& json, std::string_view path);
boost::json::value withoutValue(boost::json::value json, std::string_view path);

/// The path without its last key; empty at the top level.
std::string_view parentPath(std::string_view path);
/// True if `path` is `group` or lies below it.
bool isWithin(std::string_view path, std::string_view group);

}  // namespace rondo::ui
