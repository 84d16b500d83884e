#pragma once

#include <QStringList>
#include <array>
#include <optional>
#include <vector>

#include "ui/kit/run_style.h"
#include "ui/views/curves/kept_runs.h"
#include "ui/views/curves/run_curves.h"

namespace rondo::ui {

struct PlotOptions {
    Along along = Along::Steps;
    bool smooth = true;
    QuantitySet quantities = ~QuantitySet();  ///< the lines of the others stay empty
};

/// One entry of the legend with its curves, ready to be drawn: a run, or the mean of several seeds.
struct PlottedRun {
    struct Series {
        std::vector<CurveXY> line;
        std::vector<CurveXY> raw;        ///< the values behind a smoothed line; else empty
        std::vector<CurveXY> low, high;  ///< the range of several seeds; else empty
    };
    /// Marks where the loss leaves the plot.
    struct Flag {
        double x = 0;
        QStringList words;  ///< "diverged at step 12", then shorter wordings
        bool diverged = false;
    };
    /// Where a branch left its parent.
    struct Fork {
        double x = 0;
        int step = 0;
    };

    QStringList names;  ///< longest first
    RunStyle style;
    std::array<Series, kQuantities> series = {};
    std::vector<std::vector<CurveXY>> clients = {};  ///< as in RunCurves::clients()
    std::optional<Flag> flag = {};
    std::vector<Fork> forks = {};
    double right = 0;                 ///< the largest x
    double startLoss = 0;             ///< 0 without a loss
    double minLoss = 0, maxLoss = 0;  ///< of the positive values that the axis should cover
    bool isGroup = false, isPrevious = false, hasRateSchedule = false;
    int row = 0;  ///< in the Compare tab, from 1; 0 if it has none

    const Series& operator[](CurveQuantity quantity) const { return series[indexOf(quantity)]; }
    bool empty() const { return !(right > 0); }

    /// `from`: the curves begin there, because a relative has drawn the steps before.
    static PlottedRun of(const RunCurves& curves, const PlotOptions& options, QStringList names,
                         RunStyle style, const std::optional<CurvePoint>& from = {});
};

/// The ticked runs, apart from the one in the store. `current` gets that one's style and names, which are
/// empty if it has no tick. Runs that branch from each other draw their common past once. Cost: in proportion
/// to the kept points.
std::vector<PlottedRun> comparedRuns(const KeptRuns& kept, const RunStore& store, const PlotOptions& options,
                                     const Theme& theme, PlottedRun& current);

}  // namespace rondo::ui
