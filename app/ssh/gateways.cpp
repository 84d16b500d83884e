#include "app/ssh/gateways.h"

#include <regex>

#include "engine/base/scope_exit.h"
#include "engine/base/timeouts.h"

namespace rondo::cli {

namespace {

/// True if the user's SSH configuration shares connections, and has one to this gateway.
bool hasOwnMaster(const std::string& program, const std::string& arguments, const std::stop_token& stop) {
    platform::Subprocess check({"sh", "-c", program + " -O check " + arguments});
    check.readAll(stop);
    return check.succeeded();
}

}  // namespace

std::string Gateways::share(const std::string& proxyCommand, bool mayAsk) {
    static const std::regex kSsh(R"(exec +((?:\S*/)?ssh) (.*))");
    // The part that names the machine behind the gateway.
    static const std::regex kOnward(R"((?:^| )-([A-Za-z]*)W ?\S+| (?:\S*/)?(?:nc|ncat|netcat|socat) .*)");
    std::smatch parts;
    if (!std::regex_match(proxyCommand, parts, kSsh) || !std::regex_search(parts.str(2), kOnward))
        return proxyCommand;
    const std::string program = parts[1], arguments = std::regex_replace(parts.str(2), kOnward, " -T$1");

    const Clock::time_point requestedAt = Clock::now();
    std::unique_lock all(mutex_);
    Gateway& gateway = gateways_[arguments];
    all.unlock();
    const std::lock_guard turn(gateway.mutex);
    if (gateway.loggingIn)
        throw std::runtime_error("your SSH configuration reaches its gateway through itself");
    // Machines that have waited for a login share its failure.
    const Clock::time_point failuresCountFrom = gateway.failureIsFinal ? retryAllowedAt_.load() : requestedAt;
    if (gateway.failure && gateway.settledAt > failuresCountFrom) std::rethrow_exception(gateway.failure);
    if (!gateway.connection || !gateway.connection->isRunning() ||
        gateway.settledAt < distrustedBefore_.load()) {
        if (hasOwnMaster(program, arguments, stop_)) return proxyCommand;
        gateway.mayAsk = mayAsk;
        logIn(gateway, program, arguments);
    }
    return "exec " + program + " -o ControlMaster=no -S " + gateway.socket() + ' ' + parts.str(2);
}

void Gateways::logIn(Gateway& gateway, const std::string& program, const std::string& arguments) {
    gateway.connection.reset();
    gateway.failure = nullptr;
    gateway.loggingIn = true;
    const ScopeExit settle([&] {
        gateway.loggingIn = false;
        gateway.settledAt = Clock::now();
    });
    for (int tries = 1; !gateway.connection; ++tries) {
        try {
            gateway.connection = connect(gateway, program, arguments);
        } catch (const SshEnded& ended) {
            if (ended.cause == SshEnded::Cause::Passing && tries < SshConnection::kMaxTries) continue;
            gateway.failureIsFinal = ended.cause == SshEnded::Cause::Denied;
            const auto cause =
                ended.cause == SshEnded::Cause::Passing ? SshEnded::Cause::Unreachable : ended.cause;
            gateway.failure = std::make_exception_ptr(SshEnded(
                std::string("the gateway has failed, because ") + ended.what(), cause, ended.detail));
        } catch (const std::exception&) {
            gateway.failureIsFinal = true;
            gateway.failure = std::current_exception();
        }
        if (gateway.failure) std::rethrow_exception(gateway.failure);
    }
}

std::unique_ptr<SshConnection> Gateways::connect(Gateway& gateway, const std::string& program,
                                                 const std::string& arguments) {
    gateway.folder.emplace("gateway", "/tmp");  // TMPDIR may be too long for a socket's path
    // Many gateways allow no shell, so ssh runs none and would not notice the end of its input.
    const std::string command =
        "exec 3<&0; { cat <&3; kill 0; } >/dev/null 2>&1 & exec " + program + SshConnection::kOptions +
        "-N -S " + gateway.socket() +
        " -o ControlMaster=yes -o ControlPersist=no -o ClearAllForwardings=yes -o PermitLocalCommand=yes"
        " -o 'LocalCommand=echo rondo: connected' " +
        arguments;
    auto connection = std::make_unique<SshConnection>(SshLogin{"gateway " + arguments, true, gateway.mayAsk},
                                                      command, std::vector<std::string>(), helpers(), stop_);
    if (!connection->nextMessage(timeouts().gatewayLogin))
        throw SshEnded("it has not completed the login", SshEnded::Cause::Unknown);
    return connection;
}

}  // namespace rondo::cli
