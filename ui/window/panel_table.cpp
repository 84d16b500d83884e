#include "ui/window/panel_table.h"

#include <type_traits>

#include "ui/answers/ask_panel.h"
#include "ui/answers/curious_panel.h"
#include "ui/answers/mistakes_panel.h"
#include "ui/charts/bandwidth_view.h"
#include "ui/charts/boundary_view.h"
#include "ui/charts/consensus_view.h"
#include "ui/charts/load_view.h"
#include "ui/charts/step_time_view.h"
#include "ui/charts/update_view.h"
#include "ui/charts/why_view.h"
#include "ui/collectives/chunk_view.h"
#include "ui/curves/curve_plot.h"
#include "ui/panels/client_panel.h"
#include "ui/panels/comparison_panel.h"
#include "ui/panels/compression_panel.h"
#include "ui/panels/race_panel.h"
#include "ui/panels/results_panel.h"
#include "ui/panels/serving_panel.h"
#include "ui/panels/staleness_panel.h"
#include "ui/room/class_panel.h"
#include "ui/timeline/timeline_view.h"
#include "ui/topology/topology_view.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

/// Makes a widget of the run that is shown.
template <class View>
auto ofRun(const RunStore& store) {
    return [&store](Focus& focus) {
        if constexpr (std::is_constructible_v<View, const RunStore&, Focus&>)
            return new View(store, focus);
        else
            return new View(store);
    };
}

/// The same, with the names of the classes in its data.
template <class View>
auto ofRun(const RunStore& store, ClassNames& names) {
    return [&store, &names](Focus&) { return new View(store, names); };
}

Panel onlyIf(bool (*concerns)(const RunSpec&), Panel panel) {
    panel.concerns = concerns;
    return panel;
}

}  // namespace

std::vector<Panel> panelTable(const RunStore& store, Focus& focus, KeptRuns& kept, ClassNames& names,
                              RoomKeeper& room, const QString& engine, const PanelActions& actions) {
    using enum PanelPlace;
    const auto curves = [&store, &kept, actions](Focus& of) {
        auto* made = new CurvePlot(store, of);
        made->setKept(kept);
        made->setKeepAction(actions.keep);
        return made;
    };
    const auto compare = [&kept, actions](Focus&) {
        return new ComparisonPanel(kept, actions.keep, actions.reference);
    };
    const auto serving = [&store, &kept, actions](Focus&) {
        return new ServingPanel(store, kept, actions.knee);
    };
    const auto compression = [&store, &kept](Focus&) { return new CompressionPanel(store, kept); };
    const auto schedules = [engine](Focus&) { return new RacePanel(engine); };
    const auto classes = [&room](Focus&) { return new ClassPanel(room); };
    const auto hasLinks = [](const RunSpec& spec) { return traitsOf(spec).layout != RankLayout::Alone; };
    const auto hasSteps = [](const RunSpec& spec) { return !serves(spec); };
    const auto hasWeights = [](const RunSpec& spec) { return !spec.weights.modelled; };
    return {
        panel("topology", {}, Picture, focus, ofRun<TopologyView>(store)),
        panel("curves", {}, Curves, focus, curves),
        panel("load", {}, Curves, focus, ofRun<LoadView>(store)),
        panel("timeline", tr("Timeline"), Lower, focus, ofRun<TimelineView>(store)),
        panel("serving", tr("Serving"), Lower, focus, serving),
        panel("clients", tr("Clients"), Lower, focus, ofRun<ClientPanel>(store)),
        panel("schedules", tr("Schedules"), Lower, focus, schedules),
        panel("consensus", tr("Consensus"), Lower, focus, ofRun<ConsensusView>(store)),
        panel("staleness", tr("Staleness"), Lower, focus, ofRun<StalenessPanel>(store)),
        panel("compression", tr("Compression"), Lower, focus, compression),
        panel("chunks", tr("Chunks"), Lower, focus, ofRun<ChunkView>(store)),
        panel("updates", tr("Updates"), Lower, focus, ofRun<UpdateView>(store)),
        panel("compare", tr("Compare"), Lower, focus, compare),
        panel("results", tr("Results"), Lower, focus, ofRun<ResultsPanel>(store)),
        onlyIf(hasLinks, panel("bandwidth", tr("Bandwidth"), Lower, focus, ofRun<BandwidthView>(store))),
        onlyIf(hasSteps, panel("stepTime", tr("Step time"), Lower, focus, ofRun<StepTimeView>(store))),
        onlyIf(hasSteps, panel("why", tr("Why"), Lower, focus, ofRun<WhyView>(store))),
        onlyIf(hasWeights, panel("data", tr("Data"), Lower, focus, ofRun<BoundaryView>(store, names))),
        onlyIf(hasWeights, panel("ask", tr("Ask"), Lower, focus, ofRun<AskPanel>(store, names))),
        onlyIf(hasWeights,
               panel("mistakes", tr("Mistakes"), Lower, focus, ofRun<MistakesPanel>(store, names))),
        panel("curious", tr("Gradient inversion"), Lower, focus, ofRun<CuriousPanel>(store)),
        panel("class", tr("Class"), Class, focus, classes),
    };
}

}  // namespace rondo::ui
