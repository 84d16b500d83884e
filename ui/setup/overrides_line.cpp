#include "ui/setup/overrides_line.h"

#include <QHBoxLayout>

#include "ui/draw/controls.h"
#include "ui/draw/value_slider.h"
#include "ui/draw/widgets.h"
#include "ui/setup/summary_row.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

QString overrideText(const WorkerOverride& one) {
    using Scale = ValueSlider::Scale;
    QStringList parts;
    if (one.speed != 1) parts << tr("%1 speed").arg(Scale::speed().format(one.speed));
    if (one.gbitPerS) parts << Scale::bandwidth().format(*one.gbitPerS);
    if (one.latencyUs) parts << Scale::latency().format(*one.latencyUs);
    return tr("Worker %1: %2")
        .arg(one.worker)
        .arg(parts.isEmpty() ? tr("unchanged") : parts.join(QStringLiteral(", ")));
}

QStringList overridesWordings(const std::vector<WorkerOverride>& overrides) {
    constexpr std::size_t kMaxListed = 8;
    if (overrides.size() == 1)
        return {overrideText(overrides.front()), tr("Worker %1 differs").arg(overrides.front().worker)};
    const QString counted = tr("%1 workers differ").arg(overrides.size());
    if (overrides.size() > kMaxListed) return {counted};
    QStringList details, workers;
    for (const WorkerOverride& one : overrides) {
        details << overrideText(one);
        workers << QString::number(one.worker);
    }
    return {details.join(QStringLiteral("; ")),
            tr("Workers %1 differ").arg(workers.join(QStringLiteral(", "))), counted};
}

QString clusterRemark(const RunSpec& spec) {
    const ClusterSpec& cluster = spec.cluster;
    if (spec.runOn != RunOn::Virtual && !cluster.shaped) return tr("Real links run at their own speed.");
    if (!cluster.devices.empty()) return tr("The client devices set the bandwidth.");
    if (cluster.times.messageMs) return tr("Message times are fixed.");
    if (spec.workers + serversOf(spec) == 1) return tr("A single worker sends no messages.");
    if (cluster.groups.size > 0)
        return tr("Racks of %1, %2 between them")
            .arg(cluster.groups.size)
            .arg(ValueSlider::Scale::bandwidth().format(cluster.groups.gbitPerS));
    return tr("Latency %1, the same on every link")
        .arg(ValueSlider::Scale::latency().format(cluster.link.latencyUs));
}

}  // namespace

OverridesLine::OverridesLine(QWidget* parent)
    : QWidget(parent),
      label_(styledLabel({}, TextStyle::Caption, this)),
      reset_(styledButton(tr("Reset"), ButtonStyle::Link, this)) {
    reset_->setAccessibleName(tr("Reset the worker overrides"));
    reset_->setToolTip(tr("Give all workers the same speed and link again"));
    label_->setObjectName(QStringLiteral("overridesText"));
    label_->setSizePolicy(QSizePolicy::Ignored, QSizePolicy::Preferred);
    auto* line = new QHBoxLayout(this);
    line->setContentsMargins(0, 0, 0, 0);
    line->setSpacing(0);
    line->addWidget(label_, 1);
    line->addWidget(reset_);
}

void OverridesLine::setTheme(const Theme& theme) {
    font_ = captionFont(theme);
    setFixedHeight(theme.space(5));
    fitText();
}

void OverridesLine::present(const RunSpec& spec) {
    const bool any = !spec.cluster.overrides.empty();
    wordings_ = any ? overridesWordings(spec.cluster.overrides) : QStringList{clusterRemark(spec)};
    font_.setWeight(any ? QFont::DemiBold : QFont::Normal);
    restyle(*label_, "problem", any);
    reset_->setVisible(any);
    label_->setToolTip(wordings_.front());
    fitText();
}

QString OverridesLine::text() const {
    return label_->text();
}

void OverridesLine::resizeEvent(QResizeEvent* /*event*/) {
    fitText();
}

void OverridesLine::fitText() {
    label_->setText(
        firstThatFits(wordings_, font_, width() - (reset_->isHidden() ? 0 : reset_->sizeHint().width())));
}

}  // namespace rondo::ui
