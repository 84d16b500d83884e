#pragma once

#include <optional>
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
    /// How many workers to wait for: fewer than the run's if machines have failed. Throws if that is none.
    int expected();
    /// Gives machines that the run does not need a moment to become spares, instead of joining it midway.
    void awaitSpares();

  private:
    const HostOptions& options_;
    const int needed_;
    std::vector<ListedHost> hosts_;
    std::optional<WorkerLauncher> launcher_;
};

}  // namespace rondo::cli
