#include "engine/training/ranks/pacer.h"

#include <algorithm>
#include <utility>

namespace rondo {

void Pacer::pace(Picoseconds begin, Picoseconds modelled) {
    const Picoseconds due = begin + modelled - behind_;
    // The clock jumps back when a rank learns that the run was paused.
    const Picoseconds rest = std::min(due - runtime_.now(), modelled);
    if (rest.count() > 0) runtime_.idle(rest);
    behind_ = std::max(Picoseconds{0}, runtime_.now() - due);
}

Picoseconds Pacer::takeLostTime() {
    constexpr std::chrono::milliseconds kMaxCarriedOver{5};
    const bool isFarBehind = behind_ > runTimeOf(kMaxCarriedOver, slowMotion_);
    return isFarBehind ? std::exchange(behind_, Picoseconds{0}) : Picoseconds{0};
}

}  // namespace rondo
