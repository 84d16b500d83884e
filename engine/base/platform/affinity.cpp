#include "engine/base/platform/affinity.h"

#include <sched.h>

#include <cerrno>
#include <memory>
#include <system_error>

namespace rondo::platform {

void confineToCores(int cores, const std::function<void()>& work) {
    const auto check = [](int result) {
        if (result != 0) throw std::system_error(errno, std::generic_category(), "cannot choose the cores");
    };
    cpu_set_t allowed, chosen;
    CPU_ZERO(&chosen);
    check(::sched_getaffinity(0, sizeof allowed, &allowed));
    for (int cpu = 0; cpu < CPU_SETSIZE && CPU_COUNT(&chosen) < cores; ++cpu)
        if (CPU_ISSET(cpu, &allowed)) CPU_SET(cpu, &chosen);
    check(::sched_setaffinity(0, sizeof chosen, &chosen));
    const auto restore = [](cpu_set_t* before) { ::sched_setaffinity(0, sizeof *before, before); };
    const std::unique_ptr<cpu_set_t, decltype(restore)> restored(&allowed, restore);
    work();
}

}  // namespace rondo::platform
