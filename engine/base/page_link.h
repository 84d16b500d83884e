#pragma once

#include <string>
#include <string_view>

#include "engine/base/join_code.h"

namespace rondo {

/// Where the host at `url`, which is ws:// or wss://, serves its voting page.
inline std::string pageOrigin(std::string_view url, bool usesHttps) {
    return (usesHttps ? "https" : "http") + std::string(url.substr(url.find(':')));
}

/// The link that opens the voting page with its code: http://192.168.1.20:7077/#K7MQ2X.
inline std::string pageLink(std::string_view url, bool usesHttps, const JoinCode& pageCode) {
    return pageOrigin(url, usesHttps) + "/#" + pageCode.secret;
}

}  // namespace rondo
