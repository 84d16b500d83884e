#include "app/ssh/ssh_connection.h"

#include <unistd.h>

#include <random>
#include <utility>

#include "app/ssh/ssh_helper.h"
#include "engine/base/plain_words.h"

namespace rondo::cli {

namespace {

constexpr std::size_t kMaxLineBytes = 8192;

std::vector<std::string> sshCommand(const std::string& shellText, const std::vector<std::string>& arguments,
                                    const std::string& socketName) {
    std::vector<std::string> command = withSshHelper(socketName);
    command.insert(command.end(), {"sh", "-c", shellText, "sh"});
    command.insert(command.end(), arguments.begin(), arguments.end());
    return command;
}

}  // namespace

SshConnection::SshConnection(SshLogin login, const std::string& command,
                             const std::vector<std::string>& arguments, Helpers helpers, std::stop_token stop)
    : login_(std::move(login)),
      socketName_("rondo-askpass-" + std::to_string(::getpid()) + '-' +
                  std::to_string(std::random_device()())),
      helpers_(std::move(helpers)),
      stop_(std::move(stop)),
      listener_(platform::listenForOwnUser(socketName_)),
      process_(sshCommand(command, arguments, socketName_)) {}

SshConnection::~SshConnection() {
    if (!loggedIn_) helpers_.prompts.loginEnded(login_.machine, SshPrompts::Outcome::Interrupted);
    process_.closeInput();
    const auto deadline = Clock::now() + std::chrono::seconds(1);
    while (loggedIn_ && process_.read() && Clock::now() < deadline) {
    }
}

void SshConnection::throwIfStopped() const {
    if (stop_.stop_requested()) throw std::runtime_error("cancelled");
}

void SshConnection::send(std::string_view bytes) {
    for (auto moved = std::chrono::steady_clock::now(); !bytes.empty();) {
        throwIfStopped();
        const auto taken = process_.write(bytes);
        if (!taken) return;  // nextMessage() finds the reason
        bytes.remove_prefix(*taken);
        const auto now = std::chrono::steady_clock::now();
        if (*taken > 0) moved = now;
        if (now - moved > std::chrono::minutes(2))
            throw std::runtime_error("it has accepted no data for two minutes");
    }
}

std::optional<std::string> SshConnection::nextMessage(std::chrono::seconds timeout) {
    for (auto since = Clock::now();;) {
        throwIfStopped();
        if (const std::size_t end = std::min(unread_.find_first_of("\r\n"), kMaxLineBytes);
            end < unread_.size()) {
            std::string line = plainWords(unread_.substr(0, end), kMaxLineBytes);
            unread_.erase(0, end + 1);
            if (line == "rondo: alive") {
                heardAt_ = Clock::now();
            } else if (line.starts_with("rondo: ") || (loggedIn_ && line.starts_with('{'))) {
                if (!std::exchange(loggedIn_, true)) {
                    helpers_.prompts.loginEnded(login_.machine, SshPrompts::Outcome::Accepted);
                    diagnosis_.loggedIn();
                }
                return line;
            } else {
                diagnosis_.note(line);
            }
            continue;
        }
        if (!loggedIn_ && serveHelper()) since = Clock::now();
        if (Clock::now() - since > timeout) return std::nullopt;
        const auto more = process_.read();
        if (!more) throwFailure();
        unread_ += *more;
    }
}

bool SshConnection::isRunning() {
    while (const auto output = process_.read(std::chrono::milliseconds(0)))
        if (output->empty()) return true;
    return false;
}

void SshConnection::throwFailure() {
    using Cause = SshEnded::Cause;
    const SshEnded failure = diagnosis_.failure(!answered_.empty());
    // A server ends a login that takes too long. The answer is known now, so the next login is quick.
    if (!loggedIn_ && waitedForUser_ && failure.cause != Cause::Denied)
        throw SshEnded(failure.what(), Cause::Passing, failure.detail);
    if (!loggedIn_ && failure.cause != Cause::Unreachable)
        helpers_.prompts.loginEnded(login_.machine, SshPrompts::Outcome::Refused);
    throw SshEnded(failure);
}

bool SshConnection::serveHelper() {
    const platform::OwnedDescriptor helper(platform::acceptOwnUser(listener_.get()));
    if (helper.get() < 0) return false;
    const std::string request = receivePacket(helper.get());
    if (request.empty()) return false;
    const std::string text = request.substr(1);
    const auto tookLong = [began = Clock::now()] { return Clock::now() - began > std::chrono::seconds(1); };
    if (request.front() == static_cast<char>(HelperRequest::Gateway)) {
        const std::string command = helpers_.shareGateway(text, login_.mayAsk);
        // ssh has been timing the machine all the while, so it has to start again.
        if (tookLong()) throw SshEnded("its gateway responds too slowly", SshEnded::Cause::Passing);
        sendPacket(helper.get(), command);
        return true;
    }
    const bool repeated = !answered_.insert(text).second;
    sendPacket(helper.get(), helpers_.prompts.answer(login_, text, repeated, stop_) + '\n');
    waitedForUser_ = waitedForUser_ || tookLong();
    return true;
}

}  // namespace rondo::cli
