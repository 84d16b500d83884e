#pragma once

#include <algorithm>
#include <vector>

#include "engine/outside/profiler/trace_stream.h"

namespace rondo::profiler {

struct Interval {
    Time begin = 0, end = 0;
    Time length() const { return end - begin; }
};

inline Interval hullOf(Interval a, Interval b) {
    return {std::min(a.begin, b.begin), std::max(a.end, b.end)};
}

inline double toSeconds(Time time) {
    return static_cast<double>(time) * 1e-9;
}

/// By their beginning, and an enclosing interval before those inside it.
void sortIntervals(auto& intervals) {
    const auto before = [](const Interval& a, const Interval& b) {
        return a.begin != b.begin ? a.begin < b.begin : a.end > b.end;
    };
    if (!std::is_sorted(intervals.begin(), intervals.end(), before))
        std::sort(intervals.begin(), intervals.end(), before);
}

/// Of sorted, disjoint intervals, the one that includes `time`; null if there is none.
template <class Sorted>
const typename Sorted::value_type* intervalAt(const Sorted& intervals, Time time) {
    const auto after = std::partition_point(intervals.begin(), intervals.end(),
                                            [time](const Interval& one) { return one.begin <= time; });
    return after != intervals.begin() && time <= (after - 1)->end ? &*(after - 1) : nullptr;
}

/// Of sorted intervals, the index of the last that has begun at `time`, or else of the first.
std::size_t indexAt(const auto& intervals, Time time) {
    const auto after =
        std::ranges::upper_bound(intervals.begin() + 1, intervals.end(), time, {}, &Interval::begin);
    return static_cast<std::size_t>(after - intervals.begin() - 1);
}

/// A union of intervals.
class Coverage {
  public:
    /// Intervals must be added by their beginning. Returns the part that is new.
    Interval add(Interval next) {
        if (!parts_.empty()) next.begin = std::min(next.end, std::max(next.begin, parts_.back().end));
        if (next.length() <= 0) return {next.end, next.end};
        length_ += next.length();
        if (!parts_.empty() && parts_.back().end == next.begin)
            parts_.back().end = next.end;
        else
            parts_.push_back(next);
        return next;
    }
    void unite(const Coverage& other) {
        if (other.parts_.empty()) return;
        Coverage both;
        both.parts_.reserve(parts_.size() + other.parts_.size());
        auto theirs = other.parts_.begin();
        for (const Interval& own : parts_) {
            while (theirs != other.parts_.end() && theirs->begin < own.begin) both.add(*theirs++);
            both.add(own);
        }
        while (theirs != other.parts_.end()) both.add(*theirs++);
        *this = std::move(both);
    }
    /// Visits the parts of `within` that are not covered.
    void forEachGap(Interval within, FunctionRef<void(Interval)> visit) const {
        auto part = std::partition_point(parts_.begin(), parts_.end(),
                                         [&](const Interval& one) { return one.end <= within.begin; });
        for (; part != parts_.end() && part->begin < within.end; ++part) {
            if (part->begin > within.begin) visit({within.begin, part->begin});
            within.begin = part->end;
        }
        if (within.length() > 0) visit(within);
    }
    const std::vector<Interval>& parts() const { return parts_; }
    Time length() const { return length_; }

  private:
    std::vector<Interval> parts_;
    Time length_ = 0;
};

/// The lower median, which for two ranks is the faster one. `values` must not be empty.
template <class Number>
Number lowerMedian(std::vector<Number> values) {
    const auto middle = values.begin() + (std::ssize(values) - 1) / 2;
    std::nth_element(values.begin(), middle, values.end());
    return *middle;
}

}  // namespace rondo::profiler
