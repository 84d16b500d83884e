#include "ui/pages/shared_cluster/cluster_tabs.h"

#include <QTabBar>
#include <QVBoxLayout>

#include "ui/pages/shared_cluster/training_panel.h"
#include "ui/pages/shared_cluster/views/gantt_view.h"
#include "ui/pages/shared_cluster/views/policies_view.h"
#include "ui/pages/shared_cluster/views/series_view.h"
#include "ui/pages/shared_cluster/views/sweep_view.h"

namespace rondo::ui {

ClusterTabs::ClusterTabs(ClusterDocument& document, ClusterFocus& focus, const ClusterSimulator& simulator,
                         ClusterTrainer& trainer)
    : document_(document),
      focus_(focus),
      simulator_(simulator),
      policies_(new PoliciesView(focus)),
      sweep_(new SweepView(focus)),
      training_(new TrainingPanel(focus, simulator, trainer)),
      views_{new GanttView(focus, GanttRows::Jobs), new GanttView(focus, GanttRows::Devices),
             new SeriesView(focus, ClusterSeries::Queue), policies_, sweep_} {
    setObjectName(QStringLiteral("clusterTabs"));
    setFocusProxy(nullptr);  // only the tab bar is a Tab stop
    setFocusPolicy(Qt::NoFocus);
    tabBar()->setAccessibleName(tr("Charts of the cluster"));
    tabBar()->setUsesScrollButtons(false);
    addPage(views_[0], "jobs", tr("Jobs"));
    addPage(views_[1], "devices", tr("Devices"));
    addPage(views_[2], "queue", tr("Queue"));
    addPage(policies_, "policies", tr("Policies"));
    addPage(sweep_, "checkpoints", tr("Checkpoints"));
    addPage(training_, "training", tr("Training"));
    connect(&simulator, &ClusterSimulator::changed, this, &ClusterTabs::onSimulatorChanged);
    connect(&focus, &ClusterFocus::indexChanged, this, [this] {
        if (!focus_.index()) policies_->setPolicies({}), sweep_->setSweep({});
    });
    connect(this, &QTabWidget::currentChanged, this, [this] {
        dropOutdated();
        computeShownTab();
    });
    connect(&trainer, &ClusterTrainer::runningChanged, this, [this, &trainer] {
        if (trainer.running()) setCurrentWidget(training_->parentWidget());
    });
    connect(policies_, &PoliciesView::policyChosen, &document, [&document](PolicyKind kind) {
        document.change("scheduler.kind", boost::json::value(nameOf(kind)));
    });
    connect(sweep_, &SweepView::intervalChosen, &document,
            [&document](double seconds) { document.change("checkpoint.interval_seconds", seconds); });
}

void ClusterTabs::addPage(QWidget* content, const char* name, const QString& title) {
    auto* page = new QWidget;
    page->setObjectName(QLatin1String(name));
    (new QVBoxLayout(page))->addWidget(content);
    addTab(page, title);
}

void ClusterTabs::themeChanged() {
    for (int i = 0; i < count(); ++i)
        widget(i)->layout()->setContentsMargins(theme().space(2), theme().space(1), theme().space(2),
                                                theme().space(1));
}

void ClusterTabs::showTab(const QString& name) {
    int found = 0;
    for (int i = 0; i < count(); ++i)
        if (widget(i)->objectName() == name) found = i;
    setCurrentIndex(found);
}

QAction& ClusterTabs::trainAction() const {
    return training_->action();
}

void ClusterTabs::onSimulatorChanged() {
    if (simulator_.current()) {
        setTabVisible(indexOf(training_->parentWidget()), training_->hasJobs());
        tabBar()->setIconSize(tabBar()->iconSize());  // QTabBar doesn't lay out again after setTabVisible()
        return computeShownTab();
    }
    job_.cancel();
    policiesCurrent_ = sweepCurrent_ = false;
    outdated_.start();
}

void ClusterTabs::dropOutdated() {
    if (!simulator_.problems().empty()) return;  // an empty view would say that it is being simulated
    if (!policiesCurrent_) policies_->setPolicies({});
    if (!sweepCurrent_) sweep_->setSweep({});
}

/// The settings are planned again, because the plan in a recording cannot be simulated.
void ClusterTabs::computeShownTab() {
    job_.cancel();
    if (!simulator_.current()) return;
    const auto compare = [settings = document_.settings()](const std::stop_token& stop) {
        const auto plan = planJobs(settings.assembled());
        if (plan) return indexPolicies(*plan, comparePolicies(*plan, {.history = true, .stop = stop}));
        return std::vector{
            IndexedPolicy{settings.common.scheduler.kind, {}, QString::fromStdString(plan.error())}};
    };
    const auto sweep = [settings =
                            document_.settings()](const std::stop_token& stop) -> Result<CheckpointSweep> {
        const auto plan = planJobs(settings.assembled());
        if (!plan) return plan.problems();
        return sweepCheckpointInterval(*plan, stop);
    };
    if (currentWidget() == policies_->parentWidget() && !policiesCurrent_)
        job_.start(compare, [this](std::vector<IndexedPolicy> policies) {
            policiesCurrent_ = true;
            policies_->setPolicies(std::move(policies));
        });
    if (currentWidget() == sweep_->parentWidget() && !sweepCurrent_)
        job_.start(sweep, [this](Result<CheckpointSweep> result) {
            sweepCurrent_ = true;
            sweep_->setSweep(std::move(result));
        });
}

}  // namespace rondo::ui
