#pragma once

#include <QString>
#include <cstdint>
#include <optional>
#include <vector>

#include "engine/results/verdict.h"
#include "ui/kit/rank_words.h"
#include "ui/kit/theme.h"
#include "ui/run/store/focus.h"
#include "ui/views/topology/link_load.h"
#include "ui/views/topology/step_traffic.h"

namespace rondo::ui {

enum class Activity { Unknown, Computing, Transferring, Waiting };

/// What diagrams are drawn from: a run, or the settings of the next one, at one moment. TopologyView fills it
/// in and diagrams only read it. Ranks are numbered by RankPlaces: workers, servers, then late joiners.
struct DiagramScene {
    const Focus& focus;
    Theme theme = Theme::light();
    const RunStore* shownRun = nullptr;       ///< null while settings are previewed
    ResolvedRun preview = {};                 ///< the settings of the next run
    const RunStore* predictedStep = nullptr;  ///< one predicted step of the preview, if there is one
    Bottleneck bottleneck = {};               ///< measured, or predicted for a preview
    VerdictEvidence predicted = {.attack = AttackTally{}};  ///< for the verdict on a preview
    LinkLoad load = {};                                     ///< measured, or predicted for a preview
    std::vector<TimeSplit> timeSplit = {};                  ///< by rank, over the same interval as `load`
    bool editable = false;                                  ///< handles and hints for editing are shown
    bool showsPredictions = true;  ///< false: a preview shows only what the settings say
    /// In a lesson: nodes are larger, labels are fewer, and links show `traffic` instead of `load`.
    bool onStage = false;
    StepTraffic traffic = {};    ///< only on the stage
    double widestLinkBytes = 0;  ///< the bytes per step of the thickest line, which two pictures can share

    bool hasRun() const { return shownRun != nullptr; }
    const RunStore& run() const;  ///< an empty store for a preview
    /// The run, or the predicted step of a preview. It may be empty.
    const RunStore& events() const { return !shownRun && predictedStep ? *predictedStep : run(); }
    const ResolvedRun& resolved() const { return shownRun ? shownRun->resolved() : preview; }
    const RunSpec& spec() const { return resolved().spec(); }
    /// That of the settings, or the one that was measured in a class.
    const ClusterSpec& cluster() const;
    ClusterLinks links() const { return ClusterLinks(cluster(), workers()); }
    bool knowsBandwidth() const { return hasKnownBandwidth(spec()) || run().capacities().known(); }
    /// Null outside a class.
    const MeasuredMachine* machineOf(int rank) const { return run().capacities().machineOf(rank); }
    int workers() const;  ///< at the start; for federated runs, the clients that have ranks
    int servers() const { return serversOf(spec()); }
    /// The ranks of all workers, including those that joined later.
    std::vector<int> workerRanks() const;
    // The algorithm's ranks at moment(). They differ from the picture's once workers have left or joined.
    int presentWorkers() const { return hasRun() ? run().places().workersAt(moment()) : workers(); }
    int placeOf(int rank) const {
        return hasRun() ? run().places().placeOf(Rank{rank}, moment()).value : rank;
    }
    int rankAt(int place) const { return hasRun() ? run().places().rankAt(place, moment()).value : place; }
    bool isRegrouped() const { return hasRun() && run().places().isRegroupedAt(moment()); }
    double unit() const { return theme.fontPixels * 1.25; }  ///< about the height of a line of text
    double maxNodeSize() const { return (onStage ? 4.6 : 3.2) * unit(); }

    /// True at the time cursor or the playhead. Otherwise the picture summarises many steps.
    bool showsMoment() const;
    /// In run seconds: the time cursor, the playhead, or the end.
    double moment() const;
    std::optional<LaneSpan> spanOf(int rank) const;  ///< at moment()
    Activity activityOf(int rank) const;             ///< at moment()
    /// The mean fractions of time of `count` ranks. They add up to 1, or are all 0 if nothing is known.
    TimeSplit sharesOf(int rank, int count = 1) const;

    RankNames names() const;
    QString nameOf(int rank) const;    ///< "Worker 3", or the name of its machine in a class
    bool isPresent(int rank) const;    ///< false before a worker joins and after it leaves
    bool isByzantine(int rank) const;  ///< always false while attackers are hidden
    /// True at the end of a run that hung, for a rank that did not fail itself but waits for another.
    bool isBlocked(int rank) const;
    /// The fault in effect at moment(), or null.
    const FaultHappened* faultOf(int rank) const;
    const FaultHappened* faultOf(LinkId link) const;
    double speedOf(int rank) const;  ///< from the cluster's overrides; 1 is normal
    /// True if an override gives the worker a lower bandwidth or a higher latency than the others have.
    bool hasSlowNic(int rank) const;
    /// Ranks that must stay visible when others are grouped, most important first.
    std::vector<int> outliers() const;

    bool isBottleneck(int rank) const;     ///< the rank itself limits the run, not its link
    bool isBottleneck(LinkId link) const;  ///< LinkId{server, server} is a server's own link
    /// True if the link is the bottleneck and its peers are not, which earns it the fault colour.
    bool standsOut(LinkId link) const;
    bool isLimitedByUplinks() const;
    bool crossesRacks(LinkId link) const;
};

}  // namespace rondo::ui
