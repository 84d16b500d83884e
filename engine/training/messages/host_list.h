#pragma once

#include <string>
#include <vector>

#include "engine/base/result.h"

namespace rondo {

/// A machine on which workers are started over SSH.
struct ListedHost {
    std::string destination;  ///< as ssh takes it: a name, an alias or an address, perhaps after "user@"
    int workers = 1;
    bool operator==(const ListedHost&) const = default;
};

inline constexpr int kMaxListedWorkers = 1024;

/// Reads a hostfile of mpirun, DeepSpeed or Dask: names that are separated by lines, spaces or commas, with
/// ranges such as pc[01-20], `slots=N` and # comments. A name that is repeated gets more workers. Refuses any
/// name that ssh or a shell could take for something else. `source` names the list in problems.
Result<std::vector<ListedHost>> parseHostList(const std::string& text, const std::string& source);

}  // namespace rondo
