#pragma once

#include <boost/json/value.hpp>
#include <string>
#include <vector>

#include "engine/base/result.h"
#include "engine/results/worker_numbers.h"

namespace rondo::cli {

// A run counts its workers from 0, but users name them by `numbers`, which have gaps once a worker is lost.

/// Assignments that have the intended effect on the run's own `settings`. It refuses those that name a lost
/// worker.
Result<std::vector<std::string>> assignmentsByRank(boost::json::value settings,
                                                   std::vector<std::string> assignments,
                                                   const WorkerNumbers& numbers);

struct RankedSettings {
    std::vector<std::string> assignments;
    std::string notice = {};  ///< names each worker that the file's numbers could be mistaken for
};
/// The same for a settings `file`, which has the lasting numbers too. What it says about lost workers is left
/// out. A list that equals the run's `own`, as in a report, keeps its meaning. Throws BadInput.
RankedSettings fileByRank(boost::json::value file, boost::json::value own,
                          std::vector<std::string> assignments, const WorkerNumbers& numbers);

}  // namespace rondo::cli
