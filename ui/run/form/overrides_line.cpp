#include "ui/run/form/overrides_line.h"

#include <QHBoxLayout>
#include <algorithm>

#include "engine/base/phrases.h"
#include "engine/data/batches/batch_shares.h"
#include "engine/settings/pace_word.h"
#include "engine/spec/sites.h"
#include "ui/kit/controls.h"
#include "ui/kit/number_text.h"
#include "ui/kit/value_slider.h"
#include "ui/kit/widgets.h"
#include "ui/run/form/summary_row.h"
#include "ui/run/settings/field_text.h"
#include "ui/run/settings/site_words.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

QString overrideText(const WorkerOverride& one) {
    using Scale = ValueSlider::Scale;
    QStringList parts;
    if (one.speed != 1) parts << tr("%1 speed").arg(Scale::speed().format(one.speed));
    if (one.gbitPerS) parts << Scale::bandwidth().format(*one.gbitPerS);
    if (one.downGbitPerS) parts << tr("%1 down").arg(Scale::bandwidth().format(*one.downGbitPerS));
    if (one.relayed) parts << tr("relayed");
    if (one.latencyUs) parts << Scale::latency().format(*one.latencyUs);
    if (one.memoryGb) parts << gigabytesText(*one.memoryGb);
    return tr("%1: %2").arg(
        one.name.empty() ? tr("Worker %1").arg(one.worker) : QString::fromStdString(one.name),
        parts.isEmpty() ? tr("unchanged") : parts.join(QStringLiteral(", ")));
}

QStringList overridesWordings(const std::vector<WorkerOverride>& overrides) {
    constexpr std::size_t kMaxListed = 8;
    if (overrides.size() == 1)
        return {overrideText(overrides.front()), tr("Worker %1 differs").arg(overrides.front().worker),
                tr("1 differs")};
    const QString counted = tr("%1 workers differ").arg(overrides.size());
    const QString shortest = tr("%1 differ").arg(overrides.size());
    if (overrides.size() > kMaxListed) return {counted, shortest};
    QStringList details, workers;
    for (const WorkerOverride& one : overrides) {
        details << overrideText(one);
        workers << QString::number(one.worker);
    }
    return {details.join(QStringLiteral("; ")),
            tr("Workers %1 differ").arg(workers.join(QStringLiteral(", "))), counted, shortest};
}

QString clusterRemark(const RunSpec& spec) {
    const ClusterSpec& cluster = spec.cluster;
    if (const auto mesh = traitsOf(spec).represented) {
        const std::int64_t gpus = spec.workers * mesh->data * mesh->tensor;
        const std::int64_t machines = (gpus + cluster.gpu.perMachine - 1) / cluster.gpu.perMachine;
        return tr("%1 in %2")
            .arg(countedText(gpus, tr("1 GPU"), tr("%1 GPUs")),
                 countedText(machines, tr("1 machine"), tr("%1 machines")));
    }
    if (!hasModelledLinks(spec)) return tr("Real links run at their own speed.");
    if (!cluster.devices.empty()) return tr("The client devices set the bandwidth.");
    if (cluster.times.messageMs) return tr("Message times are fixed.");
    if (spec.workers + serversOf(spec) == 1) return tr("A single worker sends no messages.");
    if (cluster.mediumGbitPerS)
        return tr("All transfers share %1").arg(gigabitsText(*cluster.mediumGbitPerS));
    if (cluster.serverLink.gbitPerS && serversOf(spec) > 0)
        return tr("The server's link has %1").arg(gigabitsText(*cluster.serverLink.gbitPerS));
    if (cluster.groups.size > 0)
        return tr("Racks of %1, %2 between them")
            .arg(cluster.groups.size)
            .arg(ValueSlider::Scale::bandwidth().format(cluster.groups.gbitPerS));
    return tr("Latency %1, the same on every link")
        .arg(ValueSlider::Scale::latency().format(cluster.link.latencyUs));
}

QStringList speedWordings(const RunSpec& spec) {
    if (spec.runOn == RunOn::Threads) return {tr("Threads at full speed"), tr("Threads")};
    if (isSlowed(spec))
        return {tr("Real processes, %1").arg(tr(paceWord(spec))),
                QString::fromStdString(capitalised(paceWord(spec)))};
    return {tr("Processes at full speed"), tr("Not slowed")};
}

