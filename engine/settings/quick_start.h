#pragma once

#include <boost/json/value.hpp>
#include <optional>
#include <string>

namespace rondo {

/// Settings that train a small model on the dataset at `path`: a table, NumPy arrays, a folder or zip file of
/// images, or a folder in the format of MNIST or CIFAR. Empty if the path is none of these. Data that cannot
/// be read still gets settings, so that the run reports the cause. Cost: like factsOfFiles().
std::optional<boost::json::value> settingsForData(const std::string& path, bool earlierNames = false);

}  // namespace rondo
