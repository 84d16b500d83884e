#pragma once

#include <sys/types.h>

#include <string>
#include <vector>

#include "engine/spec/run_spec.h"

namespace rondo::cli {

// Benchmarks compare with PyTorch by the scripts of resources/bench, if $RONDO_PYTHON, or else the system's
// Python, has PyTorch.

inline constexpr const char* kNoPython =
    "none: python3-torch is not installed, or RONDO_PYTHON has no PyTorch";

/// The path of that script; empty if this computer has no PyTorch.
std::string pythonPeer(const std::string& file);
/// The number that the script prints; 0 if it fails or `script` is empty.
double pythonFigure(const std::string& script, const std::string& arguments);

// The training runs that are measured, and the same ones in PyTorch: DistributedDataParallel over Gloo
// (resources/bench/ddp_gloo.py), in processes of its own.

inline constexpr std::int64_t kBenchBatch = 32;

struct BenchModel {
    const char* name;
    ModelSpec spec;
    std::int64_t steps;  ///< take about a second on two cores
};
const std::vector<BenchModel>& benchModels();
RunSpec specOf(const BenchModel& model, int workers, std::int64_t steps);

/// The path of ddp_gloo.py; empty if this computer has no PyTorch.
std::string ddpScript();
/// For the report: what was compared with.
std::string ddpWords(const std::string& script);

/// The processes of ddp_gloo.py, which stay alive and idle between measurements.
class DdpPeer {
  public:
    /// Starts nothing if `script` is empty.
    DdpPeer(const std::string& script, int workers);
    ~DdpPeer();
    DdpPeer(const DdpPeer&) = delete;
    DdpPeer& operator=(const DdpPeer&) = delete;

    /// The throughput of all workers together, after some warm-up steps. Returns 0 if there is no peer or it
    /// has failed.
    double samplesPerSecond(const BenchModel& model, std::int64_t steps);

  private:
    pid_t process_ = 0;
    int socket_ = -1;  ///< its standard input and output
};

}  // namespace rondo::cli
