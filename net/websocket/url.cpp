#include "net/websocket/url.h"

#include <charconv>

namespace rondo::net {
namespace {

Result<std::uint16_t> readPort(std::string_view text, std::string_view whole) {
    int port = -1;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), port);
    if (error != std::errc{} || end != text.data() + text.size() || port < 0 || port > 65535)
        return Problem{std::string(whole), "\"" + std::string(text) + "\" is not a port from 0 to 65535"};
    return static_cast<std::uint16_t>(port);
}

std::string inBrackets(const std::string& host) {
    return host.find(':') == std::string::npos ? host : "[" + host + "]";
}

/// HOST, HOST:PORT, [V6], [V6]:PORT.
Result<Url> readPlace(std::string_view text, std::string_view whole) {
    Url url;
    url.port = kDefaultPort;
    std::string_view port;
    if (!text.empty() && text.front() == '[') {
        const std::size_t end = text.find(']');
        if (end == std::string_view::npos) return Problem{std::string(whole), "the closing ] is missing"};
        url.host = text.substr(1, end - 1);
        port = text.substr(end + 1);
        if (!port.empty() && port.front() != ':')
            return Problem{std::string(whole), "expected :PORT after the address"};
    } else {
        const std::size_t colon = text.find(':');
        if (colon != std::string_view::npos && text.find(':', colon + 1) != std::string_view::npos)
            return Problem{std::string(whole), "write an IPv6 address in brackets, such as [::1]:7077"};
        url.host = text.substr(0, colon);
        if (colon != std::string_view::npos) port = text.substr(colon);
    }
    if (!port.empty()) {
        const auto read = readPort(port.substr(1), whole);
        if (!read) return read.problems();
        url.port = *read;
    }
    constexpr std::size_t kLongestName = 253;
    if (url.host.size() > kLongestName) return Problem{"address", "the host name exceeds 253 characters"};
    for (const char c : url.host)
        if (c <= ' ' || c == '@' || c == '?' || c == '#' || c == '"')
            return Problem{std::string(whole), "not a valid host name or IP address"};
    return url;
}

}  // namespace

Result<Url> readUrl(std::string_view text) {
    std::string_view rest = text;
    while (!rest.empty() && rest.front() == ' ') rest.remove_prefix(1);
    while (!rest.empty() && rest.back() == ' ') rest.remove_suffix(1);
    bool secure = false;
    if (const std::size_t scheme = rest.find("://"); scheme != std::string_view::npos) {
        std::string word(rest.substr(0, scheme));
        for (char& c : word)
            if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
        if (word != "ws" && word != "wss")
            return Problem{std::string(text), "expected ws://HOST:PORT or wss://HOST:PORT"};
        secure = word == "wss";
        rest.remove_prefix(scheme + 3);
    }
    rest = rest.substr(0, rest.find('/'));
    auto url = readPlace(rest, text);
    if (!url) return url;
    if (url->host.empty()) return Problem{std::string(text), "the host is missing; use wss://HOST:PORT"};
    if (url->port == 0) return Problem{std::string(text), "can't connect to port 0"};
    url.value().secure = secure;
    return url;
}

std::string textOf(const Url& url) {
    return std::string(url.secure ? "wss://" : "ws://") + inBrackets(url.host) + ":" +
           std::to_string(url.port);
}

std::string hostField(const Url& url) {
    const std::uint16_t usual = url.secure ? 443 : 80;
    return inBrackets(url.host) + (url.port == usual ? "" : ":" + std::to_string(url.port));
}

Result<Url> readListenAddress(std::string_view text) {
    if (!text.empty() && text.find_first_not_of("0123456789") == std::string_view::npos) {
        const auto port = readPort(text, text);
        if (!port) return port.problems();
        return Url{false, "", *port};
    }
    return readPlace(text, text);
}

}  // namespace rondo::net
