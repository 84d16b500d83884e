#include "ui/views/curves/plotted_run.h"

#include <QRegularExpression>
#include <algorithm>
#include <cmath>
#include <functional>
#include <iterator>
#include <utility>

#include "ui/kit/number_text.h"
#include "ui/tr.h"
#include "ui/views/curves/run_family.h"

namespace rondo::ui {

namespace {

std::vector<CurveXY> extremesOf(const RunCurves& curves, const ThinnedCurve& curve, Along along) {
    const std::vector<CurvePoint> points = curve.points();
    std::vector<CurveXY> line;
    line.reserve(points.size());
    for (const CurvePoint& point : points) line.push_back({curves.xOf(point, along), point.value});
    return line;
}

std::optional<PlottedRun::Flag> flagOf(const RunCurves& curves, Along along) {
    const auto when = [&](const CurvePoint& point) {
        return (curves.countsRounds() ? tr("round %1") : tr("step %1")).arg(countText(point.done));
    };
    if (const auto& at = curves.divergence())
        return PlottedRun::Flag{
            curves.xOf(*at, along), {tr("diverged at %1").arg(when(*at)), tr("diverged")}, true};
    if (const auto& at = curves.spike()) {
        const QString peak = tr("peak of %1").arg(significantText(at->value));
        return PlottedRun::Flag{curves.xOf(*at, along), {tr("%1 at %2").arg(peak, when(*at)), peak}, false};
    }
    return {};
}

void measureLoss(PlottedRun& run, const RunCurves& curves) {
    if (curves[CurveQuantity::Loss].empty()) return;
    run.startLoss = curves.startLoss();
    // A run that leaves the plot needs only enough room to show it take off.
    const double limit = run.flag ? 1.5 * run.startLoss : curves.ceiling();
    run.maxLoss = run.flag ? limit : 0;
    const auto cover = [&](double loss) {
        if (!(loss > 0 && loss <= limit)) return;
        run.maxLoss = std::max(run.maxLoss, loss);
        run.minLoss = run.minLoss > 0 ? std::min(run.minLoss, loss) : loss;
    };
    for (const CurveQuantity quantity : {CurveQuantity::Loss, CurveQuantity::TestLoss})
        for (const CurveXY& point : run[quantity].line) cover(point.y);
    cover(curves[CurveQuantity::Loss].last().value);
}

PlottedRun meanOfSeeds(const std::vector<PlottedRun>& seeds) {
    PlottedRun group{seeds.front().names, seeds.front().style};
    group.isGroup = true;
    group.hasRateSchedule = seeds.front().hasRateSchedule;
    for (std::size_t quantity = 0; quantity < kQuantities; ++quantity) {
        std::vector<std::vector<CurveXY>> lines;
        lines.reserve(seeds.size());
        for (const PlottedRun& seed : seeds) lines.push_back(seed.series[quantity].line);
        const MeanAndRange all = MeanAndRange::of(lines);
        PlottedRun::Series& series = group.series[quantity];
        for (std::size_t i = 0; i < all.x.size(); ++i) {
            series.line.push_back({all.x[i], all.mean[i]});
            series.low.push_back({all.x[i], all.mean[i] - all.deviation[i]});
            series.high.push_back({all.x[i], all.mean[i] + all.deviation[i]});
            group.right = std::max(group.right, all.x[i]);
        }
    }
    for (const PlottedRun& seed : seeds) {
        if (seed.flag && (!group.flag || seed.flag->x < group.flag->x)) group.flag = seed.flag;
        group.startLoss = std::max(group.startLoss, seed.startLoss);
        group.maxLoss = std::max(group.maxLoss, seed.maxLoss);
        if (seed.minLoss > 0)
            group.minLoss = group.minLoss > 0 ? std::min(group.minLoss, seed.minLoss) : seed.minLoss;
    }
    return group;
}

/// Gives a legend without room shorter names: "8 workers" for "Ring, 8 workers", if all runs begin alike.
void addNamesWithoutPrefix(const std::vector<PlottedRun*>& runs) {
    static const QRegularExpression separator(QStringLiteral(" · |: |, "));
    if (runs.size() < 2) return;
    const QString prefix = runs.front()->names.first().section(separator, 0, 0);
    for (const PlottedRun* run : runs)
        if (run->names.first().section(separator, 0, 0) != prefix) return;
    for (PlottedRun* run : runs) {
        const QString name = run->names.first();
        if (name != prefix) run->names << name.mid(prefix.size() + separator.match(name).capturedLength());
    }
}

/// The groups that are drawn as mean and standard deviation. Marks their members in `drawn`.
std::vector<PlottedRun> seedGroups(const KeptRuns& kept, const PlotOptions& options, const Theme& theme,
                                   std::vector<bool>& drawn) {
    std::vector<PlottedRun> groups;
    const auto& entries = kept.entries();
    for (const KeptRuns::Group& group : kept.groups()) {
        std::vector<std::size_t> visible = group.members;
        std::erase_if(visible, [&](std::size_t member) { return !entries[member].shown; });
        if (!group.asOne || visible.size() < 2) continue;
        const QString name = nameOfSeeds(entries[visible[0]], visible.size());
        const RunStyle style = RunStyle::of(entries[group.members.front()].slot, theme);
        std::vector<PlottedRun> seeds;
        for (const std::size_t member : visible) {
            drawn[member] = true;
            seeds.push_back(PlottedRun::of(RunCurves(*entries[member].run), options, {name}, style));
        }
        groups.push_back(meanOfSeeds(seeds));
        groups.back().row = static_cast<int>(std::ssize(entries) + (&group - kept.groups().data()) + 1);
    }
    return groups;
}

/// Smooths the curve up to each fork on its own, so that no future leaks into a common past.
std::vector<CurveXY> smoothedBetween(const std::vector<CurveXY>& curve, std::vector<double> forks,
                                     double ceiling) {
    std::vector<CurveXY> line = smoothed(curve, ceiling);
    std::ranges::sort(forks, std::greater());
    for (const double x : forks) {
        const std::vector<CurveXY> past(curve.begin(), std::ranges::upper_bound(curve, x, {}, &CurveXY::x));
        if (!past.empty()) std::ranges::copy(smoothed(past, ceiling), line.begin());
    }
    return line;
}

/// Keeps the last point up to `x`, from which the curve continues.
void dropPointsBefore(std::vector<CurveXY>& line, double x) {
    const auto after = std::ranges::upper_bound(line, x, {}, &CurveXY::x);
    if (after != line.begin()) line.erase(line.begin(), after == line.end() ? after : std::prev(after));
}

/// The runs that are drawn, as far as they are related. The first to have a step draws it.
class DrawnFamilies {
  public:
    explicit DrawnFamilies(const PlotOptions& options) : options_(options) {}
    void addDrawn(Lineage run) { drawn_.push_back(std::move(run)); }
    PlottedRun plot(const KeptRun& run, QStringList names, RunStyle style) {
        Lineage lineage = run.lineage();
        std::int64_t common = 0;
        for (const Lineage& other : drawn_) common = std::max(common, commonSteps(lineage, other));
        drawn_.push_back(std::move(lineage));
        return PlottedRun::of(RunCurves(run), options_, std::move(names), std::move(style),
                              common > 0 ? std::optional(pointAfter(run, common)) : std::nullopt);
    }

