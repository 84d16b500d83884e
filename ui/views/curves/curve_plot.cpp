#include "ui/views/curves/curve_plot.h"

#include <QAction>
#include <QBoxLayout>
#include <QComboBox>
#include <QPushButton>
#include <cmath>
#include <utility>

#include "engine/spec/origin_traits.h"
#include "ui/kit/controls.h"
#include "ui/kit/widgets.h"
#include "ui/views/curves/curve_canvas.h"

namespace rondo::ui {

CurvePlot::CurvePlot(const RunStore& store, Focus& focus, QWidget* parent)
    : Themed(parent),
      store_(store),
      canvas_(new CurveCanvas(store, focus, this)),
      controls_(new QWidget(this)),
      axis_(new QComboBox(controls_)),
      log_(textButton(controls_, tr("Log"), tr("Plots the loss on a logarithmic axis"))),
      smooth_(textButton(controls_, tr("Smooth"),
                         tr("Averages the loss over a centred window of at most 5% of the run. The first and "
                            "last values stay exact."))) {
    setAccessibleName(tr("Curves"));
    setAutoFillBackground(true);
    makeControls();
    auto* column = new QVBoxLayout(this);
    column->setContentsMargins(0, 0, 0, 0);
    column->setSpacing(0);
    column->addWidget(canvas_, 1);
    column->addWidget(controls_);
    connect(&store_, &RunStore::changed, this, [this](const RunStore::Changes& changes) {
        if (changes.reset) apply();
    });
    applyTheme(*this);
}

void CurvePlot::makeControls() {
    axis_->setObjectName(QStringLiteral("curveAxis"));
    axis_->setToolTip(tr("The quantity on the horizontal axis"));
    axis_->setAccessibleName(tr("Horizontal axis"));
    log_->setAccessibleName(tr("Logarithmic loss axis"));
    smooth_->setAccessibleName(tr("Smooth the loss"));
    for (QToolButton* toggle : {log_, smooth_}) toggle->setCheckable(true);
    smooth_->setChecked(true);

    auto* row = new QHBoxLayout(controls_);
    row->addWidget(axis_);
    row->addWidget(log_);
    row->addWidget(smooth_);
    row->addStretch(1);
    connect(axis_, &QComboBox::currentIndexChanged, this, [this] { setAlong(along()); });
    for (QToolButton* toggle : {log_, smooth_})
        connect(toggle, &QToolButton::toggled, this, &CurvePlot::apply);
}

void CurvePlot::themeChanged() {
    QPalette colours = paletteOf(theme());
    colours.setColor(QPalette::Window, theme().panel);
    setPalette(colours);
    controls_->layout()->setContentsMargins(theme().space(3), 0, theme().space(2), theme().space(2));
    controls_->setStyleSheet(QStringLiteral("* { font-size: %1px; } QToolButton { padding: 2px 4px; }")
                                 .arg(captionFont(theme()).pixelSize()));
    controls_->layout()->setSpacing(theme().space(1));
    updateGeometry();
    apply();
}

void CurvePlot::setKept(const KeptRuns& kept) {
    kept_ = &kept;
    canvas_->setKept(kept);
    connect(&kept, &KeptRuns::changed, this, &CurvePlot::apply);
    connect(&kept, &KeptRuns::previousForgotten, this, [this] {
        chosenAxis_.reset();
        apply();
    });
    apply();
}

void CurvePlot::setBranchAction(QAction& branch) {
    branch_ = styledButton({}, ButtonStyle::Link, controls_);
    controls_->layout()->addWidget(branch_);
    connect(branch_, &QPushButton::clicked, &branch, &QAction::trigger);
    const auto followTip = [this, &branch] { branch_->setToolTip(branch.toolTip()); };
    connect(&branch, &QAction::changed, branch_, followTip);
    followTip();
    branch_->setObjectName(QStringLiteral("branchLink"));
    branch_->setAccessibleName(tr("Branch from here"));
    branchAction_ = &branch;
    connect(&branch, &QAction::enabledChanged, this, &CurvePlot::fitBranchLink);
    canvas_->setBranchAction(branch);
    fitBranchLink();
}

/// The link is shortened, and then left out, if the other controls need its room.
void CurvePlot::fitBranchLink() {
    if (!branch_) return;
    branch_->setVisible(branchAction_->isEnabled());
    branch_->setEnabled(branchAction_->isEnabled());
    for (const QString& text : {tr("Branch from here"), tr("Branch")}) {
        branch_->setText(text);
        controls_->layout()->invalidate();
        if (controls_->layout()->sizeHint().width() <= width()) return;
    }
    branch_->hide();
}

void CurvePlot::resizeEvent(QResizeEvent*) {
    fitBranchLink();
}

void CurvePlot::setPreview(const ResolvedRun& next) {
    const bool wasShapeOnly = isShapeOnly();
    canvas_->setPreview(next);
    if (isShapeOnly() != wasShapeOnly) apply();
}

void CurvePlot::setShowsPredictions(bool on) {
    canvas_->setShowsPredictions(on);
}

void CurvePlot::setPlots(const QStringList& names) {
    std::vector<CurveQuantity> plots;
    for (const QString& name : names)
        if (const auto quantity = quantityNamed(name)) plots.push_back(*quantity);
    canvas_->setPlots(std::move(plots));
}

void CurvePlot::showSection(const QString& name) {
    if (const auto quantity = quantityNamed(name)) canvas_->reveal(*quantity);
}

void CurvePlot::reset() {
    canvas_->reset();
}

QSize CurvePlot::pictureSize() const {
    const std::size_t plots = canvas_->scene().charts.size();
    return QSize(plots > 2 ? 44 : 30, plots > 1 ? 30 : 20) * theme().fontPixels;
}

void CurvePlot::setPreparing(bool on) {
    if (std::exchange(isPreparing_, on) != on) apply();
}

void CurvePlot::setCompact(bool on) {
    if (std::exchange(compact_, on) == on) return;
    controls_->setVisible(!on);
    apply();
}

void CurvePlot::setAlong(Along along) {
    chosenAxis_ = along;
    apply();
}

Along CurvePlot::along() const {
    return static_cast<Along>(axis_->currentData().toInt());
}

bool CurvePlot::isLogarithmic() const {
    return log_->isChecked();
}

void CurvePlot::setLogarithmic(bool on) {
    log_->setChecked(on);
}

void CurvePlot::setSmooth(bool on) {
    smooth_->setChecked(on);
}

void CurvePlot::mirror(const CurvePlot& shown) {
    exported_ = true;
    controls_->hide();
    setLogarithmic(shown.log_->isChecked());
    setSmooth(shown.smooth_->isChecked());
    setAlong(shown.along());
    canvas_->mirror(*shown.canvas_);
    apply();
    layout()->activate();
}

bool CurvePlot::isShapeOnly() const {
    return canvas_->shownSpec().weights.modelled;
}

std::vector<const RunSpec*> CurvePlot::drawnRuns() const {
    std::vector<const RunSpec*> runs;
    if (store_.hasRun()) runs.push_back(&store_.spec());
    if (!kept_) return runs;
    for (const KeptRuns::Entry& entry : kept_->entries())
        if (entry.shown) runs.push_back(&entry.run->spec);
    return runs;
}

bool CurvePlot::mixesStepsAndRounds() const {
    const std::vector<const RunSpec*> runs = drawnRuns();
    const auto inRounds = std::ranges::count_if(runs, [](const RunSpec* run) { return clientsOf(*run); });
    return inRounds > 0 && inRounds < std::ssize(runs);
}

Along CurvePlot::automaticAxis() const {
    // An epoch has the same samples in all runs, whereas Rondo may have given them other hardware.
    if (mixesStepsAndRounds()) return Along::Epochs;
    // A change to the cluster leaves the loss of every step as it was, so only time shows its effect.
    const auto previous = kept_ ? kept_->previous(store_) : nullptr;
    if (!previous || !store_.hasRun()) return Along::Steps;
    if (!kept_->question().measure.empty() && !kept_->question().isAboutSpeed()) return Along::Steps;
    RunSpec retimed = previous->spec;
    retimed.cluster = store_.spec().cluster;
    retimed.faults = store_.spec().faults;
    if (retimed != previous->spec) return Along::Seconds;
    const auto stepSeconds = store_.prediction().stepSeconds;
    const auto seconds = previous->metrics[Metric::Seconds], steps = previous->metrics[Metric::Steps];
    if (!stepSeconds || !seconds || !(steps > 0)) return Along::Steps;
    const double ratio = *stepSeconds * *steps / *seconds;
    return ratio > 1.25 || ratio < 0.8 ? Along::Seconds : Along::Steps;
}

/// Rondo does not know the dataset of someone's own code, nor the bytes of a real job's steps.
void CurvePlot::offerAxes() {
    const RunSpec* spec = store_.hasRun() ? &store_.spec() : nullptr;
    axis_->clear();
    const std::vector<const RunSpec*> runs = drawnRuns();
    if (!mixesStepsAndRounds())
        axis_->addItem(!runs.empty() && clientsOf(*runs.front()) ? tr("Rounds") : tr("Steps"),
                       static_cast<int>(Along::Steps));
    axis_->addItem(tr("Seconds"), static_cast<int>(Along::Seconds));
    if (!spec || !isOutside(*spec)) axis_->addItem(tr("Epochs"), static_cast<int>(Along::Epochs));
    if (!spec || !isRealJob(spec->origin)) axis_->addItem(tr("Bytes"), static_cast<int>(Along::Bytes));
}

void CurvePlot::apply() {
    const bool shapeOnly = isShapeOnly();
    const QSignalBlocker quiet(axis_);
    offerAxes();
    const bool offersChosen = chosenAxis_ && axis_->findData(static_cast<int>(*chosenAxis_)) >= 0;
    Along wanted = offersChosen ? *chosenAxis_ : automaticAxis();
    if (shapeOnly) wanted = Along::Seconds;
    axis_->setCurrentIndex(std::max(0, axis_->findData(static_cast<int>(wanted))));
    const auto along = static_cast<Along>(axis_->currentData().toInt());
    axis_->setVisible(!shapeOnly && !exported_);
    for (QToolButton* toggle : {log_, smooth_})
        toggle->setVisible(!shapeOnly && !exported_ && !theme().sparse && !drawnRuns().empty());
    fitBranchLink();
    const QString title = along != Along::Seconds ? axis_->currentText()
                          : store_.virtualTime()  ? tr("Simulated time")
                                                  : tr("Time");
    canvas_->setSettings({{along, smooth_->isChecked()},
                          log_->isChecked(),
                          exported_ || shapeOnly || compact_ ? title : QString(),
                          isPreparing_});
}

}  // namespace rondo::ui
