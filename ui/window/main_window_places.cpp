#include "engine/settings/run_spec_json.h"
#include "ui/pages/classroom/class_page.h"
#include "ui/pages/classroom/hosted_class.h"
#include "ui/pages/planner/planner_place.h"
#include "ui/pages/runs/recorded_runs.h"
#include "ui/pages/runs/run_list.h"
#include "ui/pages/runs/runs_page.h"
#include "ui/pages/shared_cluster/cluster_place.h"
#include "ui/views/classroom/class_panel.h"
#include "ui/window/frame.h"
#include "ui/window/home_places.h"
#include "ui/window/main_window.h"
#include "ui/window/page_switcher.h"

namespace rondo::ui {

void MainWindow::makePlaces() {
    home_ = new HomePlaces(*frame_, *topBar().search(), *lessons_, session_, places_.resources);
    auto* classPage = new ClassPage(panels_->get<ClassPanel>(), *hosted_, *joined_, frame_);
    classPage->hide();
    frame_->setPage(Place::Class, [classPage] { return classPage; });
    frame_->setPage(Place::Runs, [this] {
        auto* page = new RunsPage(recordedRuns_->list(), session_);
        connect(page, &RunsPage::fileChosen, this, [this](const QString& file) { files_->open(file); });
        connect(page, &RunsPage::dialogWanted, files_, &SettingsFiles::openByDialog);
        return page;
    });
    pages_ = std::make_unique<PageSwitcher>(
        PageSwitcher::Parts{*this, *frame_, topBar(), *keys_, *files_, *transport_->actions().run, *hint_});
    pages_->add(Place::Planner, [this] { return makePlanner(); });
    pages_->add(Place::Cluster, [this] { return makeCluster(); });
}

Page::Context MainWindow::pageContext() {
    return {*this, session_, *messages_, recordedRuns_->showAction(),
            [this](QMenu& menu) { files_->addOpenEntries(menu); }};
}

std::unique_ptr<Page> MainWindow::makePlanner() {
    auto page = std::make_unique<PlannerPlace>(pageContext());
    connect(page.get(), &PlannerPlace::labWanted, this, &MainWindow::openPlan);
    return page;
}

PlannerPlace& MainWindow::planner() {
    return static_cast<PlannerPlace&>(pages_->page(Place::Planner));
}

void MainWindow::openPlan(const RunSpec& settings) {
    files_->openTemplate(settings);
    if (place() != Place::Lab) return;  // the user chose to keep unsaved settings
    panels_->show({QStringLiteral("timeline")});
    if (starter_->mayBegin()) startRun();
    showStatus(tr("The plan replaced the Lab's settings. Undo (Ctrl+Z) restores them."));
}

std::unique_ptr<Page> MainWindow::makeCluster() {
    auto page = std::make_unique<ClusterPlace>(
        pageContext(), *lab_,
        ClusterPlace::Paths{places_.engine.file, places_.resources,
                            places_.recordings + "/cluster-draft.json"},
        JobWorkloads{places_.resources + "/runs", [this] { return toJson(document_.validSpec()); }});
    connect(&page->files(), &ClusterFiles::opened, this, [this] { showPlace(Place::Cluster); });
    return page;
}

ClusterPlace& MainWindow::cluster() {
    return static_cast<ClusterPlace&>(pages_->page(Place::Cluster));
}

void MainWindow::openCluster(JobsSpec spec) {
    cluster().files().openSettings(std::move(spec));
}

}  // namespace rondo::ui
