#include "ui/pages/planner/plan_details.h"

#include <QAbstractButton>
#include <QBoxLayout>
#include <cmath>

#include "engine/planner/plan_text.h"
#include "engine/planner/recommendations.h"
#include "ui/kit/number_text.h"
#include "ui/kit/segmented_control.h"
#include "ui/pages/planner/plan_pictures.h"
#include "ui/pages/planner/plan_words.h"
#include "ui/views/panels/fitting_label.h"

namespace rondo::ui {

PlanDetails::PlanDetails()
    : title_(new FittingLabel(this)),
      switch_(new SegmentedControl(tr("Picture"), {tr("Time"), tr("Memory"), tr("Layout")}, this)),
      pictures_{new PlanTimePicture, new PlanMemoryPicture, new PlanLayoutPicture},
      row_(new QHBoxLayout) {
    title_->setObjectName(QStringLiteral("selectedPlan"));
    title_->setProperty("textStyle", "caption");
    auto* head = new QHBoxLayout;
    head->addWidget(title_, 1);
    head->addWidget(switch_);
    auto* column = new QVBoxLayout(this);
    column->addLayout(head);
    column->addLayout(row_, 1);
    for (PlanPicture* picture : pictures_) row_->addWidget(picture, 1);
    switch_->setCurrent(0);
    connect(switch_, &SegmentedControl::chosen, this, &PlanDetails::showPictures);
}

void PlanDetails::themeChanged() {
    layout()->setContentsMargins(theme().space(3), theme().space(2), theme().space(3), theme().space(1));
    layout()->setSpacing(theme().space(theme().sparse ? 1 : 2));
    row_->setSpacing(theme().space(7));
    switch_->setFixedWidth(theme().space(46));
    showPictures();
}

void PlanDetails::present(const PlanRequest& request, const RankedPlan& plan) {
    QStringList parts{
        QString::fromStdString(planInWords(plan.plan)),
        plan.plan.fusesKernels() ? tr("Megatron-LM") : tr("PyTorch"),
        countedText(plan.plan.microBatches, tr("1 micro-batch per step"), tr("%1 micro-batches per step")),
        tr("%1 tokens per second").arg(largeCountText(std::llround(plan.estimate.tokensPerSecond)))};
    if (plan.plan.chunks > 1) parts.insert(2, tr("%1 chunks per stage").arg(plan.plan.chunks));
    parts.insert(2, tr("micro-batch size %1").arg(plan.plan.microBatch));
    if (const auto budget = budgetOf(request, plan.estimate))
        parts.insert(2, QString::fromStdString(budgetText(*budget)));
    title_->setWordings(leadingParts(tr("Estimates for %1").arg(parts.join(QStringLiteral(" · "))))
                        << parts[0] << tr("Estimates for the selected plan"));
    const LargeRun run = largeRunOf(request, plan.plan);
    for (PlanPicture* picture : pictures_) picture->present(run, plan.estimate);
}

void PlanDetails::resizeEvent(QResizeEvent*) {
    showPictures();
}

void PlanDetails::showPictures() {
    const bool all = width() >= theme().space(235);
    switch_->setVisible(!all);
    for (int i = 0; PlanPicture * picture : pictures_) picture->setVisible(i++ == switch_->current() || all);
}

}  // namespace rondo::ui
