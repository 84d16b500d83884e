#include "ui/pages/shared_cluster/cluster_page.h"

#include <QBoxLayout>
#include <QSplitter>

#include "ui/kit/cards.h"
#include "ui/kit/controls.h"
#include "ui/kit/widgets.h"
#include "ui/pages/shared_cluster/cluster_form.h"
#include "ui/pages/shared_cluster/cluster_words.h"
#include "ui/pages/shared_cluster/opened_trace.h"
#include "ui/pages/shared_cluster/views/completion_view.h"
#include "ui/pages/shared_cluster/views/machines_view.h"
#include "ui/pages/shared_cluster/views/series_view.h"
#include "ui/views/panels/fitting_label.h"
#include "ui/views/panels/metrics_row.h"
#include "ui/views/panels/preset_hint.h"

namespace rondo::ui {

namespace {

constexpr double kClusterRightFraction = 0.335, kClusterBottomFraction = 0.39,
                 kComparisonBottomFraction = 0.46;

QString hintWithoutExample(const ClusterDocument& document) {
    if (document.trace())
        return ClusterPage::tr("%1 Use File → Trace columns to change how the table is read.")
            .arg(document.trace()->summary);
    return document.recording()
               ? ClusterPage::tr(
                     "This is a recording. Press Play to replay it. An edit simulates the cluster again.")
               : ClusterPage::tr(
                     "Every edit simulates the cluster again. Drag a worker to another machine to migrate "
                     "it.");
}

/// Adds what a trace recorded to the wordings of the simulated result.
QStringList besideRecorded(const QStringList& wordings, const ClusterDocument& document) {
    if (!document.trace()) return wordings;
    const QString& recorded = document.trace()->recorded;
    QStringList both;
    for (const QString& wording : wordings) both << wording + u' ' + recorded;
    return both << recorded << wordings;
}

}  // namespace

class ClusterPage::Metrics final : public MetricsRow {
  public:
    const HeadlineMetrics& metrics() const override { return shown_; }
    void present(const SimulatedJobs* jobs) {
        shown_ = clusterMetrics(jobs);
        update();
    }

