#include "engine/jobs/simulation/cluster_hardware.h"

namespace rondo {

// TEMPORARY
std::unique_ptr<ClusterHardware> makeClusterHardware(const JobsPlan&, Scheduler&, JobsHistory*) {
    throw BadInput(Problem{"jobs", "runs cannot be simulated yet"});
}

}  // namespace rondo
