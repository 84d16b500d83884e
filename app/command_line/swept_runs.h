#pragma once

#include <string>
#include <vector>

#include "app/command_line/options.h"
#include "engine/spec/run_spec.h"

namespace rondo::cli {

/// The runs of `run --sweep`, or those of a sweep's report that is to be repeated.
struct SweptRuns {
    std::vector<std::string> keys = {};
    std::vector<std::vector<std::string>> values = {};  ///< of the keys, by run
    std::vector<RunSpec> specs = {};

    /// Throws BadInput.
    static SweptRuns of(const RunOptions& options);
    /// "workers=4 seed=2"
    std::string nameOf(std::size_t run) const;
};

/// Throws BadInput if the settings are stored runs that cannot be repeated.
bool isSweep(const RunOptions& options);

}  // namespace rondo::cli
