#include "ui/views/curves/comparison_text.h"

#include <algorithm>
#include <cmath>

namespace rondo::ui {

namespace {

using NamedCells = std::vector<std::pair<const char*, QString>>;

QString wholeCell(double value) {
    return cellOf(std::llround(value));
}

/// Spreadsheets rely on the names and the order of the columns, so those of new metrics come last.
NamedCells cellsOf(const QString& name, const KeptRun& run, std::optional<double> target) {
    using enum Metric;
    NamedCells cells{{"name", name},
                     {"algorithm", run.algorithm},
                     {"workers", cellOf(run.spec.workers)},
                     {"seed", cellOf(run.spec.seed)},
                     {"status", run.status}};
    std::vector<Metric> remaining = metricsIn(kInKeptRuns);
    const auto add = [&](const std::vector<Metric>& metrics) {
        for (const Metric metric : metrics) {
            const auto value = run.metrics[metric];
            const bool isWhole = value && (metric == Steps || infoOf(metric).unit == MetricUnit::Bytes);
            cells.emplace_back(metric == TrainLoss ? "final_loss" : infoOf(metric).column,
                               isWhole ? wholeCell(*value) : cellOf(value));
            std::erase(remaining, metric);
        }
    };
    add({Steps, Seconds, Traffic, TestAccuracy, TrainLoss});
    const auto reached = target ? run.reached(*target) : std::nullopt;
    cells.insert(cells.end(), {{"target_accuracy", cellOf(target)},
                               {"seconds_to_target", reached ? cellOf(reached->seconds) : QString()},
                               {"steps_to_target", reached ? cellOf(reached->step) : QString()},
                               {"payload_bytes_to_target", reached ? wholeCell(reached->bytes) : QString()}});
    add({ClientDownload, ClientUpload, ClientEnergy, RequestsPerSecond, LatencyP50, LatencyP95, LatencyP99,
         MachineSeconds, BackdoorAccuracy, Epsilon, LongestStageIdle, Activations, StepSeconds, PeakMemory,
         Bubble, MacroF1, TestLoss});
    add(std::vector(remaining));
    return cells;
}

}  // namespace

Sheet sheetOf(const KeptRuns& kept, std::optional<double> target) {
    Sheet sheet;
    for (const auto& [key, cell] : cellsOf({}, KeptRun{}, target)) sheet.header << QLatin1String(key);
    for (const KeptRuns::Entry& entry : kept.entries()) {
        QStringList& row = sheet.rows.emplace_back();
        for (const auto& [key, cell] : cellsOf(entry.name, *entry.run, target)) row << cell;
    }
    return sheet;
}

}  // namespace rondo::ui
