// The views of a run's network.
//
// `topology` draws one run, or two side by side, with any strategy. Before a run it shows only the settings.
// Afterwards it adds the bytes per step on the links and the server, and how each worker spent its time.
//     note rank 3: …          a worker, stage or client; `rank 0-2` is a range
//     note server: …          all servers, or the dispatcher of a serving run; `server 1` is one shard
//     note link 0 1: …        either end may be `server`; `link server` is a parameter server's own link
//
//     at: 0.25                the moment to show, in seconds of the run, instead of a summary
//
// `map` is the same with the machines in their sites, and `derivation` has the arithmetic of a step's time.
//
// `chunks` draws one all-reduce of 2 to 16 workers, with a row of chunks for each worker.
//     until: reduce-scatter   stops after a phase, or after a number of rounds; the default is `end`
//     note round 2: …         counted from 1 over both phases
//     note phase all-gather: …    `reduce-scatter` or `all-gather`; in a tree, `reduce` or `broadcast`
//     note worker 1: …        its row; `chunk 2` is a column, and `cell 1 2` is chunk 2 of worker 1
#include <cmath>

#include "engine/base/typed_input.h"
#include "engine/lessons/view_kinds.h"
#include "engine/lessons/views/network_targets.h"

namespace rondo {

namespace {

std::string whyNoChunks(const RunSpec& spec) {
    const std::optional<Collective> collective = traitsOf(spec).collective;
    if (!collective || !std::holds_alternative<NoCompression>(spec.compression))
        return "it does not all-reduce uncompressed gradients";
    if (collective == Collective::Auto || collective == Collective::SendFirst)
        return "choose the collective ring, naive, tree, halving-doubling or hierarchical";
    if (spec.workers < 2 || spec.workers > kMostChunkRanks)
        return "the view needs 2 to " + std::to_string(kMostChunkRanks) + " workers";
    const std::int64_t group = spec.cluster.groups.size;
    if (collective == Collective::Hierarchical && (group <= 0 || spec.workers % group != 0))
        return "its groups must all have the same size";
    return {};
}

/// Only the rounds and chunks are of interest here, not their sizes.
ChunkHistory roundsOfAllReduce(const RunSpec& spec) {
    return chunkHistory(*traitsOf(spec).collective, spec.workers, static_cast<int>(spec.workers),
                        spec.cluster);
}

std::string whyChunksEmpty(const LessonView& view, const ResolvedRun& run) {
    if (std::string why = whyNoChunks(run.spec()); !why.empty()) return why;
    const ChunkHistory history = roundsOfAllReduce(run.spec());
    if (roundsShown(view, history)) return {};
    return "`until` must be a phase of the all-reduce, or a round from 0 to " +
           std::to_string(history.rounds.size());
}

std::string whyNoChunkTarget(const LessonView& view, const LessonNote& note, const ResolvedRun& run) {
    if (std::string why = whyChunksEmpty(view, run); !why.empty()) return why;
    const ChunkHistory history = roundsOfAllReduce(run.spec());
    const ChunkTarget target = chunkTargetOf(note, history);
    if (target.rounds > 0 && target.firstRound >= *roundsShown(view, history))
        return "`until` stops the view before that round";
    return target.problem;
}

std::string whyNoTopologyTarget(const LessonView&, const LessonNote& note, const ResolvedRun& run) {
    return topologyTargetOf(note, run.spec()).problem;
}

std::string whyNoTopology(const LessonView& view, const ResolvedRun&) {
    return view.option("at").empty() || momentOf(view) ? "" : "at: needs a number of seconds";
}

std::string whyNoMap(const LessonView& view, const ResolvedRun& run) {
    return hasMap(run.spec()) ? whyNoTopology(view, run) : "serving runs and large models have no map";
}

std::string whyNoDerivation(const LessonView&, const ResolvedRun& run) {
    return traitsOf(run.spec()).trains ? "" : "a serving run has no training step";
}

}  // namespace

bool hasMap(const RunSpec& spec) {
    const AlgorithmTraits traits = traitsOf(spec);
    return traits.trains && !traits.outside && !traits.represented;
}

std::optional<double> momentOf(const LessonView& view) {
    const double seconds = typedNumber(view.option("at"), false).value();
    return std::isfinite(seconds) && seconds >= 0 ? std::optional(seconds) : std::nullopt;
}

std::vector<ViewKind> networkKinds() {
    return {{.name = "topology",
             .previews = true,
             .keys = {{.name = "at"}},
             .targets = {"rank", "server", "link"},
             .whyEmpty = whyNoTopology,
             .whyNoTarget = whyNoTopologyTarget},
            {.name = "map", .previews = true, .keys = {{.name = "at"}}, .whyEmpty = whyNoMap},
            {.name = "derivation", .previews = true, .whyEmpty = whyNoDerivation},
            {.name = "chunks",
             .maxRuns = 1,
             .previews = true,
             .keys = {{.name = "until"}},
             .targets = {"round", "phase", "worker", "chunk", "cell"},
             .whyEmpty = whyChunksEmpty,
             .whyNoTarget = whyNoChunkTarget}};
}

}  // namespace rondo
