#pragma once

#include <QString>
#include <optional>

#include "engine/model/resolved_run.h"

namespace rondo::ui {

/// The all-reduce that is shown chunk by chunk.
struct ChunkSubject {
    std::optional<Collective> collective;  ///< one that chunkHistory can record; empty if the run has none
    int ranks = 0;
    std::int64_t elements = 0;  ///< of the vector that is summed: the run's largest bucket
    ClusterSpec cluster;
    bool operator==(const ChunkSubject&) const = default;
};

/// The exchange of a run with these settings. The settings must be valid.
ChunkSubject chunkSubjectOf(const ResolvedRun& run);

/// For example "halving-doubling".
QString collectiveName(Collective collective);

}  // namespace rondo::ui
