#include <algorithm>
#include <map>

#include "engine/base/text.h"
#include "engine/exports/csv_lines.h"
#include "engine/exports/study_export.h"
#include "engine/studies/learning_curves.h"

namespace rondo {

namespace {

/// Those that some evaluation of some run has.
std::vector<Metric> metricsInHistories(const Study& study) {
    std::vector<Metric> metrics;
    for (std::size_t i = 0; i < kMetrics; ++i) {
        const auto metric = static_cast<Metric>(i);
        const auto hasIt = [metric](const Study::Run& run) {
            return std::ranges::any_of(run.report.history, [metric](const HistoryEntry& entry) {
                return valueIn(entry, metric).has_value();
            });
        };
        if (std::ranges::any_of(study.runs, hasIt)) metrics.push_back(metric);
    }
    return metrics;
}

void writeTexts(CsvLines& lines, const std::vector<std::string>& texts) {
    for (const std::string& text : texts) lines << csvCell(text);
}

void writeColumnsOf(CsvLines& lines, const std::vector<Metric>& metrics,
                    std::initializer_list<const char*> endings) {
    for (const Metric metric : metrics)
        for (const char* ending : endings) lines << std::string(infoOf(metric).column) + ending;
    lines.end();
}

void writeCurves(CsvLines& lines, const Study& study) {
    const std::vector<Metric> metrics = metricsInHistories(study);
    writeTexts(lines, study.keys);
    lines << (study.countsRounds() ? "round" : "step");
    writeColumnsOf(lines, metrics, {""});
    for (const Study::Run& run : study.runs)
        for (const HistoryEntry& entry : run.report.history) {
            writeTexts(lines, run.values);
            lines << entry.step;
            for (const Metric metric : metrics) lines << valueIn(entry, metric);
            lines.end();
        }
}

void writeBands(CsvLines& lines, const Study& study) {
    const std::vector<Metric> metrics = metricsInHistories(study);
    const SweepTable table = study.table();
    writeTexts(lines, table.keysButSeed());
    lines << (study.countsRounds() ? "round" : "step") << "runs";
    writeColumnsOf(lines, metrics, {"_mean", "_std"});
    for (const SweepGroup& group : table.groups()) {
        std::map<std::int64_t, std::map<Metric, Study::BandPoint>> byStep;
        for (const Metric metric : metrics)
            for (const Study::BandPoint& point : study.bandOf(group.finished, metric))
                byStep[point.step][metric] = point;
        for (const auto& [step, points] : byStep) {
            writeTexts(lines, group.values);
            lines << step << group.finished.size();
            for (const Metric metric : metrics)
                if (const auto point = points.find(metric); point != points.end())
                    lines << point->second.mean << point->second.deviation;
                else
                    lines << ""
                          << "";
            lines.end();
        }
    }
}

void writeSummary(CsvLines& lines, const Study& study) {
    const SweepTable table = study.table();
    const std::vector<Metric> metrics = table.summarised();
    writeTexts(lines, table.keysButSeed());
    lines << "runs"
          << "unfinished";
    writeColumnsOf(lines, metrics, {"_mean", "_std"});
    for (const SweepGroup& group : table.groups()) {
        writeTexts(lines, group.values);
        lines << group.finished.size() << group.rows.size() - group.finished.size();
        for (const Metric metric : metrics)
            if (const std::optional<SweepSummary>& summary = group.summaries.at(metric))
                lines << summary->mean << summary->deviation;
            else
                lines << ""
                      << "";
        lines.end();
    }
}

}  // namespace

std::string studyCsv(const Study& study, StudyTable table) {
    std::string bytes;
    CsvLines lines(bytes);
    if (table == StudyTable::Curve) writeCurves(lines, study);
    if (table == StudyTable::Bands) writeBands(lines, study);
    if (table == StudyTable::Summary) writeSummary(lines, study);
    return bytes;
}

}  // namespace rondo
