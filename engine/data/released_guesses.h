#pragma once

#include "engine/config/data_spec.h"

namespace rondo {

/// Checkpoints and weights of Rondo 0.1 have no schema, and that version guessed differently what a table's
/// columns mean. This returns `data` with the overrides that reproduce those guesses, so that such a model
/// receives the inputs it was trained on. Throws BadInput if the table cannot be read.
CsvData withReleasedGuesses(CsvData data);

}  // namespace rondo
