// What rondo-bench carries out: the benchmarks that the command line offers (app/command_line/benchmarks.h).
#include <algorithm>
#include <array>
#include <cstdio>
#include <cstdlib>
#include <string_view>

#include "app/bench/bench.h"
#include "app/command_line/benchmarks.h"
#include "app/command_line/program.h"
#include "app/room/fork_server.h"
#include "engine/base/functions.h"
#include "engine/base/result.h"
#include "engine/settings/run_spec_json.h"

namespace rondo::cli {

namespace {

struct NamedMeasurement {
    std::string_view name, over;
    const Measurement* measurement;
};
constexpr std::array kMeasurements{
    NamedMeasurement{"allreduce", "", &allreduce_bench::measurement},
    NamedMeasurement{"allreduce", "ws", &allreduce_over_ws_bench::measurement},
    NamedMeasurement{"backward", "", &backward_bench::measurement},
    NamedMeasurement{"blas", "", &blas_bench::measurement},
    NamedMeasurement{"compression", "", &compression_bench::measurement},
    NamedMeasurement{"cores", "", &cores_bench::measurement},
    NamedMeasurement{"robust-aggregation", "", &defences_bench::measurement},
    NamedMeasurement{"federated", "", &federated_bench::measurement},
    NamedMeasurement{"jobs", "", &jobs_bench::measurement},
    NamedMeasurement{"join", "", &join_bench::measurement},
    NamedMeasurement{"secure-aggregation", "", &masks_bench::measurement},
    NamedMeasurement{"paced", "", &paced_bench::measurement},
    NamedMeasurement{"pipeline", "", &pipeline_bench::measurement},
    NamedMeasurement{"serving", "", &serving_bench::measurement},
    NamedMeasurement{"stream", "", &stream_bench::measurement},
    NamedMeasurement{"trace", "", &trace_bench::measurement},
    NamedMeasurement{"watch", "", &watch_bench::measurement},
    NamedMeasurement{"training", "", &training_bench::measurement},
    NamedMeasurement{"training", "processes", &training_over_processes_bench::measurement},
    NamedMeasurement{"updates", "", &updates_bench::measurement},
    NamedMeasurement{"viewers", "", &viewers_bench::measurement},
    NamedMeasurement{"zero", "", &zero_bench::measurement},
};

/// Its place in kMeasurements, or −1. No address, which isn't constant where UBSan checks it.
constexpr int find(std::string_view name, std::string_view over) {
    for (std::size_t i = 0; i < kMeasurements.size(); ++i)
        if (kMeasurements[i].name == name && kMeasurements[i].over == over) return static_cast<int>(i);
    return -1;
}
static_assert(std::all_of(kBenchmarks.begin(), kBenchmarks.end(), [](const Benchmark& benchmark) {
    if (benchmark.name == kGpuBenchmark) return true;
    return find(benchmark.name, "") >= 0 && (!benchmark.over || find(benchmark.name, benchmark.over) >= 0);
}));

int measure(const BenchOptions& options) {
    const Measurement& measurement =
        *kMeasurements[static_cast<std::size_t>(find(options.name, options.over))].measurement;
    const auto printRow = [&](const std::string& row) {
        std::FILE* const stream = options.json ? stderr : stdout;
        std::fprintf(stream, "%s\n", row.c_str());
        std::fflush(stream);
    };
    const boost::json::object result = measurement.run ? measurement.run() : measurement.runByRows(printRow);
    print((options.json ? prettyPrint(result) : measurement.describe(result)) + "\n");
    return kDone;
}

}  // namespace

double median(std::vector<double> values) {
    std::sort(values.begin(), values.end());
    const std::size_t n = values.size();
    return n % 2 ? values[n / 2] : (values[n / 2 - 1] + values[n / 2]) / 2;
}

bool isBrief() {
    return std::getenv("RONDO_BRIEF_BENCH") != nullptr;
}

bool isSmallest() {
    const char* const size = std::getenv("RONDO_BRIEF_BENCH");
    return size && std::string_view(size) == "smallest";
}

int carryOut(const Command& command) {
    return std::visit(
        Overloaded{
            [](const BenchOptions& options) {
                if (options.name == kGpuBenchmark)
                    throw BadInput(Problem{"rondo-bench", "use rondo-cli for this benchmark"});
                return measure(options);
            },
            [](const ForkServerOptions&) { return runForkServer(), kDone; },
            [](const auto&) -> int {
                throw BadInput(
                    Problem{"rondo-bench", "this is an internal program; use rondo-cli for this command"});
            },
        },
        command);
}

}  // namespace rondo::cli
