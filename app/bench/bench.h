#pragma once

#include <boost/json/object.hpp>
#include <chrono>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/format_text.h"
#include "engine/base/functions.h"

namespace rondo::cli {

/// What a benchmark consists of. Each has a source and a namespace of its own.
struct Measurement {
    boost::json::object (*run)();
    std::string (*describe)(const boost::json::value& result);  ///< for the terminal
    /// Replaces `run` in a long benchmark, which passes each line of its table to `printRow` as soon as it is
    /// measured. `describe` then returns only what follows the table.
    boost::json::object (*runByRows)(FunctionRef<void(const std::string&)> printRow) = nullptr;
};
namespace allreduce_bench {
extern const Measurement measurement;
}
namespace allreduce_over_ws_bench {
extern const Measurement measurement;
}
namespace backward_bench {
extern const Measurement measurement;
}
namespace blas_bench {
extern const Measurement measurement;
}
namespace compression_bench {
extern const Measurement measurement;
}
namespace cores_bench {
extern const Measurement measurement;
}
namespace defences_bench {
extern const Measurement measurement;
}
namespace federated_bench {
extern const Measurement measurement;
}
namespace jobs_bench {
extern const Measurement measurement;
}
namespace join_bench {
extern const Measurement measurement;
}
namespace masks_bench {
extern const Measurement measurement;
}
namespace paced_bench {
extern const Measurement measurement;
}
namespace pipeline_bench {
extern const Measurement measurement;
}
namespace serving_bench {
extern const Measurement measurement;
}
namespace stream_bench {
extern const Measurement measurement;
}
namespace watch_bench {
extern const Measurement measurement;
}
namespace trace_bench {
extern const Measurement measurement;
}
namespace training_bench {
extern const Measurement measurement;
}
namespace training_over_processes_bench {
extern const Measurement measurement;
}
namespace updates_bench {
extern const Measurement measurement;
}
namespace viewers_bench {
extern const Measurement measurement;
}
namespace zero_bench {
extern const Measurement measurement;
}

double median(std::vector<double> values);

inline double secondsSince(std::chrono::steady_clock::time_point begin,
                           std::chrono::steady_clock::time_point end = std::chrono::steady_clock::now()) {
    return std::chrono::duration<double>(end - begin).count();
}

/// A number in a benchmark's result.
inline double numberAt(const boost::json::value& result, std::string_view key) {
    return result.at(key).to_number<double>();
}

/// With RONDO_BRIEF_BENCH in the environment a benchmark makes one short round, to test that it works.
bool isBrief();
/// If its value is "smallest", a benchmark also leaves out its larger models and worlds.
bool isSmallest();

}  // namespace rondo::cli
