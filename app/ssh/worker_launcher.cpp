#include "app/ssh/worker_launcher.h"

#include <sys/utsname.h>

#include <algorithm>
#include <random>

#include "app/ssh/remote_script.h"
#include "app/ssh/ssh_connection.h"
#include "engine/base/version.h"
#include "engine/training/messages/join_status.h"

namespace rondo::cli {

namespace {

using Stage = LaunchStatus::Kind;

constexpr std::chrono::seconds kLoginTimeout{30}, kScriptTimeout{120};
/// A firewall that drops packets gives no answer.
constexpr std::chrono::seconds kDirectJoinTimeout{8};
constexpr int kMaxConnections = 5;

/// Below the ports that Linux hands out by itself.
std::uint16_t randomTunnelPort() {
    return static_cast<std::uint16_t>(20000 + std::random_device()() % 12000);
}

std::string tunnelTo(const net::Url& host, std::uint16_t port) {
    return port == 0
               ? ""
               : "127.0.0.1:" + std::to_string(port) + ":[" + host.host + "]:" + std::to_string(host.port);
}

}  // namespace

/// One SSH connection to a machine: the launcher's side of kRemoteScript.
class WorkerLauncher::Attempt {
  public:
    Attempt(WorkerLauncher& launcher, const ListedHost& host, bool tunnelled)
        : launcher_(launcher),
          options_(launcher.options_),
          host_(host),
          stop_(launcher.stop_.get_token()),
          tunnelPort_(tunnelled ? randomTunnelPort() : 0),
          ssh_(options_.ssh, host.destination, tunnelTo(options_.addresses.front(), tunnelPort_),
               launcher.prompts_, stop_) {}

    /// False if the workers cannot reach the host directly. Throws for any other failure.
    bool startWorkers(int number) {
        ssh_.send(kRemoteScript);
        const net::Url url = addressFor(nextReply(kLoginTimeout).text);
        utsname system{};
        ::uname(&system);
        sendWords({system.sysname, system.machine, programVersion(), launcher_.package_.name(stop_),
                   launcher_.launchId_, std::to_string(number)});
        if (const Reply reply = nextReply(); reply.word == "lacks") {
            copyWorker(reply.text);
            nextReply();
        }
        report(Stage::Starting);
        const std::string name = host_.destination.substr(host_.destination.rfind('@') + 1);
        sendWords({std::to_string(host_.workers), textOf(url), options_.code, name, "--give-up 120",
                   tunnelPort_ ? "--relay" : ""});
        if (!awaitJoins()) return false;
        report(Stage::Ready, tunnelPort_
                                 ? "through an SSH tunnel, which is slower, because it cannot reach " +
                                       net::hostField(options_.addresses.front())
                                 : "");
        return true;
    }

    /// Returns the machine's last status once all its workers have exited.
    LaunchStatus awaitEnd() {
        std::optional<JoinStatus> last;
        for (int exited = 0;;) {
            const std::string line = ssh_.nextMessage(kScriptTimeout).value_or("");
            if (const auto status = parseJoinStatus(line); status && status->kind == JoinStatus::Kind::Over)
                last = *status;
            if (!line.starts_with(kExited) || ++exited < host_.workers) continue;
            return {last && last->well ? Stage::Ended : Stage::Failed, host_.destination,
                    last ? last->why : crashReason(line)};
        }
    }

  private:
    static constexpr std::string_view kPrefix = "rondo: ", kExited = "rondo: exited ";
    struct Reply {
        std::string word, text;
    };

    void report(Stage stage, const std::string& text = {}) {
        launcher_.report({stage, host_.destination, text});
    }

    void sendWords(const std::vector<std::string>& words) {
        std::string line;
        for (const std::string& word : words) line += word + ' ';
        ssh_.send(line + '\n');
    }

