#pragma once

#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <span>
#include <string>
#include <string_view>

#include "engine/base/result.h"
#include "engine/spec/privacy_spec.h"

namespace rondo {

// Some settings were released under other names than the standard ones that `describe` gives them. Both
// spellings are accepted wherever settings are read. Whatever is stored, reported or sent keeps the released
// names, so that scripts can read it.
//
// The functions below accept either spelling, as people type it (sameName). A `stem` is the standard path
// that precedes a name: "privacy." or "cluster.devices.0." for a key, "run_on=" for a value.

struct SettingAlias {
    std::string_view standard;   ///< a path without list indices, or "path=value"
    std::string_view alias;      ///< replaces the last key, or the value
    std::string_view kind = {};  ///< set if the alias means this setting under one kind only
    bool released = true;        ///< false for a spelling that is accepted but never written
};
std::span<const SettingAlias> settingAliases();

/// The alias of a key or value, or `name` itself if it has none.
std::string_view aliasOf(std::string_view stem, std::string_view name);

/// Translate a path or "path=value". The meaning of `privacy.clip` depends on the kind of `privacy`.
std::string standardPath(std::string_view path, const PrivacySpec& privacy = {});
std::string releasedPath(std::string_view path);

/// Translate settings, which need not be valid, or the single setting at `path`. The order of keys is kept.
boost::json::value withStandardNames(const boost::json::value& settings, std::string_view path = {});
boost::json::value withReleasedNames(const boost::json::value& settings, std::string_view path = {});

/// The member of `object` that is the setting `key` under any spelling; null if there is none.
boost::json::key_value_pair* findSetting(boost::json::object& object, std::string_view stem,
                                         std::string_view key);
/// The same for a path through nested objects.
boost::json::value* findSetting(boost::json::value& settings, std::string_view path);

/// Respells the paths of `problems` the way `settings` spells them.
Problems asWritten(Problems problems, boost::json::value settings);

/// The current name of a preset that was released as `name`, or `name` itself.
std::string standardPresetName(std::string_view name);

}  // namespace rondo
