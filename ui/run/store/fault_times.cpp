#include "ui/run/store/fault_times.h"

#include <algorithm>
#include <limits>

namespace rondo::ui {

namespace {

double endOf(const FaultHappened& fault) {
    return secondsOf(fault.stamp.at) + std::max(0.0, fault.seconds);
}

}  // namespace

std::vector<FaultTime> timesOf(std::span<const FaultHappened> faults) {
    std::vector<FaultTime> times;
    for (std::size_t i = 0; i < faults.size(); ++i)
        times.push_back({secondsOf(faults[i].stamp.at), endOf(faults[i]), i});
    std::stable_sort(times.begin(), times.end(),
                     [](const FaultTime& a, const FaultTime& b) { return a.begin < b.begin; });
    return times;
}

bool isOfLink(FaultKind kind) {
    return kind == FaultKind::CutLink || kind == FaultKind::DegradeLink;
}

bool activeAt(const FaultHappened& fault, double seconds) {
    return secondsOf(fault.stamp.at) <= seconds && seconds < endOf(fault);
}

bool strikes(const FaultHappened& fault, LinkId link) {
    const int a = fault.stamp.rank.value, b = fault.peer.value;
    return isOfLink(fault.kind) && ((a == link.from && b == link.to) || (a == link.to && b == link.from));
}

bool strikes(const FaultHappened& fault, int rank) {
    return !isOfLink(fault.kind) && fault.stamp.rank.value == rank;
}

bool isGone(std::span<const FaultHappened> faults, int rank, double seconds) {
    return std::any_of(faults.begin(), faults.end(), [&](const FaultHappened& fault) {
        return fault.kind == FaultKind::Kill && strikes(fault, rank) && activeAt(fault, seconds);
    });
}

double slowdownAt(std::span<const FaultHappened> faults, LinkId link, double seconds) {
    for (const FaultHappened& fault : faults)
        if (fault.kind == FaultKind::DegradeLink && strikes(fault, link) && activeAt(fault, seconds))
            return fault.factor;
    return 1;
}

}  // namespace rondo::ui
