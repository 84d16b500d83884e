#include "ui/pages/lab/panel_table.h"

#include <type_traits>

#include "ui/pages/course/views/client/sent_values_view.h"
#include "ui/pages/course/views/client/trigger_view.h"
#include "ui/pages/course/views/client/updates_view.h"
#include "ui/pages/course/views/client/worker_paths_view.h"
#include "ui/pages/lab/answer_view.h"
#include "ui/pages/lab/run_picture.h"
#include "ui/pages/planner/step_parts_view.h"
#include "ui/tr.h"
#include "ui/views/charts/boundary_view.h"
#include "ui/views/charts/consensus_view.h"
#include "ui/views/charts/load_view.h"
#include "ui/views/charts/update_view.h"
#include "ui/views/classroom/class_panel.h"
#include "ui/views/comparison/sweep_panel.h"
#include "ui/views/curves/curve_plot.h"
#include "ui/views/inference/curious_panel.h"
#include "ui/views/inference/predictions_view.h"
#include "ui/views/memory/memory_view.h"
#include "ui/views/outside/breakdown_view.h"
#include "ui/views/outside/output_view.h"
#include "ui/views/panels/client_panel.h"
#include "ui/views/panels/comparison_panel.h"
#include "ui/views/panels/compression_panel.h"
#include "ui/views/panels/results_view.h"
#include "ui/views/panels/serving_panel.h"
#include "ui/views/panels/staleness_panel.h"
#include "ui/views/schedules/schedule_board.h"
#include "ui/views/timeline/timeline_view.h"
#include "ui/views/topology/topology_view.h"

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

/// The same for a view that also draws the previous run.
template <class Make>
auto withPrevious(const KeptRuns& kept, Make make) {
    return [&kept, make](Focus& focus) {
        auto* view = make(focus);
        view->setKept(kept);
        return view;
    };
}

template <class View>
auto pictureOf(const RunStore& store, const KeptRuns& kept, const QString& title) {
    return
        [&store, &kept, title](Focus& focus) { return new RunPicture(new View, title, store, kept, focus); };
}

/// Two plots can be named like panels.
bool namesPlot(const QString& name) {
    return name == u"stepTime" || name == u"bandwidth";
}

