#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "engine/base/result.h"
#include "engine/data/schema.h"
#include "engine/results/measured.h"
#include "engine/results/report.h"
#include "engine/spec/run_spec.h"
#include "engine/training/checkpoint/rank_states.h"
#include "engine/training/checkpoint/replay_point.h"

namespace rondo {

/// What the ranks of one world have measured.
struct WorldFigures {
    int workers = 0;  ///< the first ranks; the others are servers
    FiguresOfRanks ranks;
    std::vector<std::int32_t> numbers = {};  ///< as in WorldsMeasured::add()
    std::vector<std::string> sites = {};     ///< as siteNamesOfWorkers() gives them
};

/// What a resumed run needs from before the checkpoint for its report.
struct RunProgress {
    std::vector<HistoryEntry> history;
    std::int64_t payloadBytes = 0;        ///< of all ranks, as the history counts them
    std::int64_t samples = 0;             ///< trained
    double seconds = 0, wallSeconds = 0;  ///< as in the report
    double bubbleSum = 0;                 ///< bubble fractions over the steps
    std::int64_t bubbleSteps = 0;
    std::vector<WorldFigures> worlds;     ///< in order
    std::string epsilonVoidBecause = {};  ///< see privacy_guarantee.h
    /// The numbers of the workers that have the checkpoint's states; empty if each is its rank.
    std::vector<std::int32_t> numbers = {};
};

/// The state of a run between two steps, complete enough to continue with the same results. If steps overlap
/// (overlapsSteps), `states` is where the run restarts with nothing in flight, and only `replay` continues it
/// exactly. `stepsDone` is then the step of the furthest worker.
struct Checkpoint {
    RunSpec spec;
    std::int64_t stepsDone = 0;
    DataPlace place;
    RankStates states;
    RunProgress progress;
    /// Of the whole model, with which the run began; empty: drawn from the seed.
    std::vector<float> initialWeights;
    /// The data was read by readAsFirstEdition() (stored/earlier_readings.h). All other files have the entry
    /// "data_edition".
    bool dataAsFirstEdition = false;
    std::optional<DataSchema> schema = {};  ///< of the data; a file may lack it
    std::optional<SampleShape> input = {};  ///< likewise; it lets the model be used without its data
    std::optional<ReplayPoint> replay = {};
    /// The model that the run ended with, if it trained on after `states`.
    std::vector<float> finalWeights = {};
    /// Of a simulated SSP run, whose `states` were taken after all workers had reached `stepsDone`: the
    /// moment when the first one did, with its `replay`. It has only the members up to `progress` besides.
    std::shared_ptr<const Checkpoint> moment = {};
    std::string libTorch = {};  ///< the version that wrote it; only other programs read it back
    // Set by reading it.
    bool isOfThisVersion = true;
    std::string notice = {};  ///< about what is simulated differently today
};

// A checkpoint is one file, since two can't be replaced at once: a .safetensors file that any reader of the
// format opens:
//
//   8 bytes            length of the header, little-endian
//   header             JSON: each tensor's type, shape and bytes; in "__metadata__" the entries "format":
//                      "rondo checkpoint", "version": "1", and "checkpoint": all that isn't floats, as JSON
//                      in a text (real numbers as texts too: Boost.JSON reads one in seven an ulp wrong)
//   float32 tensors    "all/NAME" where all workers have the same values, "R/NAME" of rank R, and "initial":
//                      the weights that the run began with, unless they are drawn from the seed
//   "sha256"           32 bytes, the last of the file: SHA-256 of every byte before them
//
// Version "2" is written if steps overlap. It adds the entry
// "replay" to the JSON, and the tensors "replay/R/NAME" of worker R and "final".
//
// Version "3" is version "1" with a `moment`, which is stored like a checkpoint of version "2" in the entry
// "moment" of the JSON and in the tensors "moment/…".
//
// Memory to write: the header. To read: twice the file.

/// Further entries of "__metadata__", which resuming does not need. Their names begin with "rondo_".
using CheckpointMetadata = std::map<std::string, std::string>;

/// Replaces the file whole or not at all (atomic_file.h); empty when it worked.
Problems writeCheckpoint(const std::string& file, const Checkpoint& checkpoint,
                         const CheckpointMetadata& metadata = {});
/// Writes the file again, with these further entries instead of its own.
Problems replaceCheckpointMetadata(const std::string& file, const CheckpointMetadata& metadata);
/// The checksum at the file's end in hexadecimal, without verifying it; empty if it can't be read.
std::string checksumOfCheckpoint(const std::string& file);
std::vector<std::byte> encodeCheckpoint(const Checkpoint& checkpoint);

/// Problems name the file, the byte if known, and the reason. Lengths are checked before memory is allocated,
/// and figures for overflow in a report. Whether a state fits the model is checked when it is restored. NaN
/// is a valid float.
Result<Checkpoint> readCheckpoint(const std::string& file);
/// Reads only the header, so it is quick but does not verify the checksum.
Result<Checkpoint> readCheckpointHeader(const std::string& file);
Result<Checkpoint> decodeCheckpoint(std::span<const std::byte> bytes);

}  // namespace rondo
