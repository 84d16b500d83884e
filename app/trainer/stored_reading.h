#pragma once

#include "engine/training/ranks/data_source.h"

namespace rondo::cli {

/// Reads files as the run did that stored this schema, so that a repetition has the same test set even if
/// today's guesses differ. The source throws BadInput if the files have other samples now.
DataSource readingAsStored(DataSource source, DataSchema stored);

}  // namespace rondo::cli
