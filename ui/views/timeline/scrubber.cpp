#include "ui/views/timeline/scrubber.h"

#include <QBoxLayout>
#include <QMenu>
#include <algorithm>
#include <cmath>
#include <utility>

#include "engine/spec/origin_traits.h"
#include "ui/kit/cards.h"
#include "ui/kit/controls.h"
#include "ui/kit/jumping_slider.h"
#include "ui/run/store/run_forks.h"

namespace rondo::ui {

Scrubber::Scrubber(const RunStore& store, Focus& focus, QWidget* parent)
    : Themed(parent), store_(store), focus_(focus) {
    constexpr int kSliderPositions = 1000;
    setObjectName(QStringLiteral("scrubber"));
    QBoxLayout* row = gaplessBox(QBoxLayout::LeftToRight, this, 2);
    setAttribute(Qt::WA_StyledBackground);
    row->setContentsMargins(8, 0, 0, 0);
    pause_ = addButton(tr("Pause or resume the replay"), tr("Enter"));
    pause_->setObjectName(QStringLiteral("pauseReplay"));
    back_ = addButton(tr("Step the playhead back"), tr("Left"));
    unit_ = addButton(tr("Choose what the playhead steps by"), tr("Up or Down"));
    forward_ = addButton(tr("Step the playhead forward"), tr("Right"));
    slider_ = new JumpingSlider(this);
    row->addWidget(slider_, 1);
    release_ = addButton(tr("Release the playhead"), tr("End"));

    unit_->setPopupMode(QToolButton::InstantPopup);
    unit_->setMenu(new QMenu(unit_));
    for (const QString& name : {tr("By message"), tr("By phase"), tr("By step")})
        units_.addAction(name)->setCheckable(true);
    units_.actions().front()->setChecked(true);
    unit_->menu()->addActions(units_.actions());
    slider_->setAccessibleName(tr("Playhead"));
    slider_->setToolTip(tr("Drag to see any instant of the run (Ctrl+3)"));
    slider_->setRange(0, kSliderPositions);
    slider_->installEventFilter(this);

    for (QToolButton* button : {back_, forward_}) {
        button->setAutoRepeat(true);
        connect(button, &QToolButton::clicked, this, [this, button] { step(unit(), button == forward_); });
    }
    connect(pause_, &QToolButton::clicked, this, &Scrubber::togglePause);
    connect(release_, &QToolButton::clicked, this, [this] { focus_.setPlayhead({}); });
    connect(slider_, &QSlider::valueChanged, this, [this](int position) {
        hold(std::lerp(forkSeconds(store_), end(), static_cast<double>(position) / kSliderPositions));
    });
    connect(&units_, &QActionGroup::triggered, this, &Scrubber::refresh);
    connect(&store, &RunStore::changed, this, &Scrubber::refresh);
    connect(&focus, &Focus::instantChanged, this, &Scrubber::refresh);
    refresh();
}

QToolButton* Scrubber::addButton(const QString& name, const QString& keys) {
    QToolButton* button = textButton(this, {}, tr("%1 (Ctrl+3, then %2)").arg(name, keys));
    button->setAccessibleName(name);
    button->setFocusPolicy(Qt::StrongFocus);
    button->installEventFilter(this);
    layout()->addWidget(button);
    return button;
}

void Scrubber::takeKeyboard() {
    slider_->setFocus(Qt::ShortcutFocusReason);
}

void Scrubber::setCompact(bool on) {
    compact_ = on;
    QSizePolicy keepsPlace = release_->sizePolicy();
    keepsPlace.setRetainSizeWhenHidden(true);
    release_->setSizePolicy(keepsPlace);
    refresh();
}

void Scrubber::togglePause() {
    if (store_.steps().empty()) return;
    const double seconds = focus_.playhead().value_or(Playhead{store_.steps().back().begin}).seconds;
    if (replaying_) return hold(seconds);
    focus_.setPlayhead(Playhead{seconds, Playhead::Mode::Replay});
}

void Scrubber::showPauseIcon() {
    pause_->setIcon(icon(replaying_ ? QStringLiteral("pause") : QStringLiteral("run"), theme().text));
}

void Scrubber::themeChanged() {
    showPauseIcon();
    back_->setIcon(icon(QStringLiteral("left"), theme().text));
    forward_->setIcon(icon(QStringLiteral("right"), theme().text));
    // Their texts change, and nothing may move under the mouse.
    unit_->setFixedWidth(theme().space(28));
    release_->setFixedWidth(theme().space(21));
}

PlayheadUnit Scrubber::unit() const {
    return static_cast<PlayheadUnit>(units_.actions().indexOf(units_.checkedAction()));
}

void Scrubber::chooseNextUnit(int direction) {
    if (QAction* next = units_.actions().value(static_cast<int>(unit()) + direction)) next->trigger();
}

bool Scrubber::eventFilter(QObject* /*watched*/, QEvent* event) {
    return event->type() == QEvent::KeyPress && actOnKey(static_cast<QKeyEvent*>(event)->key());
}

bool Scrubber::actOnKey(int key) {
    if (key == Qt::Key_Left || key == Qt::Key_Right)
        step(unit(), key == Qt::Key_Right);
    else if (key == Qt::Key_PageUp || key == Qt::Key_PageDown)
        step(PlayheadUnit::Step, key == Qt::Key_PageDown);
    else if (key == Qt::Key_Up || key == Qt::Key_Down)
        chooseNextUnit(key == Qt::Key_Down ? 1 : -1);
    else if (key == Qt::Key_Return || key == Qt::Key_Enter)
        pause_->click();
    else if (key == Qt::Key_Home)
        hold(forkSeconds(store_));
    else if (key == Qt::Key_End || (key == Qt::Key_Escape && isHeld()))
        release_->click();
    else
        return false;
    return true;
}

void Scrubber::step(PlayheadUnit by, bool forwards) {
    if (stepper_) return stepper_(forwards);
    // Without a playhead, both directions lead into the latest step, which the timeline shows.
    const double latestBegin = store_.steps().empty() ? 0 : store_.steps().back().begin;
    const double from = focus_.playhead() ? focus_.playhead()->seconds : forwards ? latestBegin : end();
    hold(nextPlayheadStop(store_, from, by, forwards, focus_.rank()).value_or(from));
}

void Scrubber::hold(double seconds) {
    focus_.setCursor({});  // a resting mouse would hide the playhead
    focus_.setPlayhead(Playhead{std::min(seconds, end()), Playhead::Mode::Held});
}

bool Scrubber::isHeld() const {
    return focus_.playhead() && focus_.playhead()->mode == Playhead::Mode::Held;
}

double Scrubber::end() const {
    const bool hasOpenStep = !store_.over() && !store_.steps().empty();
    return (hasOpenStep ? store_.steps().back().seconds : store_.duration()) - 1e-9;
}

void Scrubber::refresh() {
    QAction* byMessage = units_.actions().front();
    byMessage->setEnabled(hasTraffic(store_.spec().origin));
    if (!byMessage->isEnabled() && byMessage->isChecked()) units_.actions().at(1)->setChecked(true);
    const double begin = forkSeconds(store_), length = end() - begin;
    setEnabled(length > 0);
    restyle(*this, "empty", !(length > 0));
    slider_->setVisible(length > 0);
    // The top bar pauses and steps a run that is under way.
    pause_->setVisible(length > 0 && store_.over());
    for (QToolButton* button : {back_, forward_})
        button->setVisible(length > 0 && (store_.over() || !compact_ || isHeld()));
    QSizePolicy place = unit_->sizePolicy();
    place.setRetainSizeWhenHidden(!compact_);
    unit_->setSizePolicy(place);
    unit_->setVisible(!compact_ && length > 0);
    unit_->setText(units_.checkedAction()->text());
    release_->setText(store_.over() ? tr("Whole run") : tr("Live"));
    const bool moves = focus_.playhead() && !isHeld();
    if (std::exchange(replaying_, moves) != moves) showPauseIcon();
    pause_->setEnabled(store_.over() && !store_.steps().empty() && !serves(store_.spec()));
    release_->setEnabled(isHeld() || (moves && store_.over()));
    release_->setVisible(length > 0 && (!compact_ || isHeld()));
    if (slider_->isSliderDown()) return;
    const QSignalBlocker unheard(slider_);
    const double seconds = focus_.playhead() ? focus_.playhead()->seconds : end();
    slider_->setValue(length > 0 ? qRound(slider_->maximum() * (seconds - begin) / length) : 0);
}

}  // namespace rondo::ui
