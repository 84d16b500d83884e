#include "ui/pages/shared_cluster/opened_trace.h"

#include <QFileInfo>

#include "engine/base/text_file.h"
#include "engine/shared_cluster/trace/job_trace.h"
#include "engine/shared_cluster/trace/trace_columns.h"
#include "ui/pages/shared_cluster/views/cluster_style.h"

namespace rondo::ui {

namespace {

void listTraceColumns(const TraceTable& table, OpenedTrace& trace) {
    constexpr std::size_t kMaxColumns = 500;
    const std::vector<std::string> firstRow = table.file.table.beginning(1).front();
    for (std::size_t column = 0; column < std::min(table.names.size(), kMaxColumns); ++column)
        trace.columns.push_back({table.file.referenceTo(column),
                                 QString::fromStdString(table.titleOf(column)),
                                 QString::fromStdString(firstRow[column])});
    const TraceColumns guess = chooseTraceColumns(table, {});
    for (const auto& [path, column] : {std::pair{"trace.arrival", guess.arrival},
                                       {"trace.devices", guess.devices},
                                       {"trace.instances", guess.instances},
                                       {"trace.duration", guess.duration},
                                       {"trace.start", guess.start},
                                       {"trace.end", guess.end},
                                       {"trace.name", guess.name}})
        if (column) trace.guesses[path] = QString::fromStdString(table.titleOf(*column));
}

}  // namespace

TraceReading readTraceFile(const QString& file, const TraceOptions& options, const std::stop_token& stop) {
    std::shared_ptr<OpenedTrace> trace;
    try {
        std::string bytes = valueOrThrow(beginningOf(file.toStdString(), kMaxTraceBytes + 1, stop));
        const TraceTable table =
            parseTraceTable(QFileInfo(file).fileName().toStdString(), std::move(bytes), false, stop);
        trace = std::make_shared<OpenedTrace>(OpenedTrace{QFileInfo(file).absoluteFilePath(), options});
        listTraceColumns(table, *trace);
        JobTrace read = readJobTrace(table, options, stop);
        trace->recorded = QString::fromStdString(
            read.recorded.text([](double seconds) { return elapsedText(seconds).toStdString(); }));
        read.notes.push_back(sizeClusterForJobs(read.spec));
        for (const std::string& note : read.notes) trace->summary += QString::fromStdString(note) + u' ';
        trace->summary.chop(1);
        return {trace, std::move(read.spec)};
    } catch (const BadInput& bad) {
        // The window has no use for the paths of --set.
        Problem problem = bad.problems().front();
        if (problem.where.starts_with("trace.")) problem.where.clear();
        if (trace) trace->summary = QString::fromStdString(problem.text());
        return {trace, problem};
    } catch (const DataCancelled& cancelled) {
        return {nullptr, Problem{file.toStdString(), cancelled.what()}};
    }
}

}  // namespace rondo::ui
