#include "engine/base/invariant.h"

#include <stdexcept>

#include "engine/base/format_text.h"

namespace rondo {

void failInvariant(const char* claim) {
    throw std::logic_error(
        formatText("Rondo expected that {}. This is a bug, so please report it with your settings.", claim));
}

}  // namespace rondo
