#pragma once

#include <cstdint>
#include <vector>

#include "engine/algorithms/federated/client_network.h"
#include "engine/events/event.h"
#include "engine/model/model_plan.h"

namespace rondo {

/// Turns the tasks of clients into spans and messages. Each client is a rank, and the server is the
/// rank after the last client.
class ClientActivity {
  public:
    ClientActivity(const RunSpec& spec, const ModelPlan& model);

    /// The download, the computation, the upload, and the wait until the round ends. Local training is one
    /// fused Forward span, and a single gradient is a forward and a backward pass. Stamps have only their
    /// rank and time.
    std::vector<Event> eventsOf(const ClientReturned& task, Nanoseconds roundEnd) const;
    Message messageOf(const SiteTransfer& transfer, std::int64_t round) const;

  private:
    void addMessages(std::vector<Event>& events, Message whole) const;

    const Rank server_;
    const std::vector<Rank> serversOfClients_;
    const std::int64_t modelBytes_;
    const std::int64_t controlBytes_;  ///< of SCAFFOLD's control variate; 0 without it
    const bool trainsLocally_;
    double forwardFraction_ = 0;  ///< of the training time
};

}  // namespace rondo
