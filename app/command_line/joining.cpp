#include "app/command_line/joining.h"

#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstdio>
#include <fstream>

#include "app/command_line/program.h"
#include "engine/base/text_file.h"

namespace rondo::cli {

namespace {

constexpr const char* kExpected =
    "expected 64 hexadecimal digits (colons are allowed), or a file that contains them";

/// For an error message, which a long argument would make unreadable.
std::string shortened(const std::string& text) {
    constexpr std::size_t kMost = 80;
    return text.size() <= kMost ? text : text.substr(0, kMost) + "…";
}

net::Fingerprint fingerprintOf(const std::string& given) {
    if (const auto digits = net::readFingerprint(given)) return *digits;
    std::ifstream file(given, std::ios::binary);
    if (!file) throw BadInput(Problem{"--fingerprint", shortened(given) + ", " + kExpected});
    std::array<char, 256> text{};  // a file that holds more than this isn't one with a fingerprint
    file.read(text.data(), text.size());
    const auto held =
        net::readFingerprint(textFrom(std::string(text.data(), static_cast<std::size_t>(file.gcount()))));
    if (!held)
        throw BadInput(Problem{"--fingerprint", shortened(given) + " contains no fingerprint; " + kExpected});
    return *held;
}

}  // namespace

std::string codeGiven(const std::string& option) {
    if (option != "-") return option;
    constexpr std::size_t kMost = 256;
    std::string line;
    // Byte by byte: what follows the line is for the command to read.
    for (char c = 0; line.size() <= kMost;) {
        const ssize_t count = ::read(STDIN_FILENO, &c, 1);
        if (count < 0 && errno == EINTR) continue;
        if (count <= 0 || c == '\n') break;
        line += c;
    }
    if (line.size() > kMost)
        throw BadInput(Problem{"--code -", "the line on standard input is too long to be a join code"});
    if (line.empty())
        throw BadInput(Problem{"--code -", "expected a line with the join code on standard input"});
    return line;
}

std::string nameOrComputer(const std::string& option) {
    if (!option.empty()) return option;
    char name[256] = "";
    ::gethostname(name, sizeof name - 1);
    return *name ? name : "worker";
}

HostToJoin hostToJoin(const std::string& join, const std::string& code, const std::string& fingerprint,
                      bool plain) {
    HostToJoin host;
    const auto url = net::readUrl(join);
    if (!url) throw BadInput(Problem{"--join", url.error()});
    host.url = *url;
    const auto read = net::readJoinCode(code);
    if (!read) throw BadInput(Problem{"--code", read.error()});
    host.code = *read;
    if (!fingerprint.empty()) host.fingerprint = fingerprintOf(fingerprint);

    if (plain && (host.url.secure || host.fingerprint || !host.code.fingerprint.empty()))
        throw BadInput(
            Problem{"--plain",
                    "wss://, a long code and --fingerprint belong to an encrypted class; omit this option"});
    host.url.secure = !plain;
    return host;
}

void JoinReport::tell(const JoinStatus& news) const {
    const bool failure = news.kind == JoinStatus::Kind::Over && !news.well;
    if (json_)
        std::fprintf(stderr, "%s\n", toLine(news).c_str());
    else if (failure || !quiet_ || news.kind == JoinStatus::Kind::OwnData)
        std::fprintf(stderr, "%s: %s\n", command_.c_str(), textOf(news).c_str());
}

int JoinReport::over(std::string why, bool well, bool mayRetry) const {
    JoinStatus news;
    news.kind = JoinStatus::Kind::Over;
    news.why = std::move(why);
    news.well = well;
    news.mayRetry = mayRetry;
    tell(news);
    return well ? kDone : kRunFailed;
}

}  // namespace rondo::cli