    Reply nextReply(std::chrono::seconds timeout = kScriptTimeout) {
        const auto line = ssh_.nextMessage(timeout);
        if (!line)
            throw std::runtime_error("it has not responded for " + std::to_string(timeout.count()) + " s");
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
    net::Url addressFor(const std::string& seenAs) const {
        const net::Url& preferred = options_.addresses.front();
        if (tunnelPort_ != 0) return {preferred.secure, "127.0.0.1", tunnelPort_};
        const auto same = std::ranges::find(options_.addresses, seenAs, &net::Url::host);
        return same == options_.addresses.end() ? preferred : *same;
    }

    void copyWorker(const std::string& home) {
        report(Stage::Copying, "packing the worker");
        const std::int64_t size = launcher_.package_.pack(stop_);
        std::unique_lock turn(launcher_.mutexOfHome(home), std::try_to_lock);
        if (!turn) {
            report(Stage::Copying, "waiting for a machine with the same home folder");
            turn.lock();
        }
        sendWords({std::to_string(size)});
        if (nextReply().word != "receives") return;
        std::chrono::steady_clock::time_point shown;
        for (std::int64_t sent = 0; sent < size;) {
            if (const auto now = std::chrono::steady_clock::now(); now - shown > std::chrono::seconds(3)) {
                shown = now;
                report(Stage::Copying, std::to_string(100 * sent / size) + "% of " +
                                           std::to_string(size / 1'000'000) + " MB");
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
            const auto line = ssh_.nextMessage(mayBeBlocked ? kDirectJoinTimeout : kScriptTimeout);
            if (line && line->starts_with(kExited)) throw std::runtime_error(crashReason(*line));
            const auto status = parseJoinStatus(line.value_or(""));
            if (!line || (status && status->kind == JoinStatus::Kind::Over)) {
                if (mayBeBlocked) return false;
                throw std::runtime_error("its worker could not join: " +
                                         (line ? status->why : "no response"));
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
    const Options& options_;
    const ListedHost& host_;
    const std::stop_token stop_;
    const std::uint16_t tunnelPort_;  ///< on the machine; 0 without a tunnel
    SshConnection ssh_;
};

WorkerLauncher::WorkerLauncher(Options options)
    : options_(std::move(options)),
      launchId_(std::to_string(std::random_device()())),
      prompts_(options_.ask) {}

WorkerLauncher::~WorkerLauncher() {
    stop_.request_stop();
    for (auto& [name, machine] : machines_) machine.thread = {};
}

void WorkerLauncher::start(const ListedHost& host) {
    const std::lock_guard lock(mutex_);
    Machine& machine = machines_[host.destination];
    if (machine.thread.joinable() && !machine.status.isOver()) return;
    prompts_.allowAskingAgain();
    machine.workers = host.workers;
    machine.status = {Stage::Connecting, host.destination, {}};
    options_.onStatus(machine.status);
    machine.thread = std::jthread([this, host, number = ++started_] { run(host, number); });
}

void WorkerLauncher::run(const ListedHost& host, int number) {
    LaunchStatus last{Stage::Failed, host.destination, {}};
    bool tunnelled = false, ready = false;
    for (int connections = 1; !ready; ++connections) {
        try {
            Attempt attempt(*this, host, tunnelled);
            ready = attempt.startWorkers(number);
            if (ready)
                last = attempt.awaitEnd();
            else
                tunnelled = true;
        } catch (const SshEnded& ended) {
            last.text = ended.what();
            if (tunnelled && !ready)
                last.text = "it cannot reach " + net::hostField(options_.addresses.front()) +
                            ", and the SSH tunnel failed: " + last.text;
            if (!ended.isTransient || connections >= kMaxConnections) break;
            std::this_thread::sleep_for(std::chrono::milliseconds(std::random_device()() % 1000));
        } catch (const std::exception& error) {
            last.text = error.what();
            break;
        }
    }
    report(last);
}

void WorkerLauncher::report(const LaunchStatus& status) {
    const std::lock_guard lock(mutex_);
    if (stop_.stop_requested()) return;
    machines_.at(status.machine).status = status;
    options_.onStatus(status);
    if (std::ranges::all_of(machines_, [](const auto& entry) { return entry.second.status.isSettled(); }))
        prompts_.forgetPasswords();
}

std::mutex& WorkerLauncher::mutexOfHome(const std::string& home) {
    const std::lock_guard lock(mutex_);
    return homes_[home];
}

WorkerLauncher::Counts WorkerLauncher::counts() {
    const std::lock_guard lock(mutex_);
    Counts counts;
    for (const auto& [name, machine] : machines_) {
        counts.listed += machine.workers;
        if (!machine.status.isSettled()) counts.starting += machine.workers;
        if (machine.status.isOver()) counts.gone += machine.workers;
    }
    return counts;
}

}  // namespace rondo::cli
