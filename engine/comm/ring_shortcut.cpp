#include "engine/comm/ring_shortcut.h"

#include <algorithm>

#include "engine/comm/sub_communicator.h"

namespace rondo {

bool tookRingShortcut(Communicator& comm, double bytes) {
    constexpr int kMaxSimulatedRing = 32;
    if (comm.worldSize() <= kMaxSimulatedRing) return false;
    const auto* group = dynamic_cast<SubCommunicator*>(&comm);
    // The shortcut ignores other traffic on the members' NICs. Rings within groups have such traffic, so
    // their messages are simulated as long as that is affordable.
    constexpr int kMaxSimulatedGroupMessages = 65'536;
    const int all = group ? group->parent().worldSize() : comm.worldSize();
    if (comm.worldSize() < all && comm.worldSize() * all <= kMaxSimulatedGroupMessages) return false;
    auto* shortcut = dynamic_cast<RingShortcut*>(group ? &group->parent() : &comm);
    if (!shortcut || !shortcut->offersShortcut()) return false;
    shortcut->passAround(group ? group->members() : std::span<const Rank>(), bytes);
    return true;
}

bool computedRing(Communicator& comm, RingPass pass) {
    const auto* group = dynamic_cast<SubCommunicator*>(&comm);
    Communicator& whole = group ? group->parent() : comm;
    auto* network = dynamic_cast<ComputesRings*>(&whole);
    const int n = whole.worldSize();
    if (!network || n < 2 || comm.worldSize() < n) return false;
    // A group may be the same ring, counted from another rank.
    const auto skips = [n](Rank left, Rank right) {
        return right.value != left.value + 1 && left.value != n - 1;
    };
    if (group && std::ranges::adjacent_find(group->members(), skips) != group->members().end()) return false;
    const int first = group ? group->members().front().value : 0;
    pass.shift = (pass.shift + n - first) % n;
    return network->computeRing(pass);
}

}  // namespace rondo