/// Makes the panel called `only`, or all of them if that is empty.
std::vector<Panel> makePanels(std::string_view only, const RunStore& store, Focus& focus, KeptRuns& kept,
                              ClassNames& names, RoomKeeper& room, const PanelActions& actions) {
    using enum PanelPlace;
    const auto curves = [&store, &kept](Focus& of) {
        auto* made = new CurvePlot(store, of);
        made->setKept(kept);
        return made;
    };
    const auto compare = [&kept, actions](Focus&) { return new ComparisonPanel(kept, actions.reference); };
    const auto serving = [&store, &kept, actions](Focus&) {
        return new ServingPanel(store, kept, actions.knee);
    };
    const auto compression = [&store, &kept](Focus&) { return new CompressionPanel(store, kept); };
    const auto schedules = [](Focus&) { return new ScheduleBoard; };
    const auto classes = [&room](Focus&) { return new ClassPanel(room); };
    const auto hasWeights = [](const RunSpec& spec) { return !spec.weights.modelled; };
    std::vector<Panel> panels;
    const auto add = [&](const char* name, const QString& tab, PanelPlace place, auto make,
                         bool (*concerns)(const RunSpec&) = nullptr) {
        if (!only.empty() && only != name) return;
        panels.push_back(panel(name, tab, place, focus, make));
        if (concerns) panels.back().concerns = concerns;
    };
    add("topology", {}, Picture, ofRun<TopologyView>(store));
    add("curves", {}, Curves, curves);
    add("load", {}, Curves, withPrevious(kept, ofRun<LoadView>(store)));
    add("stepParts", {}, Curves, ofRun<StepPartsView>(store));
    add("timeline", tr("Timeline"), Lower, ofRun<TimelineView>(store));
    add("serving", tr("Serving"), Lower, serving);
    add("clients", tr("Clients"), Lower, ofRun<ClientPanel>(store));
    add("schedules", tr("Schedules"), Stage, schedules);
    add("consensus", tr("Consensus"), Lower, withPrevious(kept, ofRun<ConsensusView>(store)));
    add("staleness", tr("Staleness"), Lower, ofRun<StalenessPanel>(store));
    add("compression", tr("Compression"), Lower, compression);
    add("updates", tr("Updates"), Lower, ofRun<UpdateView>(store));
    add("operations", tr("Breakdown"), Lower, ofRun<BreakdownView>(store));
    add("output", tr("Output"), Lower, ofRun<OutputView>(store));
    add("compare", tr("Compare"), Lower, compare);
    add("results", tr("Results"), Lower, ofRun<ResultsView>(store));
    add("memory", tr("Memory"), Lower, withPrevious(kept, ofRun<MemoryView>(store)));
    add("data", tr("Data"), Lower, withPrevious(kept, ofRun<BoundaryView>(store, names)), hasWeights);
    add("predictions", tr("Predictions"), Lower, ofRun<PredictionsView>(store, names), hasWeights);
    add("curious", tr("Gradient inversion"), Lower, ofRun<CuriousPanel>(store));
    add("updateVectors", tr("Update vectors"), Lower,
        pictureOf<UpdatesView>(store, kept, tr("The updates of round 1")),
        [](const RunSpec& spec) { return clientsOf(spec) && !usesSecureAggregation(spec.privacy); });
    add("workerModels", tr("Models"), Lower,
        pictureOf<WorkerPathsView>(store, kept, tr("The workers' models")), [](const RunSpec& spec) {
            return ConsensusView::concerns(spec) && !clientsOf(spec) && serversOf(spec) == 0;
        });
    add("sentValues", tr("Sent values"), Lower,
        pictureOf<SentValuesView>(store, kept, tr("What is sent of a gradient")), CompressionPanel::concerns);
    add("trigger", tr("Trigger"), Lower, pictureOf<TriggerView>(store, kept, tr("What the trigger does")),
        [](const RunSpec& spec) { return std::holds_alternative<BackdoorAttack>(spec.attack); });
    add("sweep", tr("Sweep"), Lower, [](Focus&) { return new SweepPanel; });
    add("answer", tr("Chart"), Answer, [](Focus&) { return new AnswerView; });
    add("class", tr("Machines"), Class, classes);
    const QStringList ofRuns{"consensus", "staleness",     "updates",      "results",    "predictions",
                             "curious",   "updateVectors", "workerModels", "sentValues", "trigger"};
    const QStringList ofSettings{"topology", "stepParts", "timeline", "schedules", "compare", "memory",
                                 "data",     "curious",   "sweep",    "class",     "answer"};
    const QStringList ofOutside{"topology", "curves",  "timeline", "operations",
                                "output",   "compare", "class",    "answer"};
    for (Panel& one : panels) {
        one.needsRun = ofRuns.contains(QLatin1String(one.name));
        one.followsSettings = ofSettings.contains(QLatin1String(one.name));
        one.showsOutside = ofOutside.contains(QLatin1String(one.name));
    }
    return panels;
}

}  // namespace

QString panelNameFor(const QString& name) {
    if (namesPlot(name)) return QStringLiteral("curves");
    if (name == u"map" || name == u"network") return QStringLiteral("topology");
    if (name == u"stepPair") return QStringLiteral("timeline");  // a released name
    if (!PredictionsView::sectionTitle(name).isEmpty()) return QStringLiteral("predictions");
    return ResultsView::sectionTitle(name).isEmpty() ? name : QStringLiteral("results");
}

QString panelSectionTitle(const QString& name) {
    if (name == u"map") return tr("Map");
    if (name == u"network") return tr("Network");
    if (namesPlot(name)) return infoOf(*quantityNamed(name)).titles.first();
    return ResultsView::sectionTitle(name) + PredictionsView::sectionTitle(name);
}

std::vector<Panel> panelTable(const RunStore& store, Focus& focus, KeptRuns& kept, ClassNames& names,
                              RoomKeeper& room, const PanelActions& actions) {
    return makePanels({}, store, focus, kept, names, room, actions);
}

std::optional<Panel> panelNamed(std::string_view name, const RunStore& store, Focus& focus, KeptRuns& kept,
                                ClassNames& names, RoomKeeper& room, const PanelActions& actions) {
    const QString wanted = QString::fromUtf8(name);
    std::vector<Panel> panels =
        makePanels(panelNameFor(wanted).toStdString(), store, focus, kept, names, room, actions);
    if (panels.empty()) return std::nullopt;
    if (namesPlot(wanted))
        panels.front().setPlots({wanted});
    else if (panels.front().showSection)
        panels.front().showSection(wanted);
    return std::move(panels.front());
}

}  // namespace rondo::ui
