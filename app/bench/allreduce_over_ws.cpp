#include <algorithm>
#include <array>
#include <chrono>
#include <cstdio>
#include <exception>
#include <functional>
#include <memory>
#include <mutex>
#include <stdexcept>

#include "app/bench/bench.h"
#include "app/bench/loopback.h"
#include "engine/base/clock.h"
#include "engine/base/platform/cores.h"
#include "engine/comm/collectives/collectives.h"
#include "engine/comm/gloo/gloo_network.h"

namespace rondo::cli::allreduce_over_ws_bench {

namespace {

using Clock = std::chrono::steady_clock;

const int kRounds = isBrief() ? 1 : 9;
/// All-reduces before each round that aren't timed: TCP sends slowly after a pause, and caches are cold.
constexpr int kWarmUps = 5;
constexpr std::array<std::int64_t, 6> kBytes{4'000, 64'000, 1'000'000, 4'000'000, 16'000'000, 64'000'000};

struct Way {
    const char* name;
    void (*sum)(Communicator& comm, Values values);
};
constexpr std::array kWays{
    Way{"ring", [](Communicator& comm, Values v) { ringAllReduce(comm, v); }},
    Way{"halving_doubling", [](Communicator& comm, Values v) { halvingDoublingAllReduce(comm, v); }},
};
void glooSum(Communicator& comm, Values values) {
    if (!comm.sumOverAll(values, kNone)) throw std::logic_error("Gloo has no all-reduce");
}

/// So many that a round takes some 100 ms, beside which the start of its threads is short.
int repetitionsOf(std::int64_t bytes) {
    return static_cast<int>(std::clamp<std::int64_t>(80'000'000 / bytes, 1, 300));
}

/// All ranks of a world over one kind of network.
class World {
  public:
    World(int ranks, const std::function<std::unique_ptr<RankNetwork>(int)>& connect)
        : networks_(static_cast<std::size_t>(ranks)) {
        onEveryRank(ranks, [&](int rank) { networks_[static_cast<std::size_t>(rank)] = connect(rank); });
    }
    /// Throws if the all-reduce computes a wrong sum.
    void check(void (*sum)(Communicator&, Values), std::int64_t bytes) {
        const int n = static_cast<int>(networks_.size());
        onEveryRank(n, [&](int rank) {
            std::vector<float> values(static_cast<std::size_t>(bytes) / sizeof(float),
                                      static_cast<float>(rank + 1));
            sum(comm(rank), values);
            const auto expected = static_cast<float>(n * (n + 1) / 2);
            if (std::any_of(values.begin(), values.end(), [&](float value) { return value != expected; }))
                throw std::logic_error("the all-reduce computes a wrong sum");
        });
    }
    /// Seconds for one all-reduce, from the start of the first rank to the end of the last.
    double round(void (*sum)(Communicator&, Values), std::vector<std::vector<float>>& values,
                 int repetitions) {
        const int n = static_cast<int>(networks_.size());
        std::vector<Clock::time_point> began(networks_.size()), ended(networks_.size());
        onEveryRank(n, [&](int rank) {
            const auto index = static_cast<std::size_t>(rank);
            for (int i = 0; i < kWarmUps; ++i) sum(comm(rank), values[index]);
            barrier(comm(rank));
            began[index] = Clock::now();
            for (int i = 0; i < repetitions; ++i) sum(comm(rank), values[index]);
            ended[index] = Clock::now();
        });
        return secondsSince(*std::min_element(began.begin(), began.end()),
                            *std::max_element(ended.begin(), ended.end())) /
               repetitions;
    }

  private:
    Communicator& comm(int rank) {
        return networks_[static_cast<std::size_t>(rank)]->communicator(Lane::Compute);
    }
    std::vector<std::unique_ptr<RankNetwork>> networks_;
};

}  // namespace

static boost::json::object run() {
    requireGloo();
    boost::json::array results;
    for (const int ranks : {2, 4}) {
        LoopbackWorld loopback(ranks);
        World ws(ranks, [&](int rank) { return loopback.connect(rank); });
        const GlooStore store;
        World gloo(ranks, [&](int rank) {
            return makeGlooNetwork({.storePort = store.port(), .rank = Rank{rank}, .worldSize = ranks},
                                   steadyNow);
        });
        for (const std::int64_t bytes : kBytes) {
            if (isBrief() && bytes > kBytes.front()) break;
            std::fprintf(stderr, "%d ranks, %lld bytes …\n", ranks, static_cast<long long>(bytes));
            for (const Way& way : kWays) ws.check(way.sum, bytes);
            gloo.check(glooSum, bytes);
            std::vector<std::vector<float>> values(
                static_cast<std::size_t>(ranks),
                std::vector<float>(static_cast<std::size_t>(bytes) / sizeof(float)));
            const int repetitions = repetitionsOf(bytes);
            std::array<std::vector<double>, kWays.size()> own;
            std::vector<double> glooSeconds;
            for (int round = 0; round < kRounds;
                 ++round) {  // in turns, so that other load on the computer slows both
                glooSeconds.push_back(gloo.round(glooSum, values, repetitions));
                for (std::size_t i = 0; i < kWays.size(); ++i)
                    own[i].push_back(ws.round(kWays[i].sum, values, repetitions));
            }
            const double share = 2.0 * (ranks - 1) / ranks * static_cast<double>(bytes) / 1e9;
            const double gloosBest = median(glooSeconds);
            for (std::size_t i = 0; i < kWays.size(); ++i) {
                const double seconds = median(own[i]);
                results.push_back(boost::json::object{{"collective", kWays[i].name},
                                                      {"ranks", ranks},
                                                      {"bytes", bytes},
                                                      {"latency_us", seconds * 1e6},
                                                      {"gloo_latency_us", gloosBest * 1e6},
                                                      {"bus_gb_per_s", share / seconds},
                                                      {"gloo_bus_gb_per_s", share / gloosBest},
                                                      {"latency_to_gloo", seconds / gloosBest},
                                                      {"bandwidth_to_gloo", gloosBest / seconds}});
            }
        }
    }
    return {{"over", "ws"},
            {"cores", platform::usableCores()},
            {"rounds", kRounds},
            {"results", std::move(results)}};
}

static std::string describe(const boost::json::value& r) {
    std::string text =
        "ranks       bytes  collective             ws µs     Gloo µs    ws GB/s  Gloo GB/s  vs Gloo\n";
    for (const auto& o : r.at("results").as_array())
        text +=
            formatText("{:5.0f} {:11.0f}  {:<16} {:11.1f} {:11.1f} {:10.3f} {:10.3f} {:7.2f}×\n",
                       numberAt(o, "ranks"), numberAt(o, "bytes"), o.at("collective").as_string().c_str(),
                       numberAt(o, "latency_us"), numberAt(o, "gloo_latency_us"), numberAt(o, "bus_gb_per_s"),
                       numberAt(o, "gloo_bus_gb_per_s"), numberAt(o, "bandwidth_to_gloo"));
    return text + formatText(
                      "Medians of {} trials, alternating with Gloo's all-reduce. Ranks are threads connected "
                      "over loopback.\nGB/s is the bus bandwidth, 2(N−1)/N × bytes / time.",
                      kRounds);
}

const Measurement measurement{run, describe};

}  // namespace rondo::cli::allreduce_over_ws_bench
