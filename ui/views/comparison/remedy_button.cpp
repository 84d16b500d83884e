#include "ui/views/comparison/remedy_button.h"

#include <QMenu>
#include <algorithm>
#include <utility>

#include "engine/results/simulated_class.h"
#include "ui/kit/controls.h"
#include "ui/kit/number_text.h"

namespace rondo::ui {

RemedyButton::RemedyButton(const RunStore& store, QAction& sideBySide, QAction& explain)
    : store_(store), sideBySide_(sideBySide), explain_(explain), all_(new QMenu(this)) {
    setObjectName(QStringLiteral("remedyButton"));
    setProperty("framed", true);
    setFocusPolicy(Qt::StrongFocus);
    // The new run withdraws the offer while the signal is under way, so the signal has a copy.
    connect(this, &QToolButton::clicked, this, [this] { std::function<void()>{offered_}(); });
    connect(&store, &RunStore::changed, this, [this](const RunStore::Changes& changes) {
        if (changes.reset || changes.state) search();
    });
    for (const QAction* action : {&sideBySide, &explain})
        connect(action, &QAction::changed, this, &RemedyButton::present);
    present();
}

void RemedyButton::setVerdict(VerdictKind kind) {
    if (std::exchange(kind_, kind) != kind && !isOutside(store_.spec())) search();
}

void RemedyButton::search() {
    job_.cancel();
    offer({});
    // A remedy starts from the settings, which describe neither injected faults nor the past of a branch.
    const bool predictable = (store_.faults().empty() || !isAboutSpeed(kind_)) &&
                             store_.all<RunBranched>().empty() && !isOutside(store_.spec());
    const auto& report = store_.result();
    if (!report || store_.state() == RunState::Failed || !predictable || kind_ == VerdictKind::None) return;
    if (isAboutLearning(kind_)) return;  // the explanation trains those remedies before it offers them
    const bool onClass =
        isAboutSpeed(kind_) && !report->measuredClass.remedies.empty() && report->measuredClass.hasLinks();
    job_.start(
        [run = store_.resolved(), kind = kind_, cause = namedCause(report->bottleneck, store_.prediction()),
         onClass, measured = report->measuredClass](const std::stop_token& stop) {
            return onClass ? remediesOnClass(run, measured, cause, stop)
                           : remediesFor(run, kind, cause, stop);
        },
        [this](const std::vector<RunRemedy>& remedies) { offer(remedies); });
}

void RemedyButton::offer(const std::vector<RunRemedy>& remedies) {
    const QString tip =
        isAboutSpeed(kind_)
            ? tr("Runs this change, and shows it beside the present run. The gain is a prediction.")
            : tr("Runs this change, and compares it with the present run.");
    remedies_.clear();
    for (const RunRemedy& remedy : remedies)
        remedies_.push_back({QString::fromStdString(remedy.text()), tip,
                             [this, remedy, kind = kind_] { Q_EMIT chosen(remedy, kind); },
                             remedy.price == RunRemedy::Price::None});
    present();
}

void RemedyButton::offerWhatIfs(const OutsideReport& trace) {
    remedies_.clear();
    std::vector<WhatIfEstimate> estimates = trace.remedies;
    if (store_.result() && store_.result()->bottleneck.kind == BottleneckKind::Worker)
        std::ranges::stable_partition(estimates,
                                      [](const WhatIfEstimate& one) { return one.change == "no_straggler"; });
    for (const WhatIfEstimate& estimate : estimates)
        remedies_.push_back({tr("%1: %2 less time (estimate)")
                                 .arg(QString::fromStdString(estimate.title),
                                      shortPercentText(1 - estimate.stepSeconds / trace.stepSeconds)),
                             tr("Replays the trace with this change, and shows both side by side."),
                             [this, estimate] { Q_EMIT whatIfChosen(estimate); }});
    present();
}

void RemedyButton::present() {
    std::vector<Offer> offers = remedies_;
    if (sideBySide_.isEnabled())
        offers.insert(offers.begin(),
                      {sideBySide_.text(), sideBySide_.toolTip(), [this] { sideBySide_.trigger(); }, true});
    if (store_.result() && store_.result()->measuredClass.hasLinks()) {
        const QString error = QString::fromStdString(errorOfSimulation(*store_.result()));
        offers.insert(
            offers.begin(),
            {error.isEmpty() ? tr("Simulate this class") : tr("Simulate this class (%1)").arg(error),
             tr("Puts the measured links and speeds into the settings, as a simulated cluster."),
             [this] { Q_EMIT simulationWanted(); }, true});
    }
    if (explain_.isEnabled() && kind_ != VerdictKind::None) {
        // An attack may have been repelled, and then the comparison with the run before says more.
        const bool isUrgent =
            isAboutLearning(kind_) && (kind_ != VerdictKind::Attack || !sideBySide_.isEnabled());
        offers.insert(isUrgent ? offers.begin() : offers.end(),
                      {explain_.text(), explain_.toolTip(), [this] { explain_.trigger(); }, isUrgent});
    }
    setEnabled(!offers.empty());
    if (parentWidget()) setVisible(!offers.empty());
    if (offers.empty()) return;
    // Deleted later, because one of these actions may be the caller.
    for (QAction* entry : all_->actions()) {
        all_->removeAction(entry);
        entry->deleteLater();
    }
    for (const Offer& one : offers) all_->addAction(one.text, this, one.accept);
    const bool split = offers.size() > 1;
    setMenu(split ? all_ : nullptr);
    setPopupMode(split ? MenuButtonPopup : DelayedPopup);
    restyle(*this, "split", split);
    const auto preferred = std::ranges::find(offers, true, &Offer::preferred);
    const Offer& first = preferred == offers.end() ? offers.front() : *preferred;
    offered_ = first.accept;
    setText(first.text);
    setAccessibleName(first.text);
    setToolTip(first.tip);
}

}  // namespace rondo::ui
