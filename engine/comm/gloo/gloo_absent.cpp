// Replaces gloo_network.cpp in a build whose LibTorch comes without Gloo's headers (engine/CMakeLists.txt).
#include "engine/comm/gloo/gloo_network.h"

namespace rondo {

bool hasGloo() {
    return false;
}

// NOLINTNEXTLINE(performance-unnecessary-value-param): the signature is that of the real function.
std::unique_ptr<RankNetwork> makeGlooNetwork(const GlooPlace&, std::function<Nanoseconds()>,
                                             const std::stop_token&) {
    requireGloo();
    return nullptr;
}

}  // namespace rondo
