#include "app/ssh/worker_launcher.h"

#include <sys/utsname.h>

#include <algorithm>
#include <random>

#include "app/ssh/remote_script.h"
#include "app/ssh/ssh_connection.h"
#include "engine/base/timeouts.h"
#include "engine/base/version.h"
#include "engine/training/messages/join_status.h"

namespace rondo::cli {

namespace {

using Stage = LaunchStatus::Kind;

constexpr std::chrono::seconds kFirstRestartPause{2}, kMaxRestartPause{30};

/// Below the ports that Linux hands out by itself.
std::uint16_t randomTunnelPort() {
    return static_cast<std::uint16_t>(20000 + std::random_device()() % 12000);
}

/// Only the user's own command is shell text. The destination is an argument, and follows "--".
std::vector<std::string> sshArguments(const ListedHost& machine, const net::Url& host,
                                      std::uint16_t tunnelPort) {
    std::vector<std::string> arguments{"-o", "SessionType=default"};
    if (machine.port != 0) arguments.insert(arguments.end(), {"-p", std::to_string(machine.port)});
    if (tunnelPort != 0) {
        const std::string tunnel =
            "127.0.0.1:" + std::to_string(tunnelPort) + ":[" + host.host + "]:" + std::to_string(host.port);
        arguments.insert(arguments.end(), {"-o", "ClearAllForwardings=no", "-R", tunnel});
    }
    arguments.insert(arguments.end(), {"--", machine.destination, "sh"});
    return arguments;
}

bool includesAll(const std::vector<net::Url>& all, const std::vector<net::Url>& some) {
    return std::ranges::all_of(some, [&](const net::Url& url) { return std::ranges::count(all, url) > 0; });
}

}  // namespace

/// One SSH connection to a machine: the launcher's side of kRemoteScript.
class WorkerLauncher::Attempt {
  public:
    Attempt(WorkerLauncher& launcher, Job& job)
        : launcher_(launcher),
          job_(job),
          host_(job.host),
          addresses_(launcher.addresses().urls),
          hostUrl_(addresses_.front()),
          tunnelPort_(job.unreachable == addresses_ ? randomTunnelPort() : 0),
          ssh_({.machine = host_.label(), .mayAsk = job.mayAsk}, job.ssh + SshConnection::kOptions + "\"$@\"",
               sshArguments(host_, hostUrl_, tunnelPort_), launcher.gateways_.helpers(), job.stop) {}

    /// False if the workers cannot reach the host directly. Throws for any other failure.
    bool startWorkers() {
        ssh_.send(kRemoteScript);
        const net::Url url = chooseUrl(nextReply(timeouts().sshLogin).text);
        ssh_.checkTunnel(tunnelPort_);
        utsname system{};
        ::uname(&system);
        const std::string package = launcher_.package_.name(job_.stop);
        const std::int64_t megabytes = launcher_.package_.unpackedBytes() / 1'000'000 + 1;
        sendWords({system.sysname, system.machine, programVersion(), package, std::to_string(megabytes),
                   launcher_.launchId_, std::to_string(job_.number)});
        for (Reply reply = nextReply(); reply.word == "lacks"; reply = nextReply()) copyWorker(reply.text);
        report(Stage::Starting);
        sendWords({std::to_string(host_.workers), textOf(url), launcher_.options_.code,
                   hostUrl_.secure ? "--give-up 120" : "--give-up 120 --plain",
                   tunnelPort_ != 0 ? "--tunnel " + std::to_string(hostUrl_.port) : ""});
        for (int slot = 0; slot < host_.workers; ++slot) sendWords({host_.workerName(slot)});
        if (!awaitJoins()) {
            job_.unreachable = addresses_;
            return false;
        }
        job_.wasReady = true;
        report(Stage::Ready, tunnelPort_ != 0 ? "through an SSH tunnel to the host" : "");
        return true;
    }

    /// Returns the machine's last status once all its workers have exited, or are cut off for good.
    LaunchStatus awaitEnd() {
        std::optional<JoinStatus> last;
        for (int exited = 0; !isCutOffByNewAddress();) {
            const std::string line = ssh_.nextMessage(std::chrono::seconds(1)).value_or("");
            if (const auto status = parseJoinStatus(line); status && status->kind == JoinStatus::Kind::Over)
                last = *status;
            if (!line.starts_with(kExited) || ++exited < host_.workers) continue;
            // Nobody has asked it to leave, so its machine is shutting down.
            if (last && last->why == "left") return restarting("its worker was stopped");
            if (!last || last->mayRetry) return restarting(last ? last->why : crashReason(line));
            return {last->well ? Stage::Ended : Stage::Failed, host_.label(), last->why};
        }
        return restarting("this computer's address has changed");
    }

  private:
    static constexpr std::string_view kPrefix = "rondo: ", kExited = "rondo: exited ";
    struct Reply {
        std::string word, text;
    };

    void report(Stage stage, const std::string& text = {}) {
        launcher_.report(job_, {stage, host_.label(), text});
    }

