#include "engine/outside/live/job_history.h"

#include <algorithm>
#include <cmath>

namespace rondo::live {

namespace {

constexpr Micros kLostAfter = 120 * kSecond, kRecordPatience = 10 * kSecond;

/// A rank that starts again begins the next attempt.
std::vector<Attempt> attemptsIn(const JobRecords& records) {
    std::vector<const RankProcess*> byStart;
    for (const auto& entry : records.processes())
        if (entry.second.world > 0) byStart.push_back(&entry.second);
    std::ranges::stable_sort(byStart, {}, &RankProcess::start);
    std::vector<Attempt> attempts;
    std::set<std::int32_t> present;
    Micros recordedUntil = 0;
    for (const RankProcess* process : byStart) {
        // The time separates attempts of which some ranks' files have been removed.
        if (attempts.empty() || present.contains(process->rank) ||
            process->world != attempts.back().world() ||
            (attempts.back().ranks.back()->host == process->host &&
             process->start > recordedUntil + 2 * kSecond)) {
            attempts.emplace_back();
            present.clear();
        }
        present.insert(process->rank);
        attempts.back().ranks.push_back(process);
        recordedUntil = std::max(recordedUntil, process->recordedAt);
    }
    for (Attempt& attempt : attempts) std::ranges::sort(attempt.ranks, {}, &RankProcess::rank);
    return attempts;
}

/// A rank holds a step back until it has recorded it, or is known to have none.
void countSteps(Attempt& attempt, bool isOver, Micros now) {
    constexpr Micros kWritingDelay = 3 * kSecond / 2;
    const RankProcess& leader = *std::ranges::max(attempt.ranks, {}, &RankProcess::lastStep);
    attempt.steps = leader.lastStep();
    for (const RankProcess* process : attempt.ranks) {
        const auto next = leader.steps.upper_bound(process->lastStep());
        // A rank that is killed loses its last records.
        const bool mayHaveMore = !process->exit && next != leader.steps.end() &&
                                 process->beat.at < next->second.end + kWritingDelay;
        if (mayHaveMore && !isOver && now - process->heardAt < kRecordPatience)
            attempt.steps = std::min(attempt.steps, process->lastStep());
        if (mayHaveMore || 2 * process->lastStep() >= leader.lastStep()) attempt.stepping.push_back(process);
    }
    if (!isOver && std::ssize(attempt.ranks) < attempt.world() &&
        leader.recordedAt - leader.start < kRecordPatience)
        attempt.steps = 0;
}

/// An arrival belongs to an earlier start if a later one has got through, or its launcher has been replaced.
void findArrivingRanks(const JobRecords& records, JobHistory& history) {
    Micros since = 0, until = 0;
    for (const auto& [key, arrival] : records.arrivals())
        if (arrival.hasJoined) since = std::max(since, key.second);
    if (!history.attempts.empty()) since = std::max(since, history.attempts.back().ranks.front()->start);
    for (const auto& [start, launcher] : records.launchers()) until = std::max(until, launcher.recordedAt);
    for (const auto& [start, launcher] : records.launchers())
        if (launcher.recordedAt <
            records.launchers().rbegin()->first - (launcher.exitCode ? 0 : 2 * kRecordPatience))
            since = std::max(since, launcher.recordedAt + 5 * kSecond * (launcher.exitCode ? 0 : 1));
    for (const auto& [key, arrival] : records.arrivals()) {
        if (arrival.hasJoined || key.second < since) continue;
        history.arriving.emplace_back(key.first, &arrival);
        history.arrivingFor = std::max(history.arrivingFor, (until > 0 ? until : history.now) - key.second);
    }
}

}  // namespace

const RankProcess* Attempt::rank(std::int32_t number) const {
    const auto found = std::ranges::lower_bound(ranks, number, {}, &RankProcess::rank);
    return found != ranks.end() && (*found)->rank == number ? *found : nullptr;
}

bool Attempt::onGpu() const {
    return std::ranges::any_of(ranks, [](const RankProcess* process) { return process->beat.onGpu; });
}

const RankProcess* Attempt::blindRank() const {
    const auto found =
        std::ranges::find_if(ranks, [](const RankProcess* one) { return !one->missesCallsBecause.empty(); });
    return found == ranks.end() ? nullptr : *found;
}

double Attempt::lossAt(std::int64_t step, bool isOver) const {
    double sum = 0, count = 0;
    for (const RankProcess* process : stepping) {
        const RecordedStep* own = process->step(step);
        if (!own && (process->lastStep() > step || (isOver && !process->exit))) return NAN;
        if (!own || std::isnan(own->loss)) continue;
        sum += own->loss;
        ++count;
    }
    return count > 0 ? sum / count : NAN;
}

JobHistory::JobHistory(const JobRecords& records) : attempts(attemptsIn(records)), now(records.now()) {
    const auto& launchers = records.launchers();
    Micros began = launchers.empty() ? 0 : launchers.rbegin()->first, recordedUntil = 0, heardAt = 0;
    bool allExited = !attempts.empty();
    if (!attempts.empty())
        for (const RankProcess* process : attempts.back().ranks) {
            recordedUntil = std::max(recordedUntil, process->recordedAt);
            heardAt = std::max(heardAt, process->heardAt);
            allExited &= process->exit.has_value();
        }
    awaitsRanks = attempts.empty() || began > recordedUntil + kSecond / 10;
    if (!awaitsRanks) began = attempts.back().ranks.front()->start;

    // A launcher that has exited before the latest start belongs to an earlier one.
    bool hasLauncher = false, isRunning = false;
    for (const auto& [start, launcher] : launchers) {
        if (launcher.recordedAt < began - (launcher.exitCode ? 0 : 2 * kRecordPatience)) continue;
        hasLauncher = true;
        isRunning |= !launcher.exitCode;
        heardAt = std::max(heardAt, launcher.heardAt);
        if (exitCode == 0) exitCode = launcher.exitCode.value_or(0);
    }
    const bool hasEnded = hasLauncher ? !isRunning : allExited;
    isLost = !hasEnded && heardAt > 0 && now - heardAt > kLostAfter;
    isOver = hasEnded || isLost;

    std::int64_t steps = 0;
    for (Attempt& attempt : attempts) {
        countSteps(attempt, isOver || awaitsRanks || &attempt != &attempts.back(), now);
        attempt.stepsBefore = std::exchange(steps, steps + attempt.steps);
    }
    if (!attempts.empty()) zero = attempts.front().ranks.front()->start;
    findArrivingRanks(records, *this);
}

std::int32_t Attempt::numberOf(std::int64_t step) const {
    return static_cast<std::int32_t>(std::min<std::int64_t>(stepsBefore + step, INT32_MAX - 1));
}

Nanoseconds JobHistory::sinceStart(Micros time) const {
    return std::chrono::microseconds(std::max<Micros>(0, time - zero));
}

}  // namespace rondo::live
