#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "engine/base/names.h"
#include "engine/studies/answer.h"

namespace rondo {

/// What a run of a set is needed for.
enum class RunPurpose : std::uint8_t {
    Result,    ///< everything that its settings give
    Learning,  ///< only what the model learns, so it may skip the network (without_network.h)
    Tuning,    ///< the same, evaluated on a validation set (data/validation_set.h)
    Inversion  ///< gradient inversion of the first client's first update, without any training
};
constexpr auto namesOf(RunPurpose /*purpose*/) {
    return nameList("result", "learning", "tuning", "inversion");
}

/// One run of a set. Its files are written only if they are named.
struct RunOrder {
    RunSpec spec;
    RunPurpose purpose = RunPurpose::Result;
    std::string recording = {};
    std::string lastWeights = {};  ///< as the window keeps them beside a recording
    std::string model = {};        ///< as --weights writes it
    /// Of the stored run that it repeats, whose data and test set it must have. Null for a new run.
    std::shared_ptr<const DataSchema> storedData = {};
};

/// The purpose of a run that gives these metrics.
RunPurpose purposeFor(std::span<const Metric> measure);

/// The results of a set of runs so far. A result on the validation set never stands for one on the test set.
class KnownRuns {
  public:
    /// Keeps the earlier result if there is one.
    void add(RunPurpose purpose, RunOutcome outcome);
    /// Null if it has not run. The pointer is valid until the next add().
    const RunOutcome* of(const RunSpec& spec, RunPurpose purpose = RunPurpose::Result) const;
    std::size_t size() const { return tested_.size() + validated_.size(); }

  private:
    std::vector<RunOutcome> tested_, validated_;
};

/// Appends an order unless the list has the same run already.
void addOnce(std::vector<RunOrder>& orders, RunOrder order);

}  // namespace rondo
