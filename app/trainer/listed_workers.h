#pragma once

#include <mutex>
#include <optional>
#include <set>
#include <vector>

#include "app/command_line/options.h"
#include "app/ssh/worker_launcher.h"
#include "net/membership/host_place.h"

namespace rondo::cli {

/// The machines of `rondo-cli host --hosts`. Without that option there are none.
class ListedWorkers {
  public:
    /// `needed`: the run's workers. Throws BadInput if the list is invalid.
    ListedWorkers(const HostOptions& options, int needed);

    void start(const net::HostPlace& place);
    /// The host's addresses have changed. Any thread.
    void follow(const net::HostPlace& place);
    /// In the order of the list.
    std::vector<std::string> workerNames() const;
    /// How many workers to wait for: fewer than the run's if machines have failed. Throws if that is none.
    int expected();
    /// If the list is longer than the run needs, waits for its first machines. It also gives the others a
    /// moment to become spares, instead of joining the run midway.
    void awaitSpares(const std::stop_token& stop);

  private:
    void print(const LaunchStatus& status);
    bool firstMachinesHaveSettled();

    const HostOptions& options_;
    const int needed_;
    std::vector<ListedHost> hosts_;
    std::set<std::string> namedAsFailed_;
    std::mutex startMutex_;
    std::optional<WorkerLauncher> launcher_;
};

}  // namespace rondo::cli
