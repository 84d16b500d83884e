#pragma once

#include <boost/json/value.hpp>
#include <cstddef>
#include <span>
#include <string>
#include <vector>

#include "engine/base/result.h"
#include "engine/spec/run_spec.h"

namespace rondo {

inline constexpr std::size_t kMostSweepRuns = 10'000;

/// "workers=4 seed=2"
std::string nameOfSweptRun(std::span<const std::string> keys, std::span<const std::string> values);

/// A value of a report's table as it is written for --sweep.
std::string sweptText(const boost::json::value& value);
/// One spelling for texts that mean the same value, such as 0.10 and 1e-1.
std::string canonicalValue(const std::string& text);

/// A grid of runs: every combination of the keys' values, the last key changing fastest.
class Sweep {
  public:
    struct Axis {
        std::string key;
        std::vector<std::string> values;
        bool operator==(const Axis&) const = default;
    };
    /// Refuses duplicate keys and more than kMostSweepRuns runs.
    static Result<Sweep> of(std::vector<Axis> axes);
    /// Reads texts like `key=v1,v2,…`. Values are as for --set, and commas inside brackets and quotes belong
    /// to them; 1..5 means 1,2,3,4,5. Duplicate keys or values and more than kMostSweepRuns runs are refused.
    static Result<Sweep> parse(std::span<const std::string> axes);

    /// With the values and keys that only `more` has, after the present ones.
    Result<Sweep> extendedBy(const Sweep& more) const;

    const std::vector<Axis>& axes() const { return axes_; }
    std::size_t runs() const;
    std::vector<std::string> keys() const;
    /// The value of each key in a run, as it was written.
    std::vector<std::string> valuesOf(std::size_t run) const;
    std::string nameOf(std::size_t run) const;
    /// The validated settings of all runs, or the problems of the first invalid one and the number of invalid
    /// runs. Relative paths are first looked for in `folder`.
    Result<std::vector<RunSpec>> specsFrom(const boost::json::value& settings,
                                           const std::string& folder = {}) const;
    /// `settings` with these values of the keys. They are not validated.
    Result<boost::json::value> settingsWith(boost::json::value settings,
                                            std::span<const std::string> values) const;

  private:
    static Result<Axis> parseAxis(const std::string& text);
    std::vector<Axis> axes_;
};

}  // namespace rondo
