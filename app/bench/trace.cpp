#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "app/bench/bench.h"
#include "app/bench/python_peer.h"
#include "engine/base/platform/resident_memory.h"
#include "engine/base/resources.h"
#include "engine/base/scope_exit.h"
#include "engine/outside/profiler/trace_files.h"
#include "engine/outside/profiler/trace_report.h"

namespace rondo::cli::trace_bench {

namespace {

/// In Kineto's layout.
std::string event(const char* category, const std::string& name, int thread, double begin, double length,
                  const std::string& arguments) {
    return formatText(
        "\n  {{\n    \"ph\": \"X\", \"cat\": \"{}\", \"name\": \"{}\", \"pid\": 4321, \"tid\": {},\n"
        "    \"ts\": {:.3f}, \"dur\": {:.3f},\n    \"args\": {{\n      {}\n    }}\n  }},",
        category, name, thread, begin, length, arguments);
}

/// Two nested operators, their launch and its kernel. Every 100th kernel is an all-reduce, and 1,000 make a
/// step.
std::string eventsOfKernel(int index) {
    const double at = 4e12 + 50.0 * index;
    const std::string ids = formatText(R"("External id": {}, "correlation": {})", index, index);
    const std::string shapes = formatText(
        R"("Sequence number": {}, "Input type": ["float", "float"], "Input Dims": [[64, 512], [512, 512]])",
        index);
    const std::string kernel = index % 100 == 99 ? "ncclDevKernel_AllReduce_Sum_f32_RING_LL"
                                                 : formatText("ampere_sgemm_128x{}_nn", index % 100);
    return (index % 1000 == 0
                ? event("user_annotation", formatText("ProfilerStep#{}", index / 1000), 1, at, 50'000, ids)
                : "") +
           event("cpu_op", "aten::matmul", 1, at + 1, 30, shapes) +
           event("cpu_op", "aten::mm", 1, at + 2, 25, shapes) +
           event("cuda_runtime", "cudaLaunchKernel", 1, at + 5, 8, ids) +
           event(
               "kernel", kernel, 7, at + 500, 45,
               ids +
                   R"(, "queued": 0, "device": 0, "context": 1, "stream": 7, "registers per thread": 57, "shared memory": 16384, )"
                   R"("blocks per SM": 1.185185, "warps per SM": 9.481482, "grid": [16, 2, 4], "block": [256, 1, 1])");
}

void writeTrace(const std::string& file, double bytes) {
    std::ofstream out(file);
    out << R"({"distributedInfo": {"rank": 0, "world_size": 2}, "traceEvents": [)";
    for (int index = 0; bytes > 0 && out; ++index) {
        const std::string events = eventsOfKernel(index);
        bytes -= static_cast<double>(events.size());
        out << events;
    }
    if (!(out << R"({"ph": "i"}]})" << std::flush))
        throw std::runtime_error("cannot write " + file + "; set TMPDIR to a folder with 2 GB of free space");
}

}  // namespace

static boost::json::object run() {
    const double smallBytes = isBrief() ? 1e6 : 2e8, largeBytes = 10 * smallBytes;
    std::string file = std::filesystem::temp_directory_path() / "rondo-trace-XXXXXX";
    ::close(::mkstemp(file.data()));
    const ScopeExit removeFile([&] { ::unlink(file.c_str()); });

    writeTrace(file, smallBytes);
    std::vector<double> own, python;
    for (int round = 0; round < (isBrief() ? 1 : 3); ++round) {
        const auto begin = std::chrono::steady_clock::now();
        profiler::readJob({file});
        own.push_back(secondsSince(begin));
        python.push_back(pythonFigure(resourcesFolder() + "/bench/json_load.py", "'" + file + "'"));
    }

    writeTrace(file, largeBytes);
    platform::resetResidentPeak();
    const auto begin = std::chrono::steady_clock::now();
    const profiler::TracedJob job = profiler::readJob({file});
    const auto [record, report] = profiler::measureJob(job, std::nullopt, true);
    NullSink sink;
    record.publish(report, sink);
    return {{"bytes", smallBytes},
            {"seconds", median(own)},
            {"python_seconds", median(python)},
            {"ratio", median(python) / median(own)},
            {"large_bytes", largeBytes},
            {"large_seconds", secondsSince(begin)},
            {"large_peak_bytes", platform::peakResidentBytes().value_or(0)}};
}

static std::string describe(const boost::json::value& r) {
    return formatText("Reading a trace of {:.0f} MB takes {:.3f} s", numberAt(r, "bytes") / 1e6,
                      numberAt(r, "seconds")) +
           (numberAt(r, "ratio") > 0
                ? formatText(", which is {:.1f}× as fast as Python's json.load.\n", numberAt(r, "ratio"))
                : ". Python is not installed.\n") +
           formatText(
               "Reading and analysing {:.0f} MB takes {:.1f} s, and this process peaks at {:.0f} MB, "
               "including LibTorch.",
               numberAt(r, "large_bytes") / 1e6, numberAt(r, "large_seconds"),
               numberAt(r, "large_peak_bytes") / 1e6);
}

const Measurement measurement{run, describe};

}  // namespace rondo::cli::trace_bench
