#pragma once

#include <boost/json/value.hpp>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/result.h"
#include "engine/spec/run_spec.h"

namespace rondo {

/// Settings that train a small model on the dataset at `path`: a table, NumPy arrays, a folder or zip file of
/// images, or a folder in the format of MNIST or CIFAR. Empty if the path is none of these. Data that cannot
/// be read still gets settings, so that the run reports the cause. Cost: like factsOfFiles().
///
/// The caller applies the `assignments` of --set afterwards. The strategy, the model and the optimiser suit
/// what these make of a table, unless the result would be invalid. Without `mayClip`, no gradient is clipped.
std::optional<boost::json::value> settingsForData(const std::string& path,
                                                  const std::vector<std::string>& assignments = {},
                                                  bool mayClip = true);

/// Stops at the first assignment that cannot be made.
Result<boost::json::value> withAssignments(boost::json::value settings,
                                           const std::vector<std::string>& assignments);

/// `spec` with other choices for its table. Whatever still has the default for the earlier choices gets that
/// for the new ones. With other clients, so do the strategy and all that depends on it.
RunSpec withTableChoices(RunSpec spec, const CsvData& chosen, bool hasOtherClients);

}  // namespace rondo