    LaunchStatus restarting(const std::string& why) const {
        return {Stage::Failed, host_.label(), why, {}, true};
    }

    bool isCutOffByNewAddress() {
        const auto [current, changedAt] = launcher_.addresses();
        const bool isOffline = current.front().host == "127.0.0.1";
        if (isOffline || includesAll(current, addresses_)) return false;
        const bool hasSuccessor = !includesAll(addresses_, current);
        if (SshConnection::Clock::now() - changedAt <
            (hasSuccessor ? timeouts().addressChange : timeouts().addressReturn))
            return false;
        const bool isSilent = ssh_.heardAt() < changedAt;
        if (isSilent) launcher_.gateways_.distrustBefore(changedAt);
        return isSilent || !includesAll(current, {hostUrl_});
    }

    void sendWords(const std::vector<std::string>& words) {
        std::string line;
        for (const std::string& word : words) line += word + ' ';
        ssh_.send(line + '\n');
    }

    Reply nextReply(std::chrono::seconds timeout = timeouts().sshScript) {
        const auto line = ssh_.nextMessage(timeout);
        if (!line)
            throw SshEnded("it has not responded for " + std::to_string(timeout.count()) + " s",
                           SshEnded::Cause::Unknown);
        if (!line->starts_with(kPrefix))
            throw std::runtime_error("its shell printed something unexpected: " + *line);
        const std::size_t space = line->find(' ', kPrefix.size());
        Reply reply{line->substr(kPrefix.size(), space - kPrefix.size()),
                    space == std::string::npos ? "" : line->substr(space + 1)};
        if (reply.word == "failed") throw std::runtime_error(reply.text);
        return reply;
    }

    /// `seenAs`: the address from which the SSH connection came. If the host listens there, it is the right
    /// one of several networks.
    net::Url chooseUrl(const std::string& seenAs) {
        if (tunnelPort_ != 0) return {hostUrl_.secure, "127.0.0.1", tunnelPort_};
        const auto same = std::ranges::find(addresses_, seenAs, &net::Url::host);
        if (same != addresses_.end()) hostUrl_ = *same;
        return hostUrl_;
    }

    void copyWorker(const std::string& home) {
        report(Stage::Copying, "packing the worker");
        const std::int64_t size = launcher_.package_.pack(job_.stop);
        std::unique_lock turn(launcher_.mutexOfHome(home), std::try_to_lock);
        if (!turn) {
            report(Stage::Copying, "waiting for a machine with the same home folder");
            turn.lock();
        }
        sendWords({std::to_string(size)});
        const Reply reply = nextReply();
        if (reply.word != "receives") return;
        const std::string otherFolder = reply.text.empty() ? "" : ' ' + reply.text;
        std::chrono::steady_clock::time_point shown;
        for (std::int64_t sent = 0; sent < size;) {
            if (const auto now = std::chrono::steady_clock::now(); now - shown > std::chrono::seconds(3)) {
                shown = now;
                report(Stage::Copying, std::to_string(100 * sent / size) + "% of " +
                                           std::to_string(size / 1'000'000) + " MB" + otherFolder);
            }
            const std::string piece = launcher_.package_.pieceAt(sent);
            ssh_.send(piece);
            sent += std::ssize(piece);
        }
        nextReply();
    }

    bool awaitJoins() {
        bool dialling = false;
        for (int joined = 0; joined < host_.workers;) {
            const bool mayBeBlocked = dialling && joined == 0 && tunnelPort_ == 0;
            const auto line = ssh_.nextMessage(mayBeBlocked ? timeouts().directJoin : timeouts().sshScript);
            if (line && line->starts_with(kExited))
                throw SshEnded(crashReason(*line), SshEnded::Cause::Unusable);
            const auto status = parseJoinStatus(line.value_or(""));
            if (!line || (status && status->kind == JoinStatus::Kind::Over)) {
                if (mayBeBlocked) return false;
                throw SshEnded(
                    "its worker could not join: " + (line ? status->why : "no response"),
                    line && !status->mayRetry ? SshEnded::Cause::Unusable : SshEnded::Cause::Unknown);
            }
            dialling = true;
            if (status && status->kind == JoinStatus::Kind::Joined) ++joined;
        }
        return true;
    }

    std::string crashReason(const std::string& exitLine) const {
        const std::string& output = ssh_.lastOutput();
        return "its worker exited with code " + exitLine.substr(kExited.size()) +
               (output.empty() ? "" : ": " + output);
    }

