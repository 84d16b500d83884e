// CurvePlot: its curves as a table.
#include <algorithm>
#include <array>
#include <map>
#include <utility>

#include "ui/views/curves/curve_canvas.h"
#include "ui/views/curves/curve_plot.h"

namespace rondo::ui {

namespace {

/// Spreadsheets rely on the order of the columns, so new ones come last.
constexpr auto kSheetQuantities = [] {
    using enum CurveQuantity;
    return std::array{Loss,
                      Accuracy,
                      Backdoor,
                      Epsilon,
                      TestLoss,
                      F1,
                      ClientAccuracy,
                      Drift,
                      StepTime,
                      PredictedStepTime,
                      Link,
                      Capacity,
                      Traffic,
                      Efficiency,
                      Bubble,
                      Staleness,
                      R2,
                      Rmse,
                      Auc};
}();

using ExactCurves = std::map<CurveQuantity, std::vector<CurvePoint>>;

/// A step and the evaluation after it get a row each. `exact` takes precedence over the thinned curves.
void addCurveRows(Sheet& sheet, const QString& run, const RunCurves& curves, const ExactCurves& exact) {
    const qsizetype firstColumn = sheet.header.size() - std::ssize(kSheetQuantities);
    std::map<std::pair<int, int>, QStringList> rows;
    for (qsizetype i = 0; i < std::ssize(kSheetQuantities); ++i) {
        const CurveQuantity quantity = kSheetQuantities[static_cast<std::size_t>(i)];
        const auto found = exact.find(quantity);
        for (const CurvePoint& point : found == exact.end() ? curves[quantity].points() : found->second) {
            QStringList& row = rows[{point.done, point.step}];
            if (row.isEmpty())
                row = {run, cellOf(point.done), cellOf(point.done / curves.stepsPerEpoch()),
                       cellOf(point.seconds), cellOf(static_cast<qint64>(point.bytes))};
            row.resize(sheet.header.size());
            row[firstColumn + i] = cellOf(point.value);
        }
    }
    for (auto& [place, row] : rows) sheet.rows.push_back(std::move(row));
}

ExactCurves exactCurvesOf(const RunStore& store) {
    ExactCurves exact;
    for (const StepPoint& one : store.steps()) {
        CurvePoint point{one.step, one.seconds, one.loss, static_cast<double>(one.payloadBytes),
                         one.step + 1};
        if (!store.spec().weights.modelled) exact[CurveQuantity::Loss].push_back(point);
        point.value = one.seconds - one.begin;
        exact[CurveQuantity::StepTime].push_back(point);
    }
    for (const Evaluated& one : store.evaluations()) {
        CurvePoint point{one.step, secondsOf(one.stamp.at), one.testLoss,
                         static_cast<double>(one.payloadBytes), one.step};
        exact[CurveQuantity::TestLoss].push_back(point);
        for (const auto& [metric, value] : scoresIn(one)) {
            point.value = value;
            exact[quantityOf(metric)].push_back(point);
        }
    }
    return exact;
}

}  // namespace

Sheet CurvePlot::sheet() const {
    Sheet sheet{{QStringLiteral("run"), QStringLiteral("step"), QStringLiteral("epoch"),
                 QStringLiteral("seconds"), QStringLiteral("payload_bytes")},
                {}};
    for (const CurveQuantity quantity : kSheetQuantities)
        sheet.header << QLatin1String(infoOf(quantity).column);
    const KeptRuns::Entry* own = kept_ ? kept_->entryOf(store_) : nullptr;
    if (store_.hasRun() && (!own || own->shown))
        addCurveRows(sheet, own ? own->name : QString::fromStdString(store_.spec().name), canvas_->curves(),
                     exactCurvesOf(store_));
    if (!kept_) return sheet;
    for (const KeptRuns::Entry& entry : kept_->entries())
        if (entry.shown && &entry != own)
            addCurveRows(
                sheet, entry.name, RunCurves(*entry.run),
                {{CurveQuantity::Loss, entry.run->loss}, {CurveQuantity::Accuracy, entry.run->accuracy}});
    return sheet;
}

}  // namespace rondo::ui
