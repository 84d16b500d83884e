#pragma once

#include "engine/data/dataset.h"

namespace rondo {

// Samples that occur twice make the test accuracy too optimistic. Data with a few categorical features
// repeats by chance, so both checks compare with how often the samples repeat anyway.

std::size_t hashOfBytes(std::span<const std::byte> bytes);

/// Throws BadInput for data.group_copies under differential privacy.
void requirePublicRows(const DataUse& use);

/// Warns if test samples are also training samples, more often than by chance.
void warnOfTestOverlap(Dataset& data);

/// Warns of a client that has the samples of other clients, such as the table that theirs were cut from.
void warnOfCopiedClients(Dataset& data);

}  // namespace rondo