  private:
    HeadlineMetrics shown_ = clusterMetrics(nullptr);
};

ClusterPage::ClusterPage(const Parts& parts, JobWorkloads workloads)
    : parts_(parts),
      form_(new ClusterForm(parts.document, parts.simulator, parts.focus, std::move(workloads),
                            parts.examples)),
      hint_(new PresetHint),
      banner_(surfaceFrame(Surface::Well)),
      finding_(new FittingLabel(banner_)),
      machines_(new MachinesView(parts.focus)),
      views_{machines_, new CompletionView(parts.focus),
             new SeriesView(parts.focus, ClusterSeries::Utilisation)},
      metrics_(new Metrics),
      tabs_(new ClusterTabs(parts.document, parts.focus, parts.simulator, parts.trainer)) {
    setObjectName(QStringLiteral("clusterPage"));
    finding_->setObjectName(QStringLiteral("clusterFinding"));
    finding_->setWordWrap(true);
    (new QHBoxLayout(banner_))->addWidget(finding_);
    makeCards();
    views_.insert(views_.end(), tabs_->views().begin(), tabs_->views().end());
    connectMachines();
    connect(&parts.simulator, &ClusterSimulator::changed, this, &ClusterPage::onSimulatorChanged);
    connect(&parts.document, &ClusterDocument::changed, this, [this](bool replaced) {
        if (replaced) onReplaced();
    });
}

void ClusterPage::makeCards() {
    auto* centre = new QVBoxLayout(centre_ = new QWidget);
    centre->addWidget(banner_);
    centre->addWidget(machines_, 1);
    auto* charts = new QVBoxLayout(charts_ = new QWidget);
    charts->addWidget(views_[1], 5);
    charts->addWidget(views_[2], 4);
    auto* rightColumn = new QWidget;
    QBoxLayout* right = gaplessBox(QBoxLayout::TopToBottom, rightColumn, kCardGap);
    right->addWidget(cardAround("clusterCharts", charts_), 1);
    right->addWidget(metricsCard_ = cardAround("clusterMetrics", metrics_));
    columns_ = splitterOf(Qt::Horizontal, cardAround("clusterMachines", centre_), rightColumn);
    rows_ = splitterOf(Qt::Vertical, columns_, cardAround("clusterBottom", tabs_));
    columns_->widget(0)->setMinimumSize(280, 200);
    rows_->widget(1)->setMinimumSize(400, 140);
    setSecondFraction(*columns_, kClusterRightFraction);

    auto* stage = new QVBoxLayout;
    stage->setSpacing(kCardGap / 2);
    auto* row = new QHBoxLayout(this);
    row->setContentsMargins(kCardGap, kCardGap, kCardGap, kCardGap);
    row->setSpacing(kCardGap);
    row->addWidget(formCard_ = cardAround("clusterForm", form_));
    row->addLayout(stage, 1);
    stage->addWidget(hint_);
    stage->addWidget(rows_, 1);
    formCard_->setMinimumHeight(1);
}

void ClusterPage::connectMachines() {
    connect(machines_, &MachinesView::moveRequested, this, [this](int job, int worker, int machine) {
        parts_.document.addItem(
            "migration.moves",
            {{"at_seconds", parts_.focus.cursor()}, {"job", job}, {"worker", worker}, {"machine", machine}});
    });
    connect(machines_, &MachinesView::failureRequested, this, [this](int machine) {
        parts_.document.addItem("failures.planned",
                                {{"at_seconds", parts_.focus.cursor()}, {"machine", machine}});
    });
}

void ClusterPage::themeChanged() {
    for (QWidget* card : {centre_, charts_}) {
        card->layout()->setContentsMargins(theme().space(2), theme().space(2), theme().space(2),
                                           theme().space(1));
        card->layout()->setSpacing(theme().space(2));
    }
    banner_->layout()->setContentsMargins(theme().space(3), 0, theme().space(3), 0);
    banner_->setFixedHeight(2 * QFontMetrics(titleFont(theme())).lineSpacing() + theme().space(2));
    hint_->setFixedHeight(hintRowHeight(theme()));
    hint_->setContentsMargins(theme().space(1), 0, 0, 0);
    columns_->widget(1)->setMinimumSize(theme().space(theme().sparse ? 64 : 80), 200);
    sizeCards();
}

void ClusterPage::showForm(bool on) {
    formCard_->setVisible(on);
    sizeCards();
}

void ClusterPage::showMetrics(bool on) {
    metricsCard_->setVisible(on);
}

void ClusterPage::resizeEvent(QResizeEvent*) {
    sizeCards();
}

void ClusterPage::sizeCards() {
    const int form = formCardWidth(*this, theme());
    formCard_->setFixedWidth(form);
    QWidget* right = columns_->widget(1);
    right->setVisible(width() - (formCard_->isHidden() ? 0 : form) >=
                      2 * right->minimumWidth() + theme().space(24));
}

void ClusterPage::onReplaced() {
    const Preset& example = parts_.document.example();
    hint_->set(example);
    form_->openSection({});
    tabs_->showTab(example.show.value(0));
    const bool compares = example.show.contains(u"policies") || example.show.contains(u"checkpoints");
    setSecondFraction(*rows_, compares ? kComparisonBottomFraction : kClusterBottomFraction);
    showResults();
}

void ClusterPage::onSimulatorChanged() {
    const ClusterSimulator& simulator = parts_.simulator;
    machines_->setEditable(simulator.current());
    if (simulator.current() || !simulator.problems().empty())
        showResults();
    else if (!outdated_.isActive())
        outdated_.start();
}

void ClusterPage::showResults() {
    outdated_.stop();
    const ClusterSimulator& simulator = parts_.simulator;
    const bool current = simulator.current();
    for (QWidget* view : {views_[0], views_[1], views_[2]}) setFaded(*view, !current);
    for (int i = 0; i < tabs_->count(); ++i) setFaded(*tabs_->widget(i), !current);
    metrics_->present(current ? &parts_.focus.index()->simulated() : nullptr);
    hint_->setNote(current ? note() : QString());
    hint_->setFallback(hintWithoutExample(parts_.document));
    if (current)
        showBanner(besideRecorded({simulator.finding().text, simulator.finding().brief}, parts_.document),
                   simulator.finding().warning);
    else if (simulator.problems().empty())
        showBanner({tr("The cluster is being simulated.")}, false);
    else
        showBanner(leadingSentences(clusterProblemText(simulator.problems().front(), parts_.document))
                       << tr("These settings cannot be simulated. Point here to see why."),
                   true);
}

/// What the user's last move did, or else what the simulation left out.
QString ClusterPage::note() const {
    const SimulatedJobs& jobs = parts_.focus.index()->simulated();
    const QString move = parts_.document.lastEdit() == "migration.moves" ? lastMoveText(jobs) : QString();
    return move.isEmpty() ? clusterNotesText(jobs, hint_->text().isEmpty()) : move;
}

void ClusterPage::showBanner(const QStringList& wordings, bool warning) {
    setSurface(*banner_, warning ? Surface::Warning : Surface::Well);
    restyle(*finding_, "textStyle", warning ? "title" : "body");
    finding_->setWordings(wordings);
}

}  // namespace rondo::ui
