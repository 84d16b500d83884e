#pragma once

#include <QString>
#include <map>
#include <memory>
#include <stop_token>
#include <vector>

#include "engine/base/result.h"
#include "engine/shared_cluster/trace/trace_options.h"

namespace rondo::ui {

/// How a table of jobs was read, and what else could be chosen.
struct OpenedTrace {
    struct Column {
        std::string reference;  ///< for TraceOptions
        QString title, example;
    };
    QString file;
    TraceOptions options;
    std::vector<Column> columns = {};
    std::map<std::string, QString> guesses =
        {};                 ///< the title of a column, by a path such as "trace.arrival"
    QString summary = {};   ///< the notes on the jobs, or why there are none
    QString recorded = {};  ///< a sentence about what happened on the real cluster
};

struct TraceReading {
    std::shared_ptr<const OpenedTrace> trace;  ///< null if the file is no table
    Result<JobsSpec> spec;                     ///< with a cluster that suits the jobs
};
/// Thread: any.
TraceReading readTraceFile(const QString& file, const TraceOptions& options,
                           const std::stop_token& stop = {});

}  // namespace rondo::ui
