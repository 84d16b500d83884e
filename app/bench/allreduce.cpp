#include <algorithm>
#include <array>
#include <chrono>
#include <cstdio>
#include <cstring>
#include <stdexcept>

#include "app/bench/bench.h"
#include "engine/base/platform/cores.h"
#include "engine/comm/collectives/collectives.h"
#include "engine/comm/local/local_runtime.h"

namespace rondo::cli::allreduce_bench {

namespace {

using Clock = std::chrono::steady_clock;

const int kRounds = isBrief() ? 1 : 7;
constexpr int kGroup = 2;
constexpr std::array<std::int64_t, 6> kBytes{1'000, 16'000, 256'000, 4'000'000, 32'000'000, 100'000'000};

struct Way {
    const char* name;
    void (*sum)(Communicator& comm, Values values);
    bool grouped = false;
};
constexpr std::array kWays{
    Way{"ring", [](Communicator& comm, Values v) { ringAllReduce(comm, v); }},
    Way{"naive", [](Communicator& comm, Values v) { naiveAllReduce(comm, v); }},
    Way{"tree", [](Communicator& comm, Values v) { treeAllReduce(comm, v); }},
    Way{"halving_doubling", [](Communicator& comm, Values v) { halvingDoublingAllReduce(comm, v); }},
    Way{"hierarchical", [](Communicator& comm, Values v) { hierarchicalAllReduce(comm, v, kGroup); }, true},
};

/// How many all-reduces are timed together: so many that the clock and the barrier hardly count.
int repetitionsOf(std::int64_t bytes) {
    return static_cast<int>(std::clamp<std::int64_t>(16'000'000 / bytes, 1, 500));
}

/// Seconds for one plain copy, on this thread.
double copySeconds(const std::vector<float>& from, std::vector<float>& to, int repetitions) {
    const auto begin = Clock::now();
    for (int i = 0; i < repetitions; ++i) {
        std::memcpy(to.data(), from.data(), from.size() * sizeof(float));
        asm volatile(""
                     :
                     : "r"(to.data())
                     : "memory");  // keeps the compiler from removing all copies but the last
    }
    return secondsSince(begin) / repetitions;
}

/// Throws if the collective computes a wrong sum.
void check(const Way& way, Communicator& comm, std::vector<float>& values) {
    const int n = comm.worldSize();
    std::fill(values.begin(), values.end(), static_cast<float>(comm.rank().value + 1));
    way.sum(comm, values);
    const auto expected = static_cast<float>(n * (n + 1) / 2);
    if (std::any_of(values.begin(), values.end(), [&](float value) { return value != expected; }))
        throw std::logic_error(std::string(way.name) + " computes a wrong sum");
    std::fill(values.begin(), values.end(), 0.0f);  // other values would grow with every sum
}

struct Measured {
    double seconds = 0, least = 0, copySeconds = 0;
};

Measured measure(const Way& way, int ranks, std::int64_t bytes) {
    const int repetitions = repetitionsOf(bytes);
    RunControl control(ranks, false);
    const auto runtime = makeLocalRuntime(ranks, control);
    std::vector<Clock::time_point> ended(static_cast<std::size_t>(ranks));
    std::vector<double> rounds, copies;
    runtime->run([&](Rank rank) {
        Communicator& comm = runtime->communicator(rank, Lane::Compute);
        std::vector<float> values(static_cast<std::size_t>(bytes) / sizeof(float));
        std::vector<float> other(rank.value == 0 ? values.size() : 0);
        check(way, comm, values);
        for (int round = 0; round < kRounds; ++round) {
            // The copy is timed between the rounds, on the same thread, while the other ranks wait.
            if (rank.value == 0) copies.push_back(copySeconds(values, other, repetitions));
            barrier(comm);
            const auto begin = Clock::now();
            for (int i = 0; i < repetitions; ++i) way.sum(comm, values);
            ended[rank.index()] = Clock::now();
            barrier(comm);
            if (rank.value == 0)
                rounds.push_back(secondsSince(begin, *std::max_element(ended.begin(), ended.end())) /
                                 repetitions);
            barrier(comm);  // no rank may write `ended` again before rank 0 has read it
        }
    });
    return {median(rounds), *std::min_element(rounds.begin(), rounds.end()), median(copies)};
}

}  // namespace

static boost::json::object run() {
    boost::json::array results;
    for (const int ranks : {2, 4})
        for (const std::int64_t bytes : kBytes) {
            if (isBrief() && bytes > 1'000'000) continue;
            std::fprintf(stderr, "%d ranks, %lld bytes …\n", ranks, static_cast<long long>(bytes));
            for (const Way& way : kWays) {
                if (way.grouped && ranks <= kGroup) continue;
                const Measured measured = measure(way, ranks, bytes);
                const double size = static_cast<double>(bytes) / 1e9;
                const double bus = 2.0 * (ranks - 1) / ranks * size / measured.seconds;
                const double copy = size / measured.copySeconds;
                results.push_back(boost::json::object{{"collective", way.name},
                                                      {"ranks", ranks},
                                                      {"bytes", bytes},
                                                      {"latency_us", measured.seconds * 1e6},
                                                      {"least_latency_us", measured.least * 1e6},
                                                      {"bus_gb_per_s", bus},
                                                      {"memcpy_gb_per_s", copy},
                                                      {"ratio_to_memcpy", bus / copy}});
            }
        }
    return {{"cores", platform::usableCores()},
            {"rounds", kRounds},
            {"group_size", kGroup},
            {"results", std::move(results)}};
}

static std::string describe(const boost::json::value& r) {
    std::string text =
        "ranks       bytes  collective         median µs      min µs   bus GB/s   memcpy GB/s   ratio\n";
    for (const auto& o : r.at("results").as_array())
        text += formatText("{:5.0f} {:11.0f}  {:<16} {:11.1f} {:11.1f} {:10.3f} {:13.2f} {:7.3f}\n",
                           numberAt(o, "ranks"), numberAt(o, "bytes"), o.at("collective").as_string().c_str(),
                           numberAt(o, "latency_us"), numberAt(o, "least_latency_us"),
                           numberAt(o, "bus_gb_per_s"), numberAt(o, "memcpy_gb_per_s"),
                           numberAt(o, "ratio_to_memcpy"));
    return text + formatText(
                      "Each row has {} trials. Bus bandwidth is 2(N−1)/N × bytes / time.\nThe baseline is a "
                      "single-threaded memcpy of the same size, timed between trials.",
                      kRounds);
}

const Measurement measurement{run, describe};

}  // namespace rondo::cli::allreduce_bench
