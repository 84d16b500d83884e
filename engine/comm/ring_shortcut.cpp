#include "engine/comm/ring_shortcut.h"

#include "engine/comm/sub_communicator.h"

namespace rondo {

bool tookRingShortcut(Communicator& comm, double bytes) {
    constexpr int kMaxSimulatedRing = 32;
    if (comm.worldSize() <= kMaxSimulatedRing) return false;
    const auto* group = dynamic_cast<SubCommunicator*>(&comm);
    // The shortcut ignores other traffic on the members' NICs. Rings within groups have such traffic, so
    // their messages are simulated as long as that is affordable.
    constexpr int kMaxSimulatedGroupMessages = 65'536;
    if (group && comm.worldSize() * group->parent().worldSize() <= kMaxSimulatedGroupMessages) return false;
    auto* shortcut = dynamic_cast<RingShortcut*>(group ? &group->parent() : &comm);
    if (!shortcut || !shortcut->offersShortcut()) return false;
    shortcut->passAround(group ? group->members() : std::span<const Rank>(), bytes);
    return true;
}

}  // namespace rondo
