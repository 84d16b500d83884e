#include "net/membership/host_place.h"

#include <arpa/inet.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <netinet/in.h>

#include <algorithm>
#include <string_view>
#include <tuple>
#include <utility>

#include "engine/base/page_link.h"
#include "engine/base/platform/default_routes.h"
#include "net/websocket/url.h"

namespace rondo::net {
namespace {

/// Networks of virtual machines and containers: other machines of the room can't reach them.
bool virtualInterface(std::string_view name) {
    for (const std::string_view start :
         {"docker", "br-", "virbr", "veth", "vmnet", "vboxnet", "podman", "cni"})
        if (name.substr(0, start.size()) == start) return true;
    return false;
}

bool isIpv6(const std::string& address) {
    return address.find(':') != std::string::npos;
}

std::vector<InterfaceAddress> interfaceAddresses() {
    std::vector<InterfaceAddress> found;
    ifaddrs* all = nullptr;
    if (getifaddrs(&all) != 0) return {};
    for (const ifaddrs* one = all; one; one = one->ifa_next) {
        if (!one->ifa_addr || !(one->ifa_flags & IFF_UP) || (one->ifa_flags & IFF_LOOPBACK)) continue;
        char text[INET6_ADDRSTRLEN] = {};
        if (one->ifa_addr->sa_family == AF_INET) {
            const auto* v4 = reinterpret_cast<const sockaddr_in*>(one->ifa_addr);
            inet_ntop(AF_INET, &v4->sin_addr, text, sizeof text);
        } else if (one->ifa_addr->sa_family == AF_INET6) {
            const auto* v6 = reinterpret_cast<const sockaddr_in6*>(one->ifa_addr);
            if (!IN6_IS_ADDR_LINKLOCAL(&v6->sin6_addr))
                inet_ntop(AF_INET6, &v6->sin6_addr, text, sizeof text);
        }
        const std::string label = one->ifa_name;  // a second address may be labelled eth0:1
        if (text[0] != 0)
            found.push_back({label.substr(0, label.find(':')), text, (one->ifa_flags & IFF_RUNNING) != 0});
    }
    freeifaddrs(all);
    return found;
}

}  // namespace

std::vector<std::string> byReachability(std::vector<InterfaceAddress> addresses,
                                        const std::vector<std::string>& defaultInterfaces) {
    std::ranges::stable_sort(addresses, {}, [&](const InterfaceAddress& one) {
        const auto route = std::ranges::find(defaultInterfaces, one.interface) - defaultInterfaces.begin();
        return std::tuple(!one.plugged, one.address.starts_with("169.254."), route,
                          virtualInterface(one.interface), isIpv6(one.address));
    });
    std::vector<std::string> sorted;
    sorted.reserve(addresses.size());
    for (InterfaceAddress& one : addresses) sorted.push_back(std::move(one.address));
    return sorted;
}

std::vector<std::string> ownAddresses() {
    return byReachability(interfaceAddresses(), platform::defaultRouteInterfaces());
}

std::string pageLinkOf(const HostPlace& place) {
    return pageLink(place.url, place.securePage, place.pageCode);
}

bool HostAddress::everywhere() const {
    return listens.empty() || listens == "0.0.0.0" || listens == "::";
}

HostPlace placeOf(const HostAddress& address, std::uint16_t port, JoinCode code, const Identity* identity) {
    std::vector<std::string> names;
    if (!address.advertised.empty())
        names = {address.advertised};
    else if (!address.everywhere())
        names = {address.listens};
    else
        names = ownAddresses();
    if (address.listens == "0.0.0.0") std::erase_if(names, isIpv6);
    if (names.empty()) names = {"127.0.0.1"};

    HostPlace place;
    place.port = port;
    place.code = std::move(code);
    place.pageCode = identity ? pageCodeOf(place.code, *identity) : place.code;
    place.securePage = address.securePage;
    if (identity) {
        place.fingerprint = identity->fingerprint();
        place.code.fingerprint = codeOfFingerprint(identity->fingerprint());
    }
    for (const std::string& name : names) place.others.push_back(textOf(Url{address.secure, name, port}));
    place.url = place.others.front();
    place.others.erase(place.others.begin());
    place.joinLine = joinLine(place.url, place.code);
    return place;
}

}  // namespace rondo::net
