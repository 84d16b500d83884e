#pragma once

#include <cstdint>
#include <memory>
#include <optional>

#include "engine/base/result.h"
#include "engine/model/model_plan.h"
#include "engine/spec/run_spec.h"

namespace rondo {

/// What is known about a dataset before it is loaded.
struct DataFacts {
    SampleShape shape;
    std::optional<std::int64_t> trainSamples;  ///< empty if only files that are missing could tell
    std::int64_t clients = 0;                  ///< distinct values of a table's client column, or 0
    bool shapeKnown = true;                    ///< false if `shape` stands in for that of missing files
    std::vector<std::string> clientNames = {},
                             classNames = {};  ///< empty unless the data has its own clients
    bool holdsOutTest = false;  ///< the files have no test set, so it is taken from the training samples
    bool operator==(const DataFacts&) const = default;
};

/// A run's settings with everything that follows from them: the data's shape and the model's plan.
/// `resolveRun()` in data/sources/data_files.h creates one, and is the only step that reads files. The
/// settings need not be valid. Immutable, and safe to share between threads.
class ResolvedRun {
  public:
    ResolvedRun() : ResolvedRun({}, {DigitsData{}.shape(), DigitsData{}.train}) {}  ///< the default settings
    ResolvedRun(RunSpec spec, DataFacts data);

    const RunSpec& spec() const { return spec_; }
    const DataFacts& data() const { return data_; }
    /// Throws BadInput if the model does not fit the data.
    const ModelPlan& model() const;
    /// Resolves other settings without reading files. They must have the same `data`.
    ResolvedRun with(RunSpec changed) const { return {std::move(changed), data_}; }

  private:
    RunSpec spec_;
    DataFacts data_;
    std::shared_ptr<const ModelPlan> model_;  ///< null if planning failed with problems_
    Problems problems_;
};

}  // namespace rondo
