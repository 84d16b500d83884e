// How a world notices workers that are connected, but hang.
#include "engine/training/coordinator/world.h"

namespace rondo {

std::string World::nameOfWorker(std::size_t rank) const {
    const std::string worker = "worker " + std::to_string(numbers_.at(rank));
    return run_.pool.startsMembers() ? worker : worker + " (" + run_.pool.nameOf(members_[rank].id) + ")";
}

std::int64_t World::pulseOf(Rank rank) const {
    const Member& member = members_[rank.index()];
    if (member.ended || member.lost || member.failed) return 0;
    return run_.pool.pulseOf(member.id);
}

void World::watchPulses() {
    constexpr int kSecondsToStop = 5;
    if (awake_ - pulsesReadAt_ < std::chrono::seconds(1)) return;
    pulsesReadAt_ += std::chrono::seconds(1) * ((awake_ - pulsesReadAt_) / std::chrono::seconds(1));
    std::vector<std::int64_t> pulses;
    for (Rank rank{0}; rank.index() < remote_.size(); ++rank.value) pulses.push_back(pulseOf(rank));
    for (Notice& notice : standstills_.check(pulses)) {
        notice.stamp = run_.sequence.stamp(nanosecondsOf(run_.clock.now()));
        run_.sink.publish(std::move(notice));
    }
    if (!run_.control.stopToken().stop_requested() || ++secondsSinceStop_ < kSecondsToStop) return;
    for (std::size_t rank = 0; rank < remote_.size(); ++rank) {
        if (!standstills_.standsStill(rank)) continue;
        lose(members_[rank], " did not finish its step");
        run_.pool.endProcess(members_[rank].id);
    }
}

}  // namespace rondo
