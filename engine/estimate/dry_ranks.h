#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "engine/algorithms/make_algorithm.h"
#include "engine/comm/network_terms.h"
#include "engine/events/event_sink.h"
#include "engine/model/model_plan.h"

namespace rondo {

class Runtime;

/// Owns the devices of dry ranks, and so decides when they may work. Each function may block its caller.
class DryHost {
  public:
    /// False ends the worker's run before this step.
    virtual bool enterStep(Rank worker, std::int64_t step) = 0;
    virtual void leaveStep(Rank worker) = 0;
    /// Lets the time of a pass go by.
    virtual void compute(Rank rank, Picoseconds duration) = 0;

  protected:
    ~DryHost() = default;
};

/// Steps for ranks that have no data and no tensors.
struct DrySteps {
    std::int64_t first = 0, count = 1;
    /// The number of samples of a data-parallel replica in a step.
    std::function<std::int64_t(int replica, std::int64_t step)> samples;
    EventSink* trace = nullptr;  ///< gets the ranks' spans and messages, if it is set
    DryHost* host = nullptr;     ///< null if the ranks have their devices to themselves
    bool byLayer = false;        ///< each layer's backward passes are charged singly, as a slowdown needs
    bool sendsRings = false;     ///< no ring is computed, because its messages may meet faults or other runs
    bool ringsStartSlowly = false;  ///< computed rings have slow start, although the cluster is a fifo one
};

/// The N−1 steps of a ring that were computed instead of sent. Its lists are in the order of the ring.
struct ComputedRing {
    std::vector<Rank> members;
    std::vector<double> entered, ended;  ///< seconds
    std::vector<LinkTerms> links;        ///< to the next member
    double bytes = 0;                    ///< of each message
};

struct DryTimes {
    double seconds = 0;
    std::vector<double> computing;              ///< seconds, by rank: workers, then servers
    std::int64_t cost = 0;                      ///< of the simulation, in messages or their equivalent
    std::vector<GradientApplied> applied = {};  ///< by the servers, if the run is traced
    std::vector<ComputedRing> rings = {};       ///< likewise
};

/// Attacks and defences change values, but neither the size of messages nor any modelled time.
RunSpec withoutAttackAndDefence(RunSpec spec);

/// Ranks that execute the algorithm's own code in simulated time, without faults. They charge the modelled
/// time of each pass, and messages have only a size. Not for federated runs or serving, and the algorithm
/// must have no attack or defence, since those need values. All arguments must outlive them.
class DryRanks {
  public:
    DryRanks(const RunSpec& spec, const ModelPlan& model, const Algorithm& algorithm, const DrySteps& steps,
             Runtime& runtime, std::int64_t maxCost);
    ~DryRanks();
    /// The body of a rank's fiber. Throws std::runtime_error once the cost exceeds `maxCost`.
    void run(Rank rank);
    /// After all ranks have returned.
    DryTimes finish();

  private:
    struct Parts;
    const std::unique_ptr<Parts> parts_;
};

/// The cluster on which a run without faults is predicted. DryNetwork can compute one ring of all workers
/// without its N² messages, and then needs no fair sharing. That is exact on racks. A ring of more than 64
/// workers also gets a fixed share of each link between sites.
ClusterSpec dryClusterOf(const RunSpec& spec);

/// Runs such ranks on that cluster. Empty if the run deadlocks, exceeds the longest simulated time, or
/// costs more than `maxCost`.
std::optional<DryTimes> runDryRanks(const RunSpec& spec, const ModelPlan& model, const Algorithm& algorithm,
                                    const DrySteps& steps, std::int64_t maxCost);

}  // namespace rondo
