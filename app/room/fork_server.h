#pragma once

#include <sys/types.h>

#include <chrono>
#include <deque>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "net/membership/host.h"

namespace rondo::cli {

// The fork server is a process that has loaded LibTorch and forks a worker whenever it is asked to. Loading
// takes most of a second of a core, forking a few milliseconds, and all workers share the loaded pages. It
// has one thread only, since a fork continues none of the others. It reads two lines, the URL and the code of
// the host to join, and then:
//
//     NAME                      fork a worker of that name
//
// It answers, also in lines:
//
//     started PID               in the order of the requests
//     ended PID exit CODE       or: ended PID signal NUMBER

/// Serves standard input and output until input ends, then ends the workers that are left. The workers also
/// end if this process is killed.
void runForkServer();

/// Workers that are processes of this computer. This program must carry out the command `fork-server` by
/// runForkServer(): it starts itself again with that. The workers end with it, even if it is killed. They
/// have a process group of their own, so that a signal to this program's group, as from Ctrl-C or `timeout`,
/// lets it stop the run cleanly. Thread: one.
class LocalWorkers {
  public:
    LocalWorkers() = default;
    ~LocalWorkers();  ///< ends the workers that are left
    LocalWorkers(const LocalWorkers&) = delete;
    LocalWorkers& operator=(const LocalWorkers&) = delete;

    /// Starts workers, named worker-0, worker-1, …, until `count` have been started. `host` must be the same
    /// in every call. Throws std::runtime_error.
    void start(int count, const net::HostPlace& host);
    /// Starts a new process for a worker whose process has ended. Throws std::runtime_error.
    void restart(const std::string& name);
    /// The latest process of each worker.
    const std::vector<pid_t>& processes() const { return processes_; }
    /// The process of the worker with this name; 0 if there is none.
    pid_t processNamed(const std::string& name) const;
    /// Waits up to `timeout` for a worker's process to end. Returns whether it has.
    bool awaitEnd(pid_t process, std::chrono::milliseconds timeout);
    /// In words, one worker (or the fork server) that has ended since the last call. Doesn't wait.
    std::optional<std::string> ended();

  private:
    void startServer(const net::HostPlace& host);
    void awaitStarts(std::size_t count);
    void write(const std::string& lines);
    /// Reads what the fork server has answered, and waits if there is nothing yet. False once it has ended.
    bool readAnswers(int mostMilliseconds);

    pid_t server_ = 0;
    int input_ = -1, output_ = -1;  ///< pipes to the server's standard input, from its standard output
    std::string unread_;
    std::vector<pid_t> processes_;
    std::set<pid_t> running_;
    std::deque<std::string> ended_;
};

}  // namespace rondo::cli
