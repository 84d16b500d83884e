#pragma once

#include <boost/json/value.hpp>
#include <optional>
#include <string>
#include <vector>

#include "engine/settings/form.h"
#include "engine/spec/run_spec.h"

namespace rondo {

/// A setting that two runs don't have alike.
struct SettingDifference {
    FormRow row;                             ///< as in the form of `b`; as in that of `a` if only it has one
    std::optional<boost::json::value> a, b;  ///< null: not set; empty: these settings have no such row
};

/// The settings in which `b` differs from `a`, in the order of the form, apart from the name and the
/// slow-motion factor. Where the kind differs, of an algorithm say, its row comes first, then what only one
/// kind has or both have differently.
std::vector<SettingDifference> settingDifferences(const RunSpec& a, const RunSpec& b);

/// A value as the form shows it: "parameter-server", "0.05", "none".
std::string settingWords(const FormRow& row, const boost::json::value& value);

}  // namespace rondo
