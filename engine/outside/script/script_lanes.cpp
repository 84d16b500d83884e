#include "engine/outside/script/script_lanes.h"

#include <algorithm>
#include <utility>

namespace rondo {

void ScriptLanes::beginComputing(Picoseconds now, Phase phase, std::int32_t label) {
    current_ = {.begin = nanosecondsOf(now), .rank = rank_, .phase = phase, .label = label};
    if (burst_.end > now) overlaps_ = true;
}

void ScriptLanes::beginWaiting(Picoseconds now, std::int32_t label) {
    current_ = {.rank = rank_, .label = label};
    log_.open(now, TransferLog::Unreported::Waiting);
    log_.sent(now, burst_.end, Rank{kNone});
}

void ScriptLanes::end(Picoseconds now, Rank awaited) {
    if (!current_) return;
    Activity activity = *std::exchange(current_, std::nullopt);
    activity.end = nanosecondsOf(now);
    if (!log_.isOpen()) return run_.add(activity);
    for (const ExchangePart& part : log_.close(now)) {
        activity.begin = nanosecondsOf(part.begin);
        activity.end = nanosecondsOf(part.end);
        activity.phase = part.transfer ? Phase::Synchronise : Phase::Wait;
        activity.peer = part.transfer || awaited == rank_ ? Rank{kNone} : awaited;
        run_.add(activity);
        if (part.transfer) exposed_ += part.end - part.begin;
    }
}

void ScriptLanes::transfer(Picoseconds now, Picoseconds end, std::int32_t label) {
    log_.sent(now, end, Rank{kNone});
    if (now > burst_.end || (now == burst_.end && label != burst_.label)) {
        flushBurst();
        burst_ = {now, end, label};
    }
    burst_.end = std::max(burst_.end, end);
    if (current_ && !log_.isOpen()) overlaps_ = true;
}

void ScriptLanes::flushBurst() {
    transferring_ += burst_.end - burst_.begin;
    if (overlaps_)
        run_.add(Activity{.begin = nanosecondsOf(burst_.begin),
                          .end = nanosecondsOf(burst_.end),
                          .rank = rank_,
                          .phase = Phase::Synchronise,
                          .lane = Lane::Communication,
                          .label = burst_.label});
}

std::optional<double> ScriptLanes::finish(Picoseconds now) {
    end(now);
    burst_.end = std::min(burst_.end, now);
    flushBurst();
    run_.observe(rank_, nanosecondsOf(now));
    if (transferring_.count() == 0) return std::nullopt;
    return std::max(0.0, 1 - secondsOf(exposed_) / secondsOf(transferring_));
}

}  // namespace rondo
