#pragma once

#include <cstddef>
#include <optional>

#include "engine/data/hold_out/labelled_samples.h"

namespace rondo {

/// A column that names many subjects, such as patients, whose rows are much more alike than other rows of the
/// same client with the same label. It may be ignored as a feature, or be the leading part of a name. `rows`
/// must have no copies.
std::optional<std::size_t> subjectColumnOf(const LabelledSamples& rows);

}  // namespace rondo
