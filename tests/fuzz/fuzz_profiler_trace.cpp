#include <cmath>

#include "engine/outside/profiler/assemble_job.h"
#include "engine/outside/profiler/rank_reader.h"
#include "engine/outside/profiler/trace_report.h"
#include "tests/fuzz/targets.h"

namespace fuzz_profiler_trace {

using namespace rondo;
using namespace rondo::fuzz;

/// The input is a trace for each rank, separated by form feeds. If they are accepted, their times are
/// possible.
static void check(Input input) {
    profiler::TracedJob job;
    for (std::string_view rest = textOf(input); !rest.empty();) {
        std::string_view text = rest.substr(0, rest.find('\f'));
        rest.remove_prefix(std::min(rest.size(), text.size() + 1));
        const auto read = [&](std::span<char> buffer) {
            const std::size_t count = text.copy(buffer.data(), std::min<std::size_t>(buffer.size(), 700));
            text.remove_prefix(count);
            return count;
        };
        if (auto traces = profiler::readRanks("trace.json", read, job.names))
            std::ranges::move(traces.value(), std::back_inserter(job.ranks));
    }
    if (job.ranks.empty()) return;
    try {
        profiler::assembleJob(job);
    } catch (const BadInput&) {
        return;
    }
    const profiler::WhatIf change{.noStraggler = true, .bandwidth = 0.5, .speed = 2, .overlap = true};
    const Report report = profiler::measureJob(job, change, false).report;
    for (const TimeSplit& split : report.timeSplit)
        require(split.idle >= 0 && split.compute + split.transfer + split.waiting <= report.seconds + 1e-6);
    require(std::isfinite(report.outside->whatIf.value().stepSeconds));
    const auto replayed = profiler::replayJob(std::move(job), change);
    NullSink sink;
    replayed.run.publish(replayed.report, sink);
}

static std::vector<std::string> seeds() {
    const std::string gpu =
        R"(, "world_size": 2, "pg_config": [{"pg_name": "0", "ranks": [0, 1]}]}, "traceEvents": [
        {"ph": "X", "cat": "user_annotation", "name": "ProfilerStep#1", "tid": 1, "ts": 0, "dur": 90},
        {"ph": "X", "cat": "user_annotation", "name": "Optimizer.step#"S\GD"", "tid": 1, "ts": 1, "dur": 9},
        {"ph": "X", "cat": "cuda_runtime", "name": "cudaLaunchKernel", "tid": 1, "ts": 2, "dur": 1, "args": {"correlation": 1}},
        {"ph": "X", "cat": "cuda_runtime", "name": "cudaStreamSynchronize", "tid": 1, "ts": "12", "dur": 50},
        {"ph": "X", "cat": "kernel", "name": "gemm", "tid": 7, "ts": 5.5, "dur": 30, "args": {"correlation": 1, "x": inf}},
        {"ph": "X", "cat": "kernel", "name": "ncclDevKernel", "tid": 8, "ts": 20, "dur": 40, "args": {"Collective name": "allreduce",
        "In msg nelems": 9, "dtype": "Float", "Process Group Name": "0"}}], "baseTimeNanoseconds": 1700000000000000000})";
    const std::string cpu = R"([{"ph": "X", "name": "aten::mm", "tid": 1, "ts": 1, "dur": 9},
        {"ph": "X", "name": "gloo:all_reduce", "tid": 2, "ts": 5, "dur": 20}])";
    const std::string start = R"({"distributedInfo": {"rank": )";
    return {start + '0' + gpu + '\f' + start + '1' + gpu, cpu + '\f' + cpu};
}

RONDO_FUZZ_TARGET

}  // namespace fuzz_profiler_trace
