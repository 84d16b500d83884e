#pragma once

#include <QStringList>
#include <array>

#include "engine/model/resolved_run.h"

namespace rondo::ui {

class RunStore;
struct RunVerdict;

/// One large number of the metrics card. The lists hold alternative wordings, longest first.
struct HeadlineMetric {
    QStringList names;
    QString value;  ///< "–" if it is unknown
    QStringList notes;
    QString tip;
    bool measured = false;
};
using HeadlineMetrics = std::array<HeadlineMetric, 3>;

/// The three numbers that describe the run best. One that has not been measured yet is the run's prediction,
/// and its note says so.
HeadlineMetrics measuredMetrics(const RunStore& store, const RunVerdict& verdict);
/// The same numbers for settings that have not run.
HeadlineMetrics predictedMetrics(const ResolvedRun& run);
/// Only their names.
HeadlineMetrics blankMetrics(const ResolvedRun& run);

/// True while unequal asynchronous workers have not all done their steps. The run's step count is then that
/// of the fastest worker, so its times can't be compared with theory, which describes the slowest.
bool countsFastestWorker(const RunStore& store);
/// The α-β formula of a step's communication time with its legend; empty if nothing is exchanged.
QString communicationFormulaText(const RunSpec& spec);

}  // namespace rondo::ui
