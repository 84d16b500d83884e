#pragma once

#include <span>
#include <string>

#include "engine/results/metrics.h"
#include "engine/training/checkpoint/weights_file.h"

// Whether a run may drop the model or checkpoint that its output file already holds.

namespace rondo {

bool areFinite(std::span<const float> weights);

/// True for a regular file that is not empty. Replacing anything else loses nothing.
bool holdsWork(const std::string& file);

/// Gives a file a second name, under which it survives being replaced. Returns that name, or nothing if this
/// fails. On a file system without hard links, the file is copied.
std::string keepAs(const std::string& file, const std::string& name);

/// A free name for what `file` holds now: "model-earlier.safetensors".
std::string newNameForEarlier(const std::string& file);
/// Tells the user where the earlier file is. `why` is a clause.
std::string keptSentence(const std::string& file, const std::string& keptAs, const std::string& why);
/// The problem of a file for which keepAs() has failed.
Problem unkeptProblem(const std::string& file);

/// The schema that the data of a run would have had with another seed, which draws another test split. Empty
/// if the files can't be read.
std::optional<DataSchema> schemaWithSeed(const TrainedWith& data, std::int64_t seed);

/// True if a run of `model` on `data` trains the same architecture on the same data as the earlier one did,
/// whatever their seeds.
bool isSameTask(const ModelSpec& earlierModel, const TrainedWith& earlier, const ModelSpec& model,
                const TrainedWith& data);

/// The rule for every file of the same task: it may be dropped only if the new model is known to score within
/// 0.03 of the best score under that name. Returns the reason for keeping the file as a clause, or nothing.
/// `mainScore` only chooses the words.
std::string whyNotAsGood(const std::optional<TestScore>& score, const std::optional<TestScore>& earlierBest,
                         Metric mainScore);

inline constexpr const char* kOtherTaskClause = "this run has another model or other data";
inline constexpr const char* kUnknownScoreClause = "its test score is unknown";

}  // namespace rondo
