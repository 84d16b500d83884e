#pragma once

#include "engine/diagnosis/diagnosis.h"
#include "engine/estimate/cause_words.h"

namespace rondo {

/// The slow workers, slow links, uplinks and faults that have cost some steps most.
struct RepeatedCause {
    std::vector<CausePart> parts = {};   ///< the most costly first; empty if none has cost anything
    std::vector<FaultSpec> faults = {};  ///< one for each of its faults
    double cost = 0, costOfAll = 0;      ///< the fractions saved without them, and without all suspects
    RunSpec simulated, repaired = {};    ///< with and without all suspects
    RealMachines machines = {};
};

/// Repeats the steps, and again without some of the suspects. Those of one worker are tried together, and
/// those that hide each other are named together. Empty if nothing is suspect, if the repetition does not
/// take as long as the steps did, or if it is too expensive.
std::optional<RepeatedCause> findRepeatedCause(const DiagnosisInput& input);

/// The fraction of the same steps that is saved if these links have no limit, while every suspect stays.
double costOfLinks(const DiagnosisInput& input, const RepeatedCause& cause, std::span<const CausePart> links);

}  // namespace rondo
