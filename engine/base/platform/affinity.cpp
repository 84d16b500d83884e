#include "engine/base/platform/affinity.h"

#include <sched.h>

#include <cerrno>
#include <system_error>

#include "engine/base/scope_exit.h"

namespace rondo::platform {

void confineToCores(int cores, FunctionRef<void()> work) {
    const auto check = [](int result) {
        if (result != 0) throw std::system_error(errno, std::generic_category(), "cannot choose the cores");
    };
    cpu_set_t allowed, chosen;
    CPU_ZERO(&chosen);
    check(::sched_getaffinity(0, sizeof allowed, &allowed));
    for (int cpu = 0; cpu < CPU_SETSIZE && CPU_COUNT(&chosen) < cores; ++cpu)
        if (CPU_ISSET(cpu, &allowed)) CPU_SET(cpu, &chosen);
    check(::sched_setaffinity(0, sizeof chosen, &chosen));
    const ScopeExit restore([&] { ::sched_setaffinity(0, sizeof allowed, &allowed); });
    work();
}

}  // namespace rondo::platform
