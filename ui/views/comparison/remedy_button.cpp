#include "ui/views/comparison/remedy_button.h"

#include <QMenu>
#include <algorithm>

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
    connect(this, &QToolButton::clicked, this, [this] { Q_EMIT chosen(SpeedRemedy(offered_)); });
    connect(&store, &RunStore::changed, this, [this](const RunStore::Changes& changes) {
        if (changes.reset || changes.state) search();
    });
}

void RemedyButton::search() {
    job_.cancel();
    if (isEnabled()) offer({});
    // A prediction describes neither injected faults nor the past of a branch.
    const bool predictable = store_.faults().empty() && store_.all<RunBranched>().empty();
    if (!store_.ended() || store_.state() == RunState::Failed || store_.steps().empty() || !predictable)
        return;
    job_.start([run = store_.resolved()](const std::stop_token& stop) { return speedRemedies(run, stop); },
               [this](const std::vector<SpeedRemedy>& remedies) { offer(remedies); });
}

void RemedyButton::offer(const std::vector<SpeedRemedy>& remedies) {
    setEnabled(!remedies.empty());
    if (!remedies.empty()) {
        all_->clear();
        for (const SpeedRemedy& remedy : remedies)
            all_->addAction(QString::fromStdString(remedy.text()), this,
                            [this, remedy] { Q_EMIT chosen(remedy); });
        const auto free = std::ranges::find(remedies, SpeedRemedy::Price::None, &SpeedRemedy::price);
        offered_ = free == remedies.end() ? remedies.front() : *free;
        setText(QString::fromStdString(offered_.text()));
        setAccessibleDescription(text());
    }
    Q_EMIT offerChanged();
}

}  // namespace rondo::ui
