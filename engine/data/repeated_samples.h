#pragma once

#include "engine/data/dataset.h"

namespace rondo {

// Samples that occur twice make the test accuracy too optimistic. Data with a few categorical features
// repeats by chance, so both checks compare with how often the samples repeat anyway.

/// Warns if test samples are also training samples, more often than by chance.
void warnOfTestOverlap(Dataset& data, const DataSpec& spec);

/// Warns of a client that has the samples of other clients, such as the table that theirs were cut from.
void warnOfCopiedClients(Dataset& data);

}  // namespace rondo
