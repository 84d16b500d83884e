#pragma once

#include <span>
#include <string>
#include <vector>

#include "engine/base/result.h"

namespace rondo {

/// A machine on which workers are started over SSH.
struct ListedHost {
    std::string destination;  ///< as ssh takes it: a name, an alias or an address, perhaps after "user@"
    int workers = 1;
    int port = 0;           ///< of its SSH server; 0 leaves it to ssh
    std::string name = {};  ///< in the class

    /// Tells it from the other machines of a list: "me@pc01", or "pc01 port=2222".
    std::string label() const;
    /// "pc01", "pc01 (2)" and so on.
    std::string workerName(int slot) const;

    static void fields(auto& io, auto& host) {
        io("destination", host.destination);
        io("workers", host.workers, 1);
        io("port", host.port, 0);
        io("name", host.name);
    }
    bool operator==(const ListedHost&) const = default;
};

inline constexpr int kMaxListedWorkers = 1024;

/// Gives `host` a name that none of the others has: its host name if possible.
void nameApartFrom(ListedHost& host, std::span<const ListedHost> others);

/// Reads a hostfile of Open MPI, MPICH, DeepSpeed or Dask: names that are separated by lines, spaces or
/// commas, with ranges such as pc[01-20], `slots=N`, `pc01:N`, `port=N` and # comments. A name that is
/// repeated gets more workers. Refuses any name that ssh or a shell could take for something else. `source`
/// names the list in problems.
Result<std::vector<ListedHost>> parseHostList(const std::string& text, const std::string& source);

}  // namespace rondo
