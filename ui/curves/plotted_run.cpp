#include "ui/curves/plotted_run.h"

#include <QRegularExpression>
#include <algorithm>
#include <cmath>
#include <utility>

#include "ui/draw/number_text.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

std::vector<CurveXY> extremesOf(const RunCurves& curves, CurveQuantity quantity, Along along) {
    const ThinnedCurve& curve = curves[quantity];
    std::vector<CurvePoint> points = curve.points();
    if (!points.empty() && points.back().step != curve.last().step) points.push_back(curve.last());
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
    for (const CurveXY& point : run[CurveQuantity::Loss].line) cover(point.y);
    cover(curves[CurveQuantity::Loss].last().value);
}

PlottedRun meanOfSeeds(const std::vector<PlottedRun>& seeds) {
    PlottedRun group{seeds.front().names, seeds.front().style};
    group.isGroup = true;
    for (std::size_t quantity = 0; quantity < kQuantities; ++quantity) {
        std::vector<std::vector<CurveXY>> lines;
        lines.reserve(seeds.size());
        for (const PlottedRun& seed : seeds) lines.push_back(seed.series[quantity].line);
        const MeanAndRange all = MeanAndRange::of(lines);
        PlottedRun::Series& series = group.series[quantity];
        for (std::size_t i = 0; i < all.x.size(); ++i) {
            series.line.push_back({all.x[i], all.mean[i]});
            series.low.push_back({all.x[i], all.low[i]});
            series.high.push_back({all.x[i], all.high[i]});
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

/// Drops the beginning that all names share: "seed 2" for "Ring · seed 2".
void dropCommonPrefix(const std::vector<PlottedRun*>& runs) {
    static const QRegularExpression separator(QStringLiteral(" · |: "));
    if (runs.size() < 2) return;
    const QString prefix = runs.front()->names.first().section(separator, 0, 0);
    for (const PlottedRun* run : runs)
        if (run->names.first().section(separator, 0, 0) != prefix) return;
    for (PlottedRun* run : runs) {
        QString& name = run->names.first();
        if (name != prefix) name = name.mid(prefix.size() + separator.match(name).capturedLength());
    }
}

QStringList previousRunNames(const RunSpec& previous, const RunStore& store, bool hideAttack) {
    const QString plain = tr("previous run");
    if (!store.hasRun()) return {plain};
    RunSpec described = previous;
    if (hideAttack) described.attack = store.spec().attack;
    const QStringList differences = differencesOf(described, store.spec());
    if (differences.isEmpty() && described.attack != previous.attack) return {plain};
    if (differences.isEmpty()) return {tr("previous run: same settings"), plain};
    QStringList names;
    for (qsizetype named = std::min<qsizetype>(differences.size(), 3); named > 0; --named) {
        QString words = differences.mid(0, named).join(QStringLiteral(", "));
        if (named < differences.size())
            words = tr("%1 and %2 more").arg(words).arg(differences.size() - named);
        names << tr("previous run: %1").arg(words) << tr("previous: %1").arg(words);
    }
    return names << plain;
}

/// The groups that are drawn as mean and range. Marks their members in `drawn`.
std::vector<PlottedRun> seedGroups(const KeptRuns& kept, const PlotOptions& options, const Theme& theme,
                                   std::vector<bool>& drawn) {
    std::vector<PlottedRun> groups;
    const auto& entries = kept.entries();
    for (const KeptRuns::Group& group : kept.groups()) {
        std::vector<std::size_t> visible = group.members;
        std::erase_if(visible, [&](std::size_t member) { return !entries[member].shown; });
        if (!group.asOne || visible.size() < 2) continue;
        const QString name = tr("%1: mean of %2 seeds").arg(entries[visible[0]].name).arg(visible.size());
        const RunStyle style = RunStyle::of(entries[group.members.front()].slot, theme);
        std::vector<PlottedRun> seeds;
        for (const std::size_t member : visible) {
            drawn[member] = true;
            seeds.push_back(PlottedRun::of(RunCurves(*entries[member].run), options, {name}, style));
        }
        groups.push_back(meanOfSeeds(seeds));
    }
    return groups;
}

}  // namespace

PlottedRun PlottedRun::of(const RunCurves& curves, const PlotOptions& options, QStringList names,
                          RunStyle style) {
    PlottedRun run{std::move(names), std::move(style)};
    for (std::size_t quantity = 0; quantity < kQuantities; ++quantity) {
        auto& line = run.series[quantity].line =
            extremesOf(curves, static_cast<CurveQuantity>(quantity), options.along);
        if (!line.empty()) run.right = std::max(run.right, line.back().x);
    }
    if (auto& progress = run.series[static_cast<std::size_t>(CurveQuantity::Progress)].line;
        !progress.empty())
        progress.insert(progress.begin(), CurveXY{});
    if (options.smooth) {
        Series& loss = run.series[static_cast<std::size_t>(CurveQuantity::Loss)];
        const auto xOf = [&](const CurvePoint& point) { return curves.xOf(point, options.along); };
        loss.raw =
            std::exchange(loss.line, smoothed(curves[CurveQuantity::Loss].means(xOf), curves.ceiling()));
    }
    run.flag = flagOf(curves, options.along);
    measureLoss(run, curves);
    return run;
}

std::vector<PlottedRun> comparedRuns(const KeptRuns& kept, const RunStore& store, const PlotOptions& options,
                                     const Theme& theme, bool hideAttack, PlottedRun& current) {
    std::vector<bool> drawn(kept.entries().size(), false);
    std::vector<PlottedRun> runs = seedGroups(kept, options, theme, drawn);
    std::vector<PlottedRun*> named;
    for (std::size_t i = 0; i < kept.entries().size(); ++i) {
        const KeptRuns::Entry& entry = kept.entries()[i];
        if (drawn[i] || !entry.shown) continue;
        if (entry.run->isIn(store)) {
            current.names = {entry.name};
            current.style = RunStyle::of(entry.slot, theme);
            named.push_back(&current);
        } else {
            runs.push_back(PlottedRun::of(RunCurves(*entry.run), options, {entry.name},
                                          RunStyle::of(entry.slot, theme)));
        }
    }
    std::erase_if(runs, [](const PlottedRun& run) { return run.empty(); });
    const bool currentIsKept = !named.empty();
    for (PlottedRun& run : runs) named.push_back(&run);
    dropCommonPrefix(named);
    if (currentIsKept) current.names.prepend(tr("%1 (this run)").arg(current.names.first()));

    const auto previous = kept.previous(store);
    if (!previous || kept.has(*previous)) return runs;
    if (store.hasRun() && previous->spec.data.index() != store.spec().data.index()) return runs;
    PlottedRun ghost =
        PlottedRun::of(RunCurves(*previous), options, previousRunNames(previous->spec, store, hideAttack),
                       RunStyle::previous(theme));
    ghost.isPrevious = true;
    if (!ghost.empty()) runs.insert(runs.begin(), std::move(ghost));
    return runs;
}

}  // namespace rondo::ui
