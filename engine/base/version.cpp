#include "engine/base/version.h"

namespace rondo {

std::string programVersion() {
    return RONDO_VERSION;
}

}  // namespace rondo
