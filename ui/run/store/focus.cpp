#include "ui/run/store/focus.h"

#include <utility>

namespace rondo::ui {

std::optional<double> Focus::cursor() const {
    return playhead_ && playhead_->mode == Playhead::Mode::Held ? instant() : cursor_;
}

std::optional<double> Focus::instant() const {
    return cursor_ || !playhead_ ? cursor_ : playhead_->seconds;
}

void Focus::setCursor(std::optional<double> seconds) {
    if (cursor_ == seconds) return;
    cursor_ = seconds;
    Q_EMIT cursorChanged();
    Q_EMIT instantChanged();
}

void Focus::setPlayhead(std::optional<Playhead> playhead) {
    const std::optional<double> before = cursor();
    if (std::exchange(playhead_, playhead) == playhead) return;
    if (cursor() != before) Q_EMIT cursorChanged();
    Q_EMIT instantChanged();
}

void Focus::selectRank(std::optional<int> rank) {
    if (rank_ == rank && !link_) return;
    rank_ = rank;
    link_.reset();
    Q_EMIT selectionChanged();
}

void Focus::selectLink(std::optional<LinkId> link) {
    if (link_ == link && !rank_) return;
    link_ = link;
    rank_.reset();
    Q_EMIT selectionChanged();
}

void Focus::selectStep(std::optional<int> step) {
    if (step_ == step) return;
    step_ = step;
    Q_EMIT selectionChanged();
}

void Focus::hideLiars(bool on) {
    if (std::exchange(liarsHidden_, on) != on) Q_EMIT liarsHiddenChanged();
}

void Focus::setMachines(const QMap<int, QString>& names) {
    if (names == machines_) return;
    machines_ = names;
    Q_EMIT machinesChanged();
}

void Focus::mirror(const Focus& other) {
    setMachines(other.machines_);
    hideLiars(other.liarsHidden_);
    setCursor(other.cursor_);
    setPlayhead(other.playhead_);
    selectRank(other.rank_);
    if (other.link_) selectLink(other.link_);
    selectStep(other.step_);
}

bool Focus::clear() {
    setCursor({});
    if (!rank_ && !link_ && !step_) return false;
    rank_.reset();
    link_.reset();
    step_.reset();
    Q_EMIT selectionChanged();
    return true;
}

}  // namespace rondo::ui
