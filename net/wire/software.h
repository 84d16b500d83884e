#pragma once

#include <string>
#include <string_view>

namespace rondo::net {

/// How this program names itself to a host or a member: "rondo/1.2.0".
std::string ownSoftware();

/// Why a worker and a host that name themselves so cannot train together, in words for both screens. Empty if
/// their major and minor versions are equal. Either text may come from the network.
std::string versionConflict(std::string_view worker, std::string_view host);

}  // namespace rondo::net
