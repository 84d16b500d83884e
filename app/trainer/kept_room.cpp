#include "app/trainer/kept_room.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cstddef>
#include <cstdlib>
#include <ctime>
#include <filesystem>

namespace rondo::cli {

namespace {

constexpr std::time_t kValidSeconds = std::time_t{12} * 3600;
constexpr std::size_t kMostKept = std::size_t{16} * 1024;

std::filesystem::path stateFolder() {
    const char* state = std::getenv("XDG_STATE_HOME");
    if (state && *state == '/') return std::filesystem::path(state) / "rondo";
    const char* home = std::getenv("HOME");
    if (!home || *home != '/') return {};
    return std::filesystem::path(home) / ".local" / "state" / "rondo";
}

}  // namespace

KeptRoom::KeptRoom(Purpose purpose, const std::string& address, std::uint16_t port)
    : permanent_(purpose == Purpose::LaterClasses || purpose == Purpose::GivenCodes) {
    const std::filesystem::path folder = stateFolder();
    if ((port == 0 && purpose != Purpose::GivenCodes) || folder.empty()) return;
    constexpr std::array kNames{"host", "window", "class", "certificate"};
    std::string name = kNames.at(static_cast<std::size_t>(purpose));
    if (port != 0) name += ' ' + (address.empty() ? "everywhere" : address) + ' ' + std::to_string(port);
    for (char& c : name)
        if (c == '/') c = '_';
    file_ = folder / name;
}

std::optional<KeptRoom::Kept> KeptRoom::read() const {
    if (file_.empty()) return std::nullopt;
    const int file = ::open(file_.c_str(), O_RDONLY | O_CLOEXEC | O_NOFOLLOW);
    if (file < 0) return std::nullopt;
    struct stat status {};
    std::string text(kMostKept, '\0');
    const bool own = ::fstat(file, &status) == 0 && S_ISREG(status.st_mode) && status.st_uid == ::geteuid() &&
                     (status.st_mode & (S_IRWXG | S_IRWXO)) == 0;
    const ssize_t size = own ? ::read(file, text.data(), text.size()) : -1;
    ::close(file);
    // A file that others can read or write, or that another user owns, is treated as missing.
    if (size <= 0 || (!permanent_ && std::time(nullptr) - status.st_mtime > kValidSeconds))
        return std::nullopt;
    text.resize(static_cast<std::size_t>(size));
    const std::size_t end = text.find('\n');
    auto code = net::readJoinCode(text.substr(0, end));
    if (!code) return std::nullopt;
    Kept kept{*std::move(code), nullptr};
    const std::string certificate = end == std::string::npos ? "" : text.substr(end + 1);
    if (!certificate.empty()) {
        auto identity = net::Identity::read(certificate);
        if (!identity) return std::nullopt;
        kept.identity = std::make_shared<const net::Identity>(std::move(identity).value());
    }
    return kept;
}

KeptRoom::Kept KeptRoom::readOrMake() const {
    Kept own = read().value_or(Kept{net::makeJoinCode(), nullptr});
    if (!own.identity) own.identity = std::make_shared<const net::Identity>();
    return own;
}

std::shared_ptr<const net::Identity> KeptRoom::identityFor(const net::JoinCode& code) const {
    const std::optional<Kept> own = read();
    return own && own->code.secret == code.secret ? own->identity : nullptr;
}

void KeptRoom::keep(const Kept& room) const {
    if (file_.empty()) return;
    std::error_code failed;
    const auto folder = std::filesystem::path(file_).parent_path();
    if (std::filesystem::create_directories(folder, failed))
        std::filesystem::permissions(folder, std::filesystem::perms::owner_all, failed);
    forget();  // an existing file would keep its permissions
    const int file =
        ::open(file_.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC | O_NOFOLLOW, S_IRUSR | S_IWUSR);
    if (file < 0) return;
    const std::string text = room.code.secret + '\n' + room.identity->text();
    const bool whole = ::write(file, text.data(), text.size()) == static_cast<ssize_t>(text.size());
    ::close(file);
    if (!whole) forget();
}

void KeptRoom::forget() const {
    if (!file_.empty()) ::unlink(file_.c_str());
}

}  // namespace rondo::cli
