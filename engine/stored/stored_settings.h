#pragma once

#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <string>
#include <vector>

#include "engine/spec/run_spec.h"

namespace rondo {

/// A run's settings, from any source, without the keys that are no settings today. The writer's version and
/// `cluster.earlier_codecs` are dropped, and the workers with `second_switch` become a site.
boost::json::object withCurrentKeys(boost::json::object settings);

/// Settings that a run has stored leave out many defaults. This writes out those that have changed since the
/// version that they name. Settings files and commands get today's defaults instead.
boost::json::value withDefaultsOfTheirTime(boost::json::value stored);
/// The same for the settings in a report, which names the version beside them. Null if it has none.
boost::json::value settingsOfReport(const boost::json::object& report);

/// The assignments with which `given` settings resume a checkpoint that still has former defaults for its
/// data.
std::vector<std::string> formerDataDefaults(boost::json::value given, boost::json::value saved);

/// The bandwidth that stands for the unlimited link of a federated server in a stored run.
inline constexpr double kFormerServerGbitPerS = 1e6;

/// A sentence if the settings ask for something that withCurrentKeys() drops; otherwise empty.
std::string droppedSettingNotice(boost::json::value settings);
/// A sentence if the stored run was simulated with other costs than today's; otherwise empty. `spec` is what
/// was read from `stored`.
std::string changedCostsNotice(boost::json::value stored, const RunSpec& spec);

}  // namespace rondo
