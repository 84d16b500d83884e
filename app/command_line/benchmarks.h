#pragma once

#include <array>
#include <string_view>

namespace rondo::cli {

/// A benchmark as the command line offers it. Its measurements are in app/bench/commands.cpp.
struct Benchmark {
    const char* name;
    const char* help;
    const char* over = nullptr;  ///< the value that --transport accepts
    const char* alias = nullptr;
};

/// It is a script that rondo-cli starts, because rondo-bench has the wrong LibTorch for it.
inline constexpr std::string_view kGpuBenchmark = "gpu";

inline constexpr std::array kBenchmarks{
    Benchmark{"blas", "Single-threaded matrix multiplication, to check that an optimised BLAS is in use"},
    Benchmark{"allreduce",
              "All-reduce on 2 and 4 ranks: between threads against memcpy (1 kB to 100 MB), or over "
              "WebSockets against Gloo (4 kB to 64 MB)",
              "ws", "all-reduce"},
    Benchmark{"stream", "One-way WebSocket bandwidth on loopback, against plain TCP"},
    Benchmark{"backward", "The split backward pass of zero-bubble schedules, against a fused one"},
    Benchmark{"compression",
              "The time of encoding and decoding gradients on 2 threads, against its simulation"},
    Benchmark{"cores", "Simulated runs on two cores, against the same runs on one"},
    Benchmark{"robust-aggregation",
              "The cost of each Byzantine-robust aggregation rule for 100 clients, relative to a round",
              nullptr, "defences"},
    Benchmark{"secure-aggregation", "The overhead of secure aggregation in a round of 100 clients", nullptr,
              "masks"},
    Benchmark{"federated",
              "FedAvg rounds against plain LibTorch and PyTorch loops, and the memory for 10,000 clients"},
    Benchmark{"gpu",
              "Single workers, simulated workers and FedAvg on a GPU, against eager PyTorch on that GPU"},
    Benchmark{"jobs", "Simulating 100,000 plain jobs on 1,024 devices with each policy, against 10,000 jobs"},
    Benchmark{"join", "Start-up time of 40 local workers, against 40 processes that only load LibTorch"},
    Benchmark{"paced", "The steps of 4 paced and shaped worker processes, against their simulation"},
    Benchmark{"pipeline", "1F1B on 2 worker processes, against PyTorch's own pipeline"},
    Benchmark{"serving", "Inference throughput at full load, against plain LibTorch loops"},
    Benchmark{"trace",
              "Reading a profiler trace, against Python's json.load, and the memory for a trace of 2 GB"},
    Benchmark{"viewers", "Step time with 200 viewers, against step time with none"},
    Benchmark{"training",
              "Data-parallel training throughput, against PyTorch DDP and (on threads) independent workers",
              "processes"},
    Benchmark{"updates",
              "The rate at which a server aggregates 8 clients' updates over WebSockets, against plain TCP"},
    Benchmark{"watch", "The CPU time of a DDP step of 50 ms under rondo_watch.py, against an unwatched step"},
    Benchmark{"zero",
              "Resident memory of 4 worker processes at ZeRO stages 0 to 3, against the memory ledger"},
};

}  // namespace rondo::cli