  private:
    const PlotOptions& options_;
    std::vector<Lineage> drawn_;
};

}  // namespace

PlottedRun PlottedRun::of(const RunCurves& curves, const PlotOptions& options, QStringList names,
                          RunStyle style, const std::optional<CurvePoint>& from) {
    PlottedRun run{std::move(names), std::move(style)};
    const auto xOf = [&](const CurvePoint& point) { return curves.xOf(point, options.along); };
    std::vector<double> forks;
    if (from) forks.push_back(xOf(*from));
    for (const CurvePoint& fork : curves.forks())
        run.forks.push_back({forks.emplace_back(xOf(fork)), fork.done});
    for (std::size_t index = 0; index < kQuantities; ++index) {
        const ThinnedCurve& curve = curves[static_cast<CurveQuantity>(index)];
        if (curve.empty()) continue;
        run.right = std::max(run.right, xOf(curve.last()));
        if (options.quantities[index]) run.series[index].line = extremesOf(curves, curve, options.along);
    }
    if (auto& progress = run.series[indexOf(CurveQuantity::Progress)].line; !progress.empty())
        progress.insert(progress.begin(), CurveXY{});
    if (Series& loss = run.series[indexOf(CurveQuantity::Loss)]; options.smooth && !loss.line.empty())
        loss.raw = std::exchange(
            loss.line, smoothedBetween(curves[CurveQuantity::Loss].means(xOf), forks, curves.ceiling()));
    if (options.quantities[indexOf(CurveQuantity::ClientAccuracy)])
        for (const RunCurves::ClientCurve& client : curves.clients())
            run.clients.push_back(extremesOf(curves, client.accuracy, options.along));
    run.hasRateSchedule = curves.hasRateSchedule();
    run.flag = flagOf(curves, options.along);
    measureLoss(run, curves);
    if (from)
        for (Series& series : run.series) dropPointsBefore(series.line, xOf(*from));
    return run;
}

std::vector<PlottedRun> comparedRuns(const KeptRuns& kept, const RunStore& store, const PlotOptions& options,
                                     const Theme& theme, PlottedRun& current) {
    const KeptRuns::Entry* ofCurrent = kept.entryOf(store);
    current.style = RunStyle::of(kept.slotOf(store), theme).onScreen(theme);
    if (ofCurrent) current.names = ofCurrent->shown ? QStringList{ofCurrent->name} : QStringList();
    DrawnFamilies families(options);
    if (store.hasRun() && !current.names.isEmpty()) families.addDrawn(lineageOf(store));

    std::vector<bool> drawn(kept.entries().size(), false);
    std::vector<PlottedRun> runs = seedGroups(kept, options, theme, drawn);
    QStringList stoppedEarly;
    for (std::size_t i = 0; i < kept.entries().size(); ++i) {
        const KeptRuns::Entry& entry = kept.entries()[i];
        if (&entry == ofCurrent) current.row = static_cast<int>(i) + 1;
        if (drawn[i] || !entry.shown || &entry == ofCurrent) continue;
        runs.push_back(families.plot(*entry.run, {entry.name}, RunStyle::of(entry.slot, theme)));
        runs.back().isPrevious = !entry.isKept;
        runs.back().row = static_cast<int>(i) + 1;
        if (!entry.isKept && entry.run->ending.state == RunState::Stopped) stoppedEarly << entry.name;
    }
    std::erase_if(runs, [](const PlottedRun& run) { return run.empty(); });
    std::vector<PlottedRun*> named;
    if (ofCurrent && ofCurrent->shown) named.push_back(&current);
    for (PlottedRun& run : runs) named.push_back(&run);
    addNamesWithoutPrefix(named);
    for (PlottedRun& run : runs)
        if (stoppedEarly.contains(run.names.first()))
            run.names.prepend(tr("%1 (stopped early)").arg(run.names.first()));
    return runs;
}

}  // namespace rondo::ui
