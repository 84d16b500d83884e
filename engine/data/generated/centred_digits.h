#pragma once

#include "engine/data/dataset.h"

namespace rondo {

/// Fits each light digit on a dark square into 20 × 20 pixels, and centres its mass, as MNIST does and as
/// resources/web/digits.js does with a drawing. An empty image stays as it is.
void cropAndCentre(Samples& digits);

}  // namespace rondo
