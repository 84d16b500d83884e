#include "net/wire/software.h"

#include "engine/base/version.h"

namespace rondo::net {

namespace {

constexpr std::string_view kProductPrefix = "rondo/";

/// Empty if the text names none.
std::string versionIn(std::string_view software) {
    constexpr std::size_t kMaxLength = 16;
    if (!software.starts_with(kProductPrefix)) return {};
    const std::string_view rest = software.substr(kProductPrefix.size(), kMaxLength);
    const std::string_view version = rest.substr(0, rest.find_first_not_of("0123456789."));
    return releaseOf(version) ? std::string(version) : std::string();
}

std::string programWith(const std::string& version) {
    return version.empty() ? "an unknown version of Rondo" : "Rondo " + version;
}

}  // namespace

std::string ownSoftware() {
    return std::string(kProductPrefix) + programVersion();
}

std::string versionConflict(std::string_view worker, std::string_view host) {
    const std::string ofWorker = versionIn(worker), ofHost = versionIn(host);
    if (!ofWorker.empty() && releaseOf(ofWorker) == releaseOf(ofHost)) return {};
    const bool isHostBehind = releaseOf(ofHost) < releaseOf(ofWorker);
    return "the worker has " + programWith(ofWorker) + ", but the host has " + programWith(ofHost) +
           (isHostBehind ? ". Update the host" : ". Update the worker") +
           ", or let the host start the worker over SSH";
}

}  // namespace rondo::net
