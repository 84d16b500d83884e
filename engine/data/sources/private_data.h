#pragma once

#include <string>

#include "engine/data/dataset.h"
#include "engine/data/kind_readers.h"

// A machine's own data for federated learning. Problems and warnings quote it, so they must stay on that
// machine.

namespace rondo {

/// Throws BadInput if there is no data of any format at the path.
void checkPrivateData(const std::string& path);

/// What a machine needs of the host's schema: no client's name, and nothing about the host's files.
DataSchema schemaForPrivateData(const DataSchema& host);

/// Reads a table, arrays, images, IDX or CIFAR files with the host's scaling. Columns and classes match by
/// name. The test set is empty unless the files have one. Throws BadInput.
Dataset readPrivateData(const std::string& path, const DataSchema& host, const SampleShape& shape);

}  // namespace rondo