/// True if the workers' speeds are known to differ, or are likely to, as in a class.
bool offersBatchSplit(const RunSpec& spec) {
    if (spec.batchSplit == BatchSplit::Speed) return !serves(spec);
    const AlgorithmTraits traits = traitsOf(spec);
    if (!traits.unequalBatches || traits.mesh.data < 2 || workersOwnSamples(spec)) return false;
    if (!hasModelledCompute(spec)) return spec.runOn == RunOn::Lab;
    const std::vector<double> speeds = replicaSpeeds(spec);
    return std::ranges::min(speeds) < std::ranges::max(speeds);
}

}  // namespace

OverridesLine::OverridesLine(QWidget* parent)
    : Themed(parent),
      label_(styledLabel({}, TextStyle::Caption, this)),
      speed_(styledButton({}, ButtonStyle::Link, this)),
      split_(styledButton({}, ButtonStyle::Link, this)),
      reset_(styledButton(tr("Reset"), ButtonStyle::Link, this)) {
    reset_->setAccessibleName(tr("Reset the worker overrides"));
    reset_->setToolTip(tr("Give all workers the same speed, link and memory again"));
    label_->setTextFormat(Qt::PlainText);
    label_->setObjectName(QStringLiteral("overridesText"));
    label_->setSizePolicy(QSizePolicy::Ignored, QSizePolicy::Preferred);
    auto* line = new QHBoxLayout(this);
    line->setContentsMargins(0, 0, 0, 0);
    line->setSpacing(0);
    line->addWidget(label_, 1);
    line->addWidget(speed_);
    line->addWidget(split_);
    line->addWidget(reset_);
}

void OverridesLine::themeChanged() {
    font_ = captionFont(theme());
    setFixedHeight(theme().space(5));
    fitText();
}

void OverridesLine::present(const RunSpec& spec) {
    std::vector<WorkerOverride> differing = spec.cluster.overrides;
    std::erase_if(differing, [](const WorkerOverride& own) {
        return !own.name.empty() && own == WorkerOverride{.worker = own.worker, .name = own.name};
    });
    const bool any = !differing.empty();
    wordings_ = sitesHaveEffect(spec) ? siteWordings(spec.cluster.sites) : QStringList{clusterRemark(spec)};
    if (any) wordings_ = overridesWordings(differing);
    const bool bySpeed = spec.batchSplit == BatchSplit::Speed, offered = offersBatchSplit(spec);
    if (offered && !any)
        wordings_ = QStringList{bySpeed ? tr("Batch split by speed") : tr("Equal batch split")};
    const bool mayBeSlowed =
        (spec.runOn == RunOn::Processes || spec.runOn == RunOn::Threads) && !serves(spec);
    if (mayBeSlowed && !any && !offered) wordings_ = speedWordings(spec);
    speed_->setVisible(mayBeSlowed && !(any && offered));  // there is no room for three buttons
    speed_->setText(isSlowed(spec) ? tr("Full speed") : tr("Slow down"));
    speed_->setToolTip(isSlowed(spec) ? tr("Let the processes compute and send as fast as this PC can")
                                      : tr("Let real processes play your cluster in slow motion"));
    split_->setVisible(offered);
    split_->setText(bySpeed ? tr("Split equally") : tr("Split by speed"));
    split_->setToolTip(bySpeed ? tr("Give all workers the same part of the global batch")
                               : tr("Give faster workers a larger part of the global batch"));
    font_.setWeight(any ? QFont::DemiBold : QFont::Normal);
    restyle(*label_, "problem", any);
    reset_->setVisible(any);
    label_->setToolTip(plainTip(wordings_.front()));
    fitText();
}

QString OverridesLine::text() const {
    return label_->text();
}

void OverridesLine::resizeEvent(QResizeEvent* /*event*/) {
    fitText();
}

void OverridesLine::fitText() {
    int room = width();
    for (const QPushButton* button : {speed_, split_, reset_})
        if (!button->isHidden()) room -= button->sizeHint().width();
    label_->setText(firstThatFits(wordings_, font_, room));
}

}  // namespace rondo::ui
