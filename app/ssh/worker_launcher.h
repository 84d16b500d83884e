#pragma once

#include <condition_variable>
#include <functional>
#include <map>
#include <mutex>
#include <stop_token>
#include <string>
#include <thread>
#include <vector>

#include "app/ssh/gateways.h"
#include "app/ssh/prompts.h"
#include "app/ssh/worker_package.h"
#include "engine/training/messages/host_list.h"
#include "engine/training/messages/launch_status.h"
#include "net/websocket/url.h"

namespace rondo::cli {

/// Starts workers on other machines over SSH, with one thread and one ssh process for each machine. It
/// restarts them after a reboot, and keeps trying a machine that is off. The workers leave when it is
/// destroyed or this process dies. Thread: any.
class WorkerLauncher {
  public:
    struct Options {
        std::vector<net::Url> addresses;  ///< of the host, the preferred one first
        std::string code;
        AskUser ask;
        std::function<void(const LaunchStatus&)>
            onStatus;  ///< one call at a time; must not call the launcher
        /// Whether a machine that is tried again by itself may ask. If not, it fails with
        /// LaunchStatus::awaitsUser.
        bool asksLate = true;
    };
    explicit WorkerLauncher(Options options);
    ~WorkerLauncher();

    /// `ssh` is a shell command. Also retries a machine that has failed. Does nothing for one that is
    /// starting or ready, unless its number of workers has changed.
    void start(const ListedHost& host, const std::string& ssh);
    void stop(const ListedHost& host);
    /// The host's addresses have changed. Workers that are cut off by that are restarted.
    void setAddresses(std::vector<net::Url> addresses);
    LaunchStatus statusOf(const ListedHost& host);

    struct Counts {
        int listed = 0, starting = 0, gone = 0;  ///< workers
    };
    Counts counts();

  private:
    class Attempt;
    struct Machine {
        ListedHost host;
        int number = 0;  ///< the same for all of its connections
        LaunchStatus status;
        std::jthread thread;
    };
    /// What a machine's thread knows.
    struct Job {
        ListedHost host;
        std::string ssh;
        int number = 0;
        std::stop_token stop = {};
        bool wasReady = false, mayAsk = true;
        std::vector<net::Url> unreachable =
            {};  ///< the host's addresses when the machine last needed a tunnel
    };
    struct Addresses {
        std::vector<net::Url> urls;
        SshConnection::Clock::time_point changedAt = {};
    };
    void keepRunning(Job& job);
    /// Returns the machine's status once its workers have ended or could not be started.
    LaunchStatus runOnce(Job& job);
    void report(const Job& job, const LaunchStatus& status);
    void retire(Machine& machine);  // mutex held
    Addresses addresses();
    /// Held while a machine with this home folder receives the worker.
    std::mutex& mutexOfHome(const std::string& home);

    const Options options_;
    const std::string launchId_;
    SshPrompts prompts_;
    WorkerPackage package_;
    std::stop_source stop_;
    Gateways gateways_;
    std::mutex mutex_;
    std::condition_variable_any addressesChanged_;
    Addresses addresses_;
    std::map<std::string, std::mutex> homes_;
    std::map<std::string, Machine> machines_;  ///< by label
    std::vector<std::jthread> retired_;        ///< asked to stop, but perhaps still waiting for the user
};

}  // namespace rondo::cli
