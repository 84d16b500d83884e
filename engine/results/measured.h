#pragma once

#include <optional>
#include <span>
#include <vector>

#include "engine/results/rank_figures.h"
#include "engine/results/report.h"

namespace rondo {

/// The figures of each rank: workers first, then servers. Empty for a rank that was never started.
using FiguresOfRanks = std::vector<std::optional<RankFigures>>;

/// Seconds from the beginning of the first step on any worker to the end of the last.
double secondsOfSteps(const FiguresOfRanks& workers);

/// Adds the figures of all ranks to the report, also of a failed run: traffic, phases, time split, staleness,
/// compression, stages and faults. The first `workers` ranks train, the others are servers. If ranks joined
/// or left during the run, call it once for each set of ranks.
void measureInto(Report& report, const FiguresOfRanks& ranks, int workers);

/// Checksum and norms of the final weights, against those at the start.
void measureWeights(Report& report, std::span<const float> weights, std::span<const float> initial);

/// Combines the figures of a run whose workers joined or left: each set of ranks is a "world". The result is
/// ordered by the workers' numbers, and the servers follow them.
class WorldsMeasured {
  public:
    explicit WorldsMeasured(int servers) : servers_(static_cast<std::size_t>(servers)) {}
    /// Adds a world that has ended: its workers first, then its servers. `numbers` are those of
    /// WorkersPlaced; without them, each worker's number is its rank.
    void add(FiguresOfRanks ranks, std::vector<std::int32_t> numbers = {});

    FiguresOfRanks together() const;
    int workers() const { return workers_; }  ///< that have taken part

  private:
    const std::size_t servers_;
    int workers_ = 0;
    std::vector<std::pair<FiguresOfRanks, std::vector<std::int32_t>>> worlds_;
};

}  // namespace rondo
