#pragma once

#include <QStringList>

#include "ui/views/curves/kept_runs.h"

namespace rondo::ui {

/// What a change of the settings did: "Test accuracy is 88% with the median, and 10% with the average."
struct ChangeOutcome {
    QStringList wordings;  ///< longest first; empty if there is nothing to compare
    bool alert = false;    ///< the changed run failed at its task

    /// In the question's measure, or else in the two metrics that matter most among those that differ.
    static ChangeOutcome of(const RunOutcome& changed, const RunOutcome& previous,
                            const ExampleQuestion& question, bool hideAttack);
    /// The same, but outside of an example's question it compares accuracy only at equal samples or equal
    /// time.
    static ChangeOutcome of(const KeptRun& changed, const KeptRun& previous, const ExampleQuestion& question,
                            bool hideAttack);
    /// `runs` as for answerWordings(); the first one decides the alert.
    static ChangeOutcome of(const std::vector<Metric>& measure, const std::vector<NamedOutcome>& runs);
};

/// The metrics by which to compare two runs that answer no question, most important first; at most two.
std::vector<Metric> measureBetween(const RunOutcome& a, const RunOutcome& b);

}  // namespace rondo::ui
