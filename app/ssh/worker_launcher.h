#pragma once

#include <functional>
#include <map>
#include <mutex>
#include <stop_token>
#include <string>
#include <thread>
#include <vector>

#include "app/ssh/prompts.h"
#include "app/ssh/worker_package.h"
#include "engine/training/messages/host_list.h"
#include "engine/training/messages/launch_status.h"
#include "net/websocket/url.h"

namespace rondo::cli {

/// Starts workers on other machines over SSH, with one thread and one ssh process for each machine. The
/// workers leave when it is destroyed or this process dies. Thread: any.
class WorkerLauncher {
  public:
    struct Options {
        std::string ssh;                  ///< a shell command
        std::vector<net::Url> addresses;  ///< of the host, the preferred one first
        std::string code;
        AskUser ask;
        std::function<void(const LaunchStatus&)>
            onStatus;  ///< one call at a time; must not call the launcher
    };
    explicit WorkerLauncher(Options options);
    ~WorkerLauncher();

    /// Also retries a machine that has failed. Does nothing for one that is starting or ready.
    void start(const ListedHost& host);

    struct Counts {
        int listed = 0, starting = 0, gone = 0;  ///< workers
    };
    Counts counts();

  private:
    class Attempt;
    struct Machine {
        int workers = 0;
        LaunchStatus status;
        std::jthread thread;
    };
    void run(const ListedHost& host, int number);
    void report(const LaunchStatus& status);
    /// Held while a machine with this home folder receives the worker.
    std::mutex& mutexOfHome(const std::string& home);

    const Options options_;
    const std::string launchId_;
    SshPrompts prompts_;
    WorkerPackage package_;
    std::stop_source stop_;
    std::mutex mutex_;
    int started_ = 0;
    std::map<std::string, std::mutex> homes_;
    std::map<std::string, Machine> machines_;
};

}  // namespace rondo::cli
