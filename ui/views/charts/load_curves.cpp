#include "ui/views/charts/load_curves.h"

#include <algorithm>
#include <cmath>

namespace rondo::ui {

namespace {

/// The settings without those in which the runs of a curve differ.
RunSpec ofAnyLoad(RunSpec spec) {
    const RunSpec fresh;
    spec.name.clear();
    spec.seed = fresh.seed;
    spec.requests.perSecond = fresh.requests.perSecond;
    spec.requests.count = fresh.requests.count;
    return spec;
}

/// How a curve differs from another: by its settings, or by the names of their runs where these are too many.
QString curveName(const RunSpec& spec, const RunSpec& other, const std::string& run) {
    const QString settings = differenceWords(spec, other);
    return settings.endsWith(QStringLiteral("…"))
               ? QString::fromStdString(run).section(QStringLiteral(" · "), 0, 0)
               : settings;
}

void addByLoad(LoadCurve::Point point, std::vector<LoadCurve::Point>& points) {
    const auto place = std::lower_bound(points.begin(), points.end(), point.asked,
                                        [](const auto& one, double asked) { return one.asked < asked; });
    if (place != points.end() && place->asked == point.asked)
        *place = point;
    else
        points.insert(place, point);
}

}  // namespace

std::optional<LoadCurve::Point> loadPoint(const RunSpec& spec, const std::optional<ServingFigures>& figures) {
    if (!figures || !figures->answersPerSecond || !figures->latencyMs.p95) return {};
    return LoadCurve::Point{spec.requests.perSecond,
                            *figures->answersPerSecond,
                            figures->latencyMs.p50.value_or(*figures->latencyMs.p95),
                            *figures->latencyMs.p95,
                            {}};
}

std::optional<LoadCurve::Knee> LoadCurve::knee() const {
    constexpr double kMinGrowth = 2, kMinSteepening = 4;
    if (points.size() < 3 || !std::ranges::all_of(points, [](const Point& point) { return point.p95 > 0; }))
        return {};
    const Point &first = points.front(), &last = points.back();
    const double run = last.answered - first.answered, rise = std::log(last.p95 / first.p95);
    if (!(run > 0) || !(rise > 0)) return {};
    const auto belowLine = [&](const Point& point) {
        return (point.answered - first.answered) / run - std::log(point.p95 / first.p95) / rise;
    };
    const Point& bend = *std::ranges::max_element(points.begin() + 1, points.end() - 1, {}, belowLine);
    const double riseAfter = std::log(last.p95 / bend.p95),
                 runAfter = std::max(0.0, last.answered - bend.answered);
    const bool steepens = riseAfter * (run - runAfter) >= kMinSteepening * (rise - riseAfter) * runAfter;
    if (riseAfter < std::log(kMinGrowth) || !steepens) return {};
    return Knee{bend.answered, bend.p95};
}

std::vector<LoadCurve> loadCurves(const KeptRuns& kept) {
    std::vector<LoadCurve> curves;
    std::vector<RunSpec> settings;
    std::string first;  ///< the name of a run of the first curve
    for (const KeptRuns::Entry& entry : kept.entries()) {
        const KeptRun& run = *entry.run;
        auto point = entry.shown && entry.isKept ? loadPoint(run.spec, run.serving) : std::nullopt;
        if (!point) continue;
        if (run.predictedServing) point->theory = run.predictedServing->latencyMs.mean;
        const RunSpec spec = ofAnyLoad(run.spec);
        const auto place = std::find(settings.begin(), settings.end(), spec) - settings.begin();
        if (static_cast<std::size_t>(place) == settings.size()) {
            settings.push_back(spec);
            const std::string& name = run.spec.name;
            if (curves.empty()) first = name;
            curves.push_back(
                {curves.empty() ? QString() : curveName(spec, settings.front(), name), entry.slot, {}});
            if (curves.size() == 2) curves.front().name = curveName(settings.front(), spec, first);
        }
        addByLoad(*point, curves[static_cast<std::size_t>(place)].points);
    }
    return curves;
}

}  // namespace rondo::ui
