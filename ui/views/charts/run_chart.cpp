#include "ui/views/charts/run_chart.h"

#include <QMouseEvent>
#include <algorithm>
#include <cmath>
#include <limits>
#include <numeric>

#include "ui/kit/faults.h"
#include "ui/kit/number_text.h"
#include "ui/run/store/run_forks.h"
#include "ui/tr.h"

namespace rondo::ui {

RunChartSpec stepTimeChart(const RunStore& store) {
    constexpr std::size_t kMaxPoints = 256;
    const auto& steps = store.steps();
    const std::size_t perPoint = steps.size() / kMaxPoints + 1;
    const bool rounds = traitsOf(store.spec()).hasClients();
    const QString title = rounds ? tr("Round time") : tr("Step time");
    RunChartSpec made{{{rounds ? tr("Round") : tr("Step"), wholeText},
                       {title, durationText},
                       {},
                       {},
                       tr("Step times appear once the first step has finished.")}};
    ChartSeries mean{perPoint == 1 ? title : tr("%1, mean of %2").arg(title).arg(perPoint), {}};
    ChartSeries slowest{tr("Slowest"), {}};
    for (std::size_t first = 0; first < steps.size(); first += perPoint) {
        const std::size_t end = std::min(first + perPoint, steps.size());
        made.chart.xs.push_back(stepNumber(steps[end - 1].step));
        made.ends.push_back(steps[end - 1].seconds);
        mean.values.push_back((made.ends.back() - steps[first].begin) / static_cast<double>(end - first));
        slowest.values.push_back(store.stepHistory().durations().over(first, end).most);
    }
    made.chart.series = {mean};
    const auto addTheory = [&](const QString& name, std::optional<double> seconds) {
        if (!seconds) return;
        ChartSeries theory{name, {}, true};
        const double fork = forkSeconds(store);  // a branch had other settings before
        for (const double end : made.ends)
            theory.values.push_back(end > fork ? *seconds : std::numeric_limits<double>::quiet_NaN());
        made.chart.series.push_back(std::move(theory));
    };
    addTheory(tr("Predicted"), store.prediction().stepSeconds);
    addTheory(tr("Compute alone"), store.prediction().computeSeconds);
    if (perPoint > 1) made.chart.series.push_back(std::move(slowest));
    return made;
}

RunChartSpec bandwidthChart(const RunStore& store) {
    constexpr int kPoints = 128;
    const auto gigabits = [](double bytes) { return bytes * 8 / 1e9; };
    RunChartSpec made{{{tr("Time"), durationText},
                       {tr("Bandwidth (Gbit/s)"), gigabitsText},
                       {},
                       {},
                       tr("Traffic appears once the first message has arrived.")}};
    const auto link = store.linkHistory().busiest(store.capacities());
    if (!link) return made;
    for (int point = 1; point <= kPoints; ++point) made.ends.push_back(store.duration() * point / kPoints);
    made.chart.xs = made.ends;
    const auto addDirection = [&](const QString& name, bool outgoing) {
        const LinkDirection direction{*link, outgoing};
        std::vector<double> rates = store.linkHistory().rates(direction, 0, store.duration(), kPoints,
                                                              store.capacities().of(direction));
        std::ranges::transform(rates, rates.begin(), gigabits);
        made.chart.series.push_back({name, std::move(rates)});
    };
    const bool duplex = link->kind != NetworkLink::Kind::Medium;
    addDirection((duplex ? tr("%1: out") : tr("%1")).arg(linkName(*link, store)), true);
    if (duplex) addDirection(tr("In"), false);
    if (const auto capacity = store.capacities().of({*link}))
        made.chart.series.push_back(
            {tr("Capacity"), std::vector(made.ends.size(), gigabits(*capacity)), true});
    return made;
}

RunChart::RunChart(const RunStore& store, Focus& focus, Describe describe) : store_(store), focus_(focus) {
    setMouseTracking(true);
    const auto follow = [this, describe] {
        RunChartSpec next = describe(store_);
        ends_ = std::move(next.ends);
        present(std::move(next.chart));
    };
    connect(&store, &RunStore::changed, this, follow);
    connect(&focus, &Focus::cursorChanged, this, [this] { update(); });
    follow();
}

std::function<double(double)> RunChart::timeScale(const PlotFrame& plot) const {
    return [this, plot](double seconds) {
        const auto point = std::upper_bound(ends_.begin(), ends_.end() - 1, seconds);
        return plot.xOf(spec().xs[static_cast<std::size_t>(point - ends_.begin())]);
    };
}

void RunChart::paintEvent(QPaintEvent* event) {
    LineChart::paintEvent(event);
    const auto plot = frame();
    if (!plot) return;
    QPainter painter(this);
    const auto xOf = timeScale(*plot);
    const QRectF& area = plot->area;
    paintFaults(painter,
                FaultLayout::of(timesOf(store_.faults()), xOf, ends_.back(), area.left(), area.right()),
                store_.faults(), RankNames::of(store_), area, theme());
    if (const auto cursor = focus_.cursor())
        painter.fillRect(QRectF(std::round(xOf(*cursor)), area.top(), 1, area.height()), theme().accent);
}

QString RunChart::tipAt(QPointF point) const {
    const auto plot = frame();
    if (!plot) return {};
    const auto faults = faultsAt(timesOf(store_.faults()), timeScale(*plot), ends_.back(), point.x());
    const QString tip = LineChart::tipAt(point);
    return faults.empty()
               ? tip
               : tip + u'\n' + faultTips(store_.faults(), faults, store_.spec(), RankNames::of(store_));
}

void RunChart::mouseMoveEvent(QMouseEvent* event) {
    const auto plot = frame();
    if (!plot || !plot->area.contains(event->position())) return focus_.setCursor({});
    const std::size_t index = nearestIndex(*plot, event->position().x());
    focus_.setCursor(std::midpoint(index > 0 ? ends_[index - 1] : 0.0, ends_[index]));
}

void RunChart::leaveEvent(QEvent*) {
    focus_.setCursor({});
}

}  // namespace rondo::ui
