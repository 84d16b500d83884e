#pragma once

#include <QPainter>
#include <QRectF>
#include <QString>
#include <cstddef>
#include <functional>
#include <span>
#include <vector>

#include "engine/events/event.h"
#include "engine/spec/run_spec.h"
#include "ui/kit/rank_words.h"
#include "ui/kit/theme.h"
#include "ui/run/store/fault_times.h"

namespace rondo::ui {

/// One or two words for a badge: "4× slower", "paused", "killed", "cut".
QString faultBadge(FaultKind kind, double factor);
/// With the worker or link: "worker 2 is 4× slower", "link 2–3 cut".
QString faultName(const FaultHappened& fault, const RankNames& names);
/// The same for a fault in the settings, which is yet to come.
QString faultName(const FaultSpec& fault, const RankNames& names);
/// Name, time and duration: "worker 2 is 4× slower
/// Starts at 1.2 s and lasts 300 ms (step 14 of worker 2)".
QString faultTip(const FaultHappened& fault, const RankNames& names);

/// The effect of such a fault on the algorithm: "all wait for it". `lasts`: it ends by itself.
QString effectOfFault(const RunSpec& spec, FaultKind kind, bool lasts);
/// The same after the algorithm's name: "synchronous: all wait for it".
QString whatFollows(const RunSpec& spec, FaultKind kind, bool lasts);
QString whatFollows(const RunSpec& spec, const FaultHappened& fault);

/// Where the faults of a run lie on an axis, in pixels: a line where each began, a band for as long as it
/// lasted. Lines that are too close to tell apart are merged, and bands that touch, so that there are never
/// more strokes than pixels. O(faults · log faults).
struct FaultLayout {
    struct Line {
        double x = 0;
        std::size_t fault = 0;  ///< the first of the merged ones
        int count = 1;
    };
    struct Band {
        double left = 0, right = 0;
    };
    std::vector<Line> lines;  ///< from the left
    std::vector<Band> bands;  ///< from the left, apart from each other

    static constexpr double kApart = 3;  ///< pixels between two lines
    /// `xOf` maps run seconds to pixels and must not decrease. Bands end at `reached`, beyond which nothing
    /// is known yet; what lies outside [left, right] is left out.
    static FaultLayout of(std::span<const FaultTime> times, const std::function<double(double)>& xOf,
                          double reached, double left, double right);
};

/// The indices of the faults at pixel `x`: those that began there, else those that lasted there.
std::vector<std::size_t> faultsAt(std::span<const FaultTime> times, const std::function<double(double)>& xOf,
                                  double reached, double x);

/// Marks faults on a chart: a faint band while one lasted, and a line with its mark and its name, if there is
/// space, where it began. `below`: pixels at the top that are taken by other text.
void paintFaults(QPainter& painter, const FaultLayout& layout, std::span<const FaultHappened> faults,
                 const RankNames& names, const QRectF& area, const Theme& theme, double below = 0);

/// The tool tip of these faults: each with its time and its effect; of many, the first few.
QString faultTips(std::span<const FaultHappened> faults, std::span<const std::size_t> which,
                  const RunSpec& spec, const RankNames& names);

}  // namespace rondo::ui
