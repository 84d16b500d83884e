#include "engine/training/coordinator/class_findings.h"

#include <algorithm>
#include <span>

#include "engine/base/quantity.h"

namespace rondo {

void StepLog::add(const Mark& mark) {
    constexpr std::size_t kMaxMarks = 100'000;
    constexpr std::chrono::milliseconds kMinGap{100};
    if (!marks_.empty() && marks_.back().stepsDone == mark.stepsDone) return;
    while (!marks_.empty() && marks_.back().stepsDone >= mark.stepsDone)
        marks_.pop_back();  // after a rollback
    if (marks_.size() >= 3 && marks_.back().at - marks_[marks_.size() - 2].at < kMinGap) marks_.pop_back();
    if (marks_.size() == kMaxMarks) {
        for (std::size_t i = 0; i < kMaxMarks / 2; ++i) marks_[i] = marks_[2 * i];
        marks_.resize(kMaxMarks / 2);
    }
    marks_.push_back(mark);
}

StepLog::Mark StepLog::markOf(std::int64_t stepsDone) const {
    const auto mark = std::ranges::lower_bound(marks_, stepsDone, {}, &Mark::stepsDone);
    return mark == marks_.end() ? marks_.back() : *mark;
}

std::int64_t StepLog::stepAt(Nanoseconds at) const {
    const auto next = std::ranges::upper_bound(marks_, at, {}, &Mark::at);
    return next == marks_.begin() ? 1 : std::prev(next)->stepsDone + 1;
}

void addLinkFindings(Delay& delay, const ClassEvidence& evidence, const std::vector<std::string>& since) {
    if (delay.kind == BottleneckKind::None) return;
    constexpr std::size_t kMaxClauses = 2;
    const std::string cause = delay.cause;
    std::vector<std::string> names = evidence.measured.names();
    names.emplace_back("the host");
    std::size_t clauses = 0;
    for (std::size_t machine = 0; machine < names.size() && clauses < kMaxClauses; ++machine) {
        const MachineFindings& found = evidence.findings[machine];
        const std::string owner = names[machine] + "'s ";
        const bool isFirst = cause.starts_with(machine + 1 == names.size() ? "The host's " : owner);
        const bool isNamed = isFirst || cause.find(' ' + owner) != std::string::npos;
        std::string clause;
        if (found.packetLoss > 0)
            clause = " has " + formatPercent(found.packetLoss) + " packet loss";
        else if (isNamed && !since[machine].empty())
            clause = " has been this slow since " + since[machine];
        if (!clause.empty()) {
            const bool isOnlyCause =
                isFirst && !cause.ends_with("together") && delay.kind != BottleneckKind::Worker;
            delay.cause.append("; ")
                .append(isOnlyCause && clauses == 0 ? "it" : owner + "link")
                .append(clause);
            ++clauses;
        }
        if (isNamed && !found.orOther.empty())
            delay.cause += "; the limit may also be " + found.orOther + "'s link";
    }
}

void explainLackingTime(Delay& delay, const ClassEvidence& evidence, double simulatedStep,
                        double measuredStep) {
    constexpr double kLongWait = 0.3, kOutlier = 2.5, kNotableFraction = 0.25;
    const double lacking = measuredStep - simulatedStep;
    const std::vector<std::string> names = evidence.measured.names();
    if (lacking < kNotableFraction * measuredStep || names.size() < 2) return;
    const auto workers = std::span(evidence.findings).first(names.size());
    const auto blame = [&](auto machine, BottleneckKind kind, double maxSeconds,
                           const std::string& predicate) {
        const auto rank = static_cast<std::int32_t>(machine - workers.begin());
        const double seconds = std::min(maxSeconds, lacking + (delay.rank == rank ? delay.stepSeconds : 0));
        // What all machines share is no excuse for one that holds up the others.
        const bool isShared = !delay.rank || delay.kind == BottleneckKind::Server;
        if (isShared || seconds > delay.stepSeconds)
            delay = {kind, rank, seconds, names[static_cast<std::size_t>(rank)] + predicate};
    };

    const auto starved = std::ranges::max_element(workers, {}, &MachineFindings::coreWait);
    const auto waitsFarLess = [&](const MachineFindings& other) {
        return other.coreWait > 0 && kOutlier * other.coreWait <= starved->coreWait;
    };
    if (starved->coreWait >= kLongWait &&
        2 * std::ranges::count_if(workers, waitsFarLess) >= std::ssize(workers))
        return blame(starved, BottleneckKind::Worker, starved->coreWait * measuredStep,
                     " is a straggler that waits for a CPU core for " + formatPercent(starved->coreWait) +
                         " of the time");
    const auto lossy = std::ranges::max_element(workers, {}, &MachineFindings::packetLoss);
    if (lossy->packetLoss > 0) blame(lossy, BottleneckKind::Link, measuredStep, "'s link is the bottleneck");
}

}  // namespace rondo