    WorkerLauncher& launcher_;
    Job& job_;
    const ListedHost& host_;
    const std::vector<net::Url> addresses_;  ///< of the host, when this connection began
    net::Url hostUrl_;                       ///< the one that the workers or their tunnel lead to
    const std::uint16_t tunnelPort_;         ///< on the machine; 0 without a tunnel
    SshConnection ssh_;
};

WorkerLauncher::WorkerLauncher(Options options)
    : options_(std::move(options)),
      launchId_(std::to_string(std::random_device()())),
      prompts_(options_.ask),
      gateways_(prompts_, stop_.get_token()),
      addresses_{options_.addresses} {}

WorkerLauncher::~WorkerLauncher() {
    {
        const std::lock_guard lock(mutex_);
        for (auto& [label, machine] : machines_) retire(machine);
    }
    stop_.request_stop();
    retired_.clear();
}

void WorkerLauncher::start(const ListedHost& host, const std::string& ssh) {
    const std::lock_guard lock(mutex_);
    Machine& machine = machines_[host.label()];
    if (machine.thread.joinable() && !machine.status.isOver() && machine.host == host) return;
    retire(machine);
    prompts_.allowAskingAgain();
    gateways_.allowAnotherLogin();
    if (machine.number == 0) machine.number = static_cast<int>(machines_.size());
    machine.host = host;
    machine.status = {Stage::Connecting, host.label(), {}};
    options_.onStatus(machine.status);
    machine.thread = std::jthread([this, job = Job{host, ssh, machine.number}](std::stop_token stop) mutable {
        job.stop = std::move(stop);
        keepRunning(job);
    });
}

void WorkerLauncher::stop(const ListedHost& host) {
    const std::lock_guard lock(mutex_);
    if (const auto machine = machines_.find(host.label()); machine != machines_.end())
        retire(machine->second);
}

void WorkerLauncher::retire(Machine& machine) {
    if (!machine.thread.joinable()) return;
    machine.thread.request_stop();
    retired_.push_back(std::move(machine.thread));
}

void WorkerLauncher::setAddresses(std::vector<net::Url> addresses) {
    const std::lock_guard lock(mutex_);
    if (addresses.empty() || addresses == addresses_.urls) return;
    addresses_ = {std::move(addresses), SshConnection::Clock::now()};
    addressesChanged_.notify_all();
}

WorkerLauncher::Addresses WorkerLauncher::addresses() {
    const std::lock_guard lock(mutex_);
    return addresses_;
}

void WorkerLauncher::keepRunning(Job& job) {
    for (auto pause = kFirstRestartPause; !job.stop.stop_requested();
         pause = std::min(2 * pause, kMaxRestartPause)) {
        const auto began = SshConnection::Clock::now();
        const LaunchStatus last = runOnce(job);
        const bool hasJustFailed = statusOf(job.host).kind == Stage::Ready;
        report(job, last);
        if (!last.retries) return;
        job.mayAsk = options_.asksLate;
        if (hasJustFailed && SshConnection::Clock::now() - began > kMaxRestartPause)
            pause = kFirstRestartPause;
        std::unique_lock lock(mutex_);
        addressesChanged_.wait_for(lock, job.stop, pause, [this, seen = addresses_.changedAt] {
            return addresses_.changedAt != seen;
        });
    }
}

LaunchStatus WorkerLauncher::runOnce(Job& job) {
    using Cause = SshEnded::Cause;
    for (int tries = 1;;) {
        bool ready = false;
        try {
            Attempt attempt(*this, job);
            ready = attempt.startWorkers();
            if (ready) return attempt.awaitEnd();
        } catch (const SshEnded& ended) {
            const bool mayPass = ended.cause == Cause::Passing || ended.cause == Cause::NoTunnel;
            if (mayPass && !ready && ++tries <= SshConnection::kMaxTries) {
                std::this_thread::sleep_for(std::chrono::milliseconds(std::random_device()() % 1000));
                continue;
            }
            const bool mayReturn =
                ended.cause != Cause::Denied &&
                (job.wasReady || (ended.cause != Cause::Unusable && ended.cause != Cause::NoTunnel));
            std::string reason = ended.what();
            if (!job.wasReady && !job.unreachable.empty())
                reason.insert(0, "it cannot reach " + net::hostField(job.unreachable.front()) + ", and ");
            return {Stage::Failed, job.host.label(), reason, ended.detail, mayReturn};
        } catch (const AnswerNeeded& needed) {
            return {.kind = Stage::Failed,
                    .machine = job.host.label(),
                    .text = needed.what(),
                    .awaitsUser = true};
        } catch (const std::exception& error) {
            return {Stage::Failed, job.host.label(), error.what()};
        }
    }
}

void WorkerLauncher::report(const Job& job, const LaunchStatus& status) {
    const std::lock_guard lock(mutex_);
    if (job.stop.stop_requested()) return;
    if (std::exchange(machines_.at(status.machine).status, status) != status) options_.onStatus(status);
}

LaunchStatus WorkerLauncher::statusOf(const ListedHost& host) {
    const std::lock_guard lock(mutex_);
    return machines_.at(host.label()).status;
}

std::mutex& WorkerLauncher::mutexOfHome(const std::string& home) {
    const std::lock_guard lock(mutex_);
    return homes_[home];
}

WorkerLauncher::Counts WorkerLauncher::counts() {
    const std::lock_guard lock(mutex_);
    Counts counts;
    for (const auto& [name, machine] : machines_) {
        counts.listed += machine.host.workers;
        if (!machine.status.isSettled()) counts.starting += machine.host.workers;
        if (machine.status.isOver()) counts.gone += machine.host.workers;
    }
    return counts;
}

}  // namespace rondo::cli
