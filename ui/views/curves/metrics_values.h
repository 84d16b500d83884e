#pragma once

#include <QStringList>
#include <array>
#include <optional>

#include "engine/model/resolved_run.h"

namespace rondo::ui {

class RunStore;
struct RunVerdict;

/// The number in the title of a plot, or on the metrics card. The lists hold alternative wordings, longest
/// first.
struct HeadlineMetric {
    QStringList names;
    QString value;  ///< "–" if it is unknown
    QStringList notes;
    QString tip;
    bool measured = false;
    QString scope =
        {};  ///< the steps that it describes, such as "mean" or "steps 3–14"; empty for the latest
};
using HeadlineMetrics = std::array<HeadlineMetric, 3>;

struct RunFigures {
    HeadlineMetrics
        headline;  ///< the three that describe the run best; in training, step time and traffic come first
    HeadlineMetric efficiency = {}, bubble = {}, link = {};
};

/// A number that has not been measured yet is the run's prediction, and its note says so.
RunFigures measuredMetrics(const RunStore& store, const RunVerdict& verdict);
/// The rate of the busiest link in the verdict's steps; not `measured` if no link has carried data.
HeadlineMetric busiestLinkMetric(const RunStore& store, const RunVerdict& verdict);
/// The same numbers for settings that have not run.
RunFigures predictedMetrics(const ResolvedRun& run);
/// Only their names.
RunFigures blankMetrics(const ResolvedRun& run);

/// The predicted step time of the workers that trained at this moment; empty if nothing has predicted it.
std::optional<double> predictedStepSeconds(const RunStore& store, double seconds);

bool hasUnequalAsynchronousWorkers(const RunSpec& spec);
/// True while unequal asynchronous workers have not all done their steps. The run's step count is then that
/// of the fastest worker, so its times can't be compared with theory, which describes the slowest.
bool countsFastestWorker(const RunStore& store);
/// The α-β formula of a step's communication time with its legend; empty if nothing is exchanged.
QString communicationFormulaText(const RunSpec& spec);

}  // namespace rondo::ui
