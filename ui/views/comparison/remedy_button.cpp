#include "ui/views/comparison/remedy_button.h"

#include <QMenu>
#include <algorithm>

#include "ui/kit/number_text.h"

namespace rondo::ui {

RemedyButton::RemedyButton(const RunStore& store) : store_(store), all_(new QMenu(this)) {
    setObjectName(QStringLiteral("remedyButton"));
    setProperty("framed", true);
    setFocusPolicy(Qt::StrongFocus);
    setAccessibleName(tr("Run a remedy"));
    setToolTip(tr("Runs this change, and shows it beside the present run. The gain is a prediction."));
    setMenu(all_);
    setPopupMode(MenuButtonPopup);
    setEnabled(false);
    // The new run withdraws the offer while the signal is under way, so the signal has a copy.
    connect(this, &QToolButton::clicked, this, [this] { std::function<void()>{offered_}(); });
    connect(&store, &RunStore::changed, this, [this](const RunStore::Changes& changes) {
        if (changes.reset || changes.state) search();
    });
}

void RemedyButton::search() {
    job_.cancel();
    if (isEnabled()) offer({});
    // A prediction describes neither injected faults nor the past of a branch.
    const bool predictable =
        store_.faults().empty() && store_.all<RunBranched>().empty() && !isOutside(store_.spec());
    if (!store_.ended() || store_.state() == RunState::Failed || store_.steps().empty() || !predictable)
        return;
    job_.start([run = store_.resolved()](const std::stop_token& stop) { return speedRemedies(run, stop); },
               [this](const std::vector<SpeedRemedy>& remedies) { offer(remedies); });
}

void RemedyButton::offer(const std::vector<SpeedRemedy>& remedies) {
    std::vector<Offer> offers;
    offers.reserve(remedies.size());
    for (const SpeedRemedy& remedy : remedies)
        offers.push_back({QString::fromStdString(remedy.text()), [this, remedy] { Q_EMIT chosen(remedy); }});
    const auto free = std::ranges::find(remedies, SpeedRemedy::Price::None, &SpeedRemedy::price);
    present(offers, free == remedies.end() ? 0 : static_cast<std::size_t>(free - remedies.begin()));
}

void RemedyButton::offerWhatIfs(const OutsideReport& trace) {
    std::vector<Offer> offers;
    offers.reserve(trace.remedies.size());
    for (const WhatIfEstimate& estimate : trace.remedies)
        offers.push_back({tr("%1: %2 less time (estimate)")
                              .arg(QString::fromStdString(estimate.title),
                                   shortPercentText(1 - estimate.stepSeconds / trace.stepSeconds)),
                          [this, estimate] { Q_EMIT whatIfChosen(estimate); }});
    present(offers, 0);
}

void RemedyButton::present(const std::vector<Offer>& offers, std::size_t preferred) {
    setEnabled(!offers.empty());
    if (!offers.empty()) {
        all_->clear();
        for (const Offer& one : offers) all_->addAction(one.text, this, one.accept);
        offered_ = offers[preferred].accept;
        setText(offers[preferred].text);
        setAccessibleDescription(text());
    }
    Q_EMIT offerChanged();
}

}  // namespace rondo::ui
