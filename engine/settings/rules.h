#pragma once

#include <string>
#include <type_traits>
#include <utility>

#include "engine/base/plain_number.h"
#include "engine/base/result.h"
#include "engine/model/resolved_run.h"

namespace rondo {

// The parts of validate (validate.h), one for each subject.

/// Collects a problem for each rule that does not hold.
class RuleCheck {
  public:
    /// The message is the concatenation of `what`: texts, numbers, and choices or kinds by their names.
    template <class... Part>
    void require(bool holds, std::string where, const Part&... what) {
        if (!holds) problems.push_back({std::move(where), (textOfPart(what) + ...)});
    }
    /// Requires the capability that `has` tests, and otherwise lists the algorithms that declare it.
    bool requireSupport(const RunSpec& spec, bool (*has)(const AlgorithmTraits&), std::string where,
                        std::string_view feature);

    Problems problems;

  private:
    template <class Part>
    static std::string textOfPart(const Part& part) {
        if constexpr (std::is_integral_v<Part>)
            return std::to_string(part);
        else if constexpr (std::is_floating_point_v<Part>)
            return plainNumber(part);
        else if constexpr (requires { nameOf(part); })
            return std::string(nameOf(part));
        else
            return std::string(part);
    }
};

// For training runs.
void checkStop(const RunSpec& spec, RuleCheck& check);
void checkAlgorithm(const RunSpec& spec, RuleCheck& check);
void checkStages(const RunSpec& spec, RuleCheck& check);
/// Whether the data can be partitioned among the clients or workers, as far as is known before loading it.
void checkSplit(const ResolvedRun& run, RuleCheck& check);
void checkClients(const ResolvedRun& run, RuleCheck& check);
/// Gradient accumulation, the learning-rate schedule and clipping.
void checkOptimizer(const RunSpec& spec, RuleCheck& check);
void checkCompression(const RunSpec& spec, RuleCheck& check);
void checkSecureAggregation(const RunSpec& spec, RuleCheck& check);
void checkDifferentialPrivacy(const ResolvedRun& run, RuleCheck& check);
void checkDistillation(const ResolvedRun& run, RuleCheck& check);

// For all runs.
void checkServing(const RunSpec& spec, RuleCheck& check);
/// Attacks and robust aggregation.
void checkRobustness(const ResolvedRun& run, RuleCheck& check);
/// The only rules that may be checked when the model cannot be planned.
void checkModel(const ResolvedRun& run, RuleCheck& check);
void checkBatchNorm(const ResolvedRun& run, RuleCheck& check);
void checkImageTransforms(const ResolvedRun& run, RuleCheck& check);
/// The number of ranks, overrides, faults and given compute times.
void checkCluster(const RunSpec& spec, RuleCheck& check);
/// Sites, and the names of machines.
void checkSites(const RunSpec& spec, RuleCheck& check);

}  // namespace rondo
