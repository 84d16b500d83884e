#pragma once

#include <QString>
#include <boost/json/value.hpp>
#include <string_view>

#include "engine/settings/form.h"

namespace rondo::ui {

/// The proper name of an option of the setting at `path`: "Zero bubble H1" for "zb_h1".
QString optionLabel(std::string_view path, std::string_view option);

/// A value of the row's setting, for a sentence or a legend: "Top-k", "0.05", "off", "10 Gbit/s".
QString valueLabel(const FormRow& row, const boost::json::value& value);
/// "micro-batch" for "micro-batches".
QString singularOf(const QString& noun);

}  // namespace rondo::ui
