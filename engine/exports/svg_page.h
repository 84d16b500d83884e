#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/algorithms/shard_names.h"
#include "engine/events/event.h"
#include "engine/exports/curve.h"
#include "engine/exports/run_export.h"

namespace rondo {

/// An SVG picture that is drawn from top to bottom. Its text can be read where it is as wide as a column.
struct SvgPage {
    static constexpr double kWidth = 540, kLeft = 62, kRight = 62, kInner = kWidth - kLeft - kRight;
    std::string body;
    double y = 0;                           ///< below what is drawn
    std::string_view member = "rank";       ///< what trains: a rank or a client
    std::optional<ShardNames> shards = {};  ///< of a ZeRO run
    std::string whole() const;
};

/// Round numbers from `low` to `high`, about so many.
std::vector<double> ticksIn(double low, double high, int about);
/// As short as it can be told from its neighbours.
std::string tickText(double value);

/// A line. `style`: attributes.
std::string straight(double x1, double y1, double x2, double y2, const std::string& style);
/// Upright text beside a vertical axis.
std::string axisTitle(double x, double y, const char* words, const char* colour);

/// At the top of the page, on as many lines as it needs.
void drawTitle(SvgPage& page, std::string_view title);

/// Loss and accuracy by step, with a mark for each fault.
void drawCurve(SvgPage& page, const Curve& curve, const std::vector<FaultHappened>& faults);

/// What the ranks did, from the first to the last moment of `steps`. Spans without a step are drawn where
/// they fall into this time.
void drawTimeline(SvgPage& page, const std::vector<Span>& spans, StepRange steps);

}  // namespace rondo
