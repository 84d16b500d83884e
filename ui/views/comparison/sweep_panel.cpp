#include "ui/views/comparison/sweep_panel.h"

#include <QBoxLayout>
#include <QComboBox>

#include "ui/kit/widgets.h"
#include "ui/run/sources/background_runs.h"
#include "ui/views/panels/fitting_label.h"

namespace rondo::ui {

SweepPanel::SweepPanel()
    : title_(new FittingLabel(this)),
      status_(new FittingLabel(this)),
      metrics_(new QComboBox(this)),
      cancel_(styledButton(tr("Cancel"), ButtonStyle::Link, this)),
      chart_(new LineChart(this)) {
    setAccessibleName(tr("Sweep of a setting"));
    setFocusPolicy(Qt::ClickFocus);
    title_->setProperty("textStyle", "title");
    status_->setProperty("textStyle", "caption");
    metrics_->setAccessibleName(tr("Metric"));
    metrics_->setSizeAdjustPolicy(QComboBox::AdjustToContents);
    auto* head = new QHBoxLayout;
    head->addWidget(title_, 1);
    head->addWidget(cancel_);
    head->addWidget(metrics_);
    auto* column = new QVBoxLayout(this);
    column->addLayout(head);
    column->addWidget(chart_, 1);
    column->addWidget(status_);
    connect(metrics_, &QComboBox::textActivated, this, [this](const QString& metric) {
        chosenMetric_ = metric;
        refresh();
    });
    connect(cancel_, &QPushButton::clicked, this, [this] {
        cancel();
        refresh();
    });
    refresh();
}

void SweepPanel::themeChanged() {
    layout()->setContentsMargins(theme().space(3), theme().space(1), theme().space(2), theme().space(1));
    layout()->setSpacing(theme().space(1));
}

void SweepPanel::paintEvent(QPaintEvent*) {
    QPainter(this).fillRect(rect(), theme().panel);
}

void SweepPanel::setEngine(const QString& engine) {
    trainer_ = new BackgroundRuns(engine, this);
    const auto fail = [this](const RunOrder& /*order*/, const QString& why) {
        failure_ = why;
        refresh();
    };
    connect(trainer_, &BackgroundRuns::failed, this, fail);
    connect(trainer_, &BackgroundRuns::finished, this,
            [this, fail](const RunOrder& order, const RunOutcome& outcome, const QString& error) {
                const auto place = std::ranges::find(training_, order.spec, &Training::spec);
                const std::size_t point = place->point;
                training_.erase(place);
                if (outcome.ending.state == RunState::Failed) return fail(order, error);
                points_.at(point).measured = outcome.metrics;
                ++trained_;
                refresh();
            });
}

bool SweepPanel::trains() const {
    return trainer_ && sweepNeedsTraining(run_.spec(), axis_.path);
}

bool SweepPanel::underWay() const {
    return job_.pending() || (trainer_ && trainer_->isRunning());
}

void SweepPanel::cancel() {
    job_.cancel();
    if (trainer_) trainer_->cancel();
}

void SweepPanel::trainAll() {
    for (std::size_t i = 0; trains() && i < points_.size(); ++i) {
        const auto swept = points_[i].valid ? sweptRun(run_, axis_.path, points_[i].value) : std::nullopt;
        if (!swept) continue;
        training_.push_back({i, swept->spec()});
        trainer_->start({swept->spec()});
    }
    refresh();
}

void SweepPanel::sweep(SweepAxis axis) {
    axis_ = std::move(axis);
    chosenMetric_.clear();
    start();
}

void SweepPanel::setPreview(const ResolvedRun& next) {
    outdated_ |= next.spec() != run_.spec();
    run_ = next;
    if (outdated_) isVisible() ? start() : cancel();
}

void SweepPanel::showEvent(QShowEvent*) {
    if (outdated_) start();
}

void SweepPanel::setShowsPredictions(bool on) {
    showsPredictions_ = on;
    refresh();
}

void SweepPanel::mirror(const SweepPanel& shown) {
    title_->setWordings({shown.title_->fullText()});
    status_->setWordings(shown.statusWordings());
    chart_->present(shown.chart_->spec());
}

void SweepPanel::start() {
    if (axis_.values.empty()) return;
    outdated_ = false;
    cancel();
    points_.clear();
    training_.clear();
    trained_ = 0;
    failure_.clear();
    job_.start(
        [this, run = run_, path = axis_.path, values = axis_.values](const SideJob::Token& token) {
            for (const double value : values) {
                if (token.stop_requested()) return;
                token.post([this, point = predictSweepPoint(run, path, value)] {
                    points_.push_back(point);
                    refresh();
                });
            }
        },
        [this] { trainAll(); });
    refresh();
}

QStringList SweepPanel::statusWordings() const {
    if (axis_.values.empty()) return {};
    if (points_.size() < axis_.values.size())
        return {(underWay() ? tr("Predicted %1 of %2 values…") : tr("Cancelled after %1 of %2 values."))
                    .arg(points_.size())
                    .arg(axis_.values.size())};
    if (!failure_.isEmpty()) return {tr("Training failed: %1").arg(failure_), tr("Training failed.")};
    if (!training_.empty())
        return {
            (underWay() ? tr("Trained %1 of %2 values…") : tr("Cancelled after training %1 of %2 values."))
                .arg(trained_)
                .arg(trained_ + training_.size())};
    QStringList invalid;
    for (const SweepPoint& point : points_)
        if (!point.valid) invalid << axis_.format(point.value);
    const QString how = trains() ? tr("Trained once per value on") : tr("Predicted for");
    const QString method = (run_.spec().faults.empty() ? tr("%1 the simulated cluster.")
                                                       : tr("%1 the simulated cluster, without faults."))
                               .arg(how);
    if (invalid.isEmpty()) return {method};
    return {tr("%1 The other settings rule out %2.").arg(method, invalid.join(QStringLiteral(", "))),
            tr("%1 Invalid values are left out.").arg(method), method};
}

void SweepPanel::refresh() {
    const bool awaitsTraining = trains() && trained_ == 0 && underWay();
    const std::vector<ChartSpec> charts =
        showsPredictions_ && !awaitsTraining ? sweepCharts(axis_, points_) : std::vector<ChartSpec>();
    metrics_->clear();
    for (const ChartSpec& chart : charts) metrics_->addItem(chart.y.title);
    metrics_->setCurrentText(chosenMetric_);
    metrics_->setVisible(!charts.empty());
    cancel_->setVisible(underWay());
    status_->setWordings(statusWordings());
    ChartSpec chart =
        charts.empty() ? ChartSpec() : charts[static_cast<std::size_t>(metrics_->currentIndex())];
    if (!showsPredictions_)
        chart.placeholder = tr("Predictions are hidden during a question.");
    else if (!underWay())
        chart.placeholder = tr("Press the chart button beside a slider to sweep its setting.");
    title_->setWordings(
        {charts.empty() ? tr("Sweep") : tr("%1 vs. %2").arg(chart.y.title, axis_.label), chart.y.title});
    chart_->present(std::move(chart));
}

}  // namespace rondo::ui
